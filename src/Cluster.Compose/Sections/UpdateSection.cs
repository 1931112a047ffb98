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
            Monitor = map["monitor"].Duration() ?? absent.Monitor,
            MaxFailureRatio = map["max_failure_ratio"].Ratio() ?? absent.MaxFailureRatio,
            ProgressDeadline = map["x-cluster-progress-deadline"].Duration(),
        };
        result = result.Stating(
            failureAction: map["failure_action"].UnlessEmpty().Parse(PolicyNames.ParseFailureAction),
            order: map["order"].UnlessEmpty().Parse(PolicyNames.ParseOrder));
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
