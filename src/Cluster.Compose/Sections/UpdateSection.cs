namespace Cluster.Compose.Sections;

/// <summary>Reads a service's <c>deploy.update_config</c> and <c>deploy.rollback_config</c>.</summary>
internal static class UpdateSection
{
    public static UpdatePolicy Read(Field field, bool hasStrategy = false)
    {
        FieldMap map = field.Map();
        UpdatePolicy absent = new();
        UpdatePolicy result = new()
        {
            Parallelism = map["parallelism"].Number() ?? absent.Parallelism,
            Delay = map["delay"].Duration() ?? absent.Delay,
            FailureAction =
                map["failure_action"].UnlessEmpty().Parse(PolicyNames.ParseFailureAction) ?? absent.FailureAction,
            Monitor = map["monitor"].Duration() ?? absent.Monitor,
            MaxFailureRatio = map["max_failure_ratio"].Ratio() ?? absent.MaxFailureRatio,
            Order = map["order"].UnlessEmpty().Parse(PolicyNames.ParseOrder) ?? absent.Order,
            ProgressDeadline = map["x-cluster-progress-deadline"].Duration(),
        };
        if (hasStrategy)
        {
            result = result with
            {
                Strategy = map["x-cluster-strategy"].UnlessEmpty().Parse(PolicyNames.ParseStrategy) ?? absent.Strategy,
                Steps = [.. map["x-cluster-steps"].OneOrMore().SelectMany(static step => step.Parse(PolicyNames.ParseSteps) ?? [])],
                Pause = map["x-cluster-pause"].Duration(),
            };
        }

        map.Done();
        return result;
    }
}
