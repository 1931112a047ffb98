using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>Converts a service's policy values to and from the names used in flags and Compose files.</summary>
public static class PolicyNames
{
    public static Result<ServiceMode> ParseMode(string text) => text switch
    {
        "replicated" => ServiceMode.Replicated,
        "global" => ServiceMode.Global,
        "replicated-job" => ServiceMode.ReplicatedJob,
        "global-job" => ServiceMode.GlobalJob,
        _ => ClusterError.Invalid($"unknown mode '{text}': you can use replicated, global, replicated-job and global-job"),
    };

    public static Result<DependencyCondition> ParseDependency(string text) => text switch
    {
        "service_started" => DependencyCondition.Started,
        "service_healthy" => DependencyCondition.Healthy,
        "service_completed_successfully" => DependencyCondition.Completed,
        _ => ClusterError.Invalid(
            $"unknown condition '{text}': you can use service_started, service_healthy and service_completed_successfully"),
    };

    public static Result<OverlapPolicy> ParseOverlap(string text) => text switch
    {
        "skip" => OverlapPolicy.Skip,
        "replace" => OverlapPolicy.Replace,
        _ => ClusterError.Invalid($"unknown overlap '{text}': you can use skip and replace"),
    };

    public static Result<MissedRunPolicy> ParseMissedRun(string text) => text switch
    {
        "run" => MissedRunPolicy.Run,
        "skip" => MissedRunPolicy.Skip,
        _ => ClusterError.Invalid($"unknown missed run '{text}': you can use run and skip"),
    };

    public static Result<UpdateOrder> ParseOrder(string text) => text switch
    {
        "stop-first" => UpdateOrder.StopFirst,
        "start-first" => UpdateOrder.StartFirst,
        _ => ClusterError.Invalid($"unknown order '{text}': you can use stop-first and start-first"),
    };

    public static Result<UpdateStrategy> ParseStrategy(string text) => text switch
    {
        "rolling" => UpdateStrategy.Rolling,
        "canary" => UpdateStrategy.Canary,
        "blue-green" => UpdateStrategy.BlueGreen,
        _ => ClusterError.Invalid($"unknown strategy '{text}': you can use rolling, canary and blue-green"),
    };

    /// <summary>Reads a canary's steps, such as <c>5%,25%,100%</c>.</summary>
    public static Result<ValueList<int>> ParseSteps(string text)
    {
        List<int> steps = [];
        foreach (string step in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (step is not [.. var digits, '%']
                || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int percent))
                return ClusterError.Invalid($"step '{step}' is not a whole percentage: write steps like 5%,25%,100%");
            steps.Add(percent);
        }

        return steps.ToValueList();
    }

    public static Result<UpdateFailureAction> ParseFailureAction(string text) => text switch
    {
        "pause" => UpdateFailureAction.Pause,
        "continue" => UpdateFailureAction.Continue,
        "rollback" => UpdateFailureAction.Rollback,
        _ => ClusterError.Invalid($"unknown failure action '{text}': you can use pause, continue and rollback"),
    };

    public static Result<EndpointMode> ParseEndpointMode(string text) => text switch
    {
        "vip" => EndpointMode.Vip,
        "dnsrr" => EndpointMode.Dnsrr,
        _ => ClusterError.Invalid($"unknown endpoint mode '{text}': you can use vip and dnsrr"),
    };

    public static Result<RestartCondition> ParseRestartCondition(string text) => text switch
    {
        "none" => RestartCondition.None,
        "on-failure" => RestartCondition.OnFailure,
        "any" => RestartCondition.Any,
        _ => ClusterError.Invalid($"unknown restart condition '{text}': you can use any, on-failure and none"),
    };

    public static string Of(ServiceMode mode) => mode switch
    {
        ServiceMode.Replicated => "replicated",
        ServiceMode.Global => "global",
        ServiceMode.ReplicatedJob => "replicated-job",
        _ => "global-job",
    };

    public static string Of(DependencyCondition condition) => condition switch
    {
        DependencyCondition.Started => "service_started",
        DependencyCondition.Healthy => "service_healthy",
        _ => "service_completed_successfully",
    };

    public static string Of(OverlapPolicy overlap) => overlap == OverlapPolicy.Skip ? "skip" : "replace";

    public static string Of(MissedRunPolicy missed) => missed == MissedRunPolicy.Run ? "run" : "skip";

    public static string Of(UpdateOrder order) => order == UpdateOrder.StopFirst ? "stop-first" : "start-first";

    public static string Of(UpdateStrategy strategy) => strategy switch
    {
        UpdateStrategy.Rolling => "rolling",
        UpdateStrategy.Canary => "canary",
        _ => "blue-green",
    };

    public static string OfSteps(ValueList<int> steps) => string.Join(',', steps.Select(static step => $"{step}%"));

    public static string Of(UpdateFailureAction action) => action switch
    {
        UpdateFailureAction.Pause => "pause",
        UpdateFailureAction.Continue => "continue",
        _ => "rollback",
    };

    public static string Of(EndpointMode mode) => mode == EndpointMode.Vip ? "vip" : "dnsrr";

    public static string Of(RestartCondition condition) => condition switch
    {
        RestartCondition.None => "none",
        RestartCondition.OnFailure => "on-failure",
        _ => "any",
    };

    /// <summary>Returns the name used in Docker's API, such as <c>rollback_completed</c>.</summary>
    public static string Of(UpdateState state) => state switch
    {
        UpdateState.Updating => "updating",
        UpdateState.Paused => "paused",
        UpdateState.Completed => "completed",
        UpdateState.RollbackStarted => "rollback_started",
        UpdateState.RollbackPaused => "rollback_paused",
        _ => "rollback_completed",
    };
}
