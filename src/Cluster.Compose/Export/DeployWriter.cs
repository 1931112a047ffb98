using System.Globalization;
using Cluster.Compose.Scaling;

namespace Cluster.Compose.Export;

/// <summary>Writes a service's <c>deploy</c> key, omitting default values.</summary>
internal static class DeployWriter
{
    public static MapWriter Write(ServiceSpec service)
    {
        MapWriter map = new MapWriter()
            .Text("mode", service.Mode == ServiceMode.Replicated ? null : PolicyNames.Of(service.Mode))
            .Pairs("labels", ExportedNames.Own(service))
            .Text("endpoint_mode", service.EndpointMode == EndpointMode.Vip ? null : PolicyNames.Of(service.EndpointMode))
            .Number("x-cluster-max-concurrent", service.MaxConcurrent)
            .Number("x-cluster-priority", service.Placement.Priority)
            .Map("x-cluster-members", new MapWriter()
                .Text("group", service.Members.Group.Length == 0 ? null : service.Members.Group)
                .Number("max_unavailable", service.Members.MaxUnavailable))
            .Map("resources", Resources(service))
            .Map("restart_policy", Restart(service.Restart))
            .Map("placement", Placement(service.Placement))
            .Map("update_config", Policy(service.Update))
            .Map("rollback_config", Policy(service.Rollback));
        if (!service.Mode.IsGlobal()) map.Number("replicas", service.Replicas, absent: 1);
        if (service.Scaling is { } scaling)
            map.Map(ScalingSection.Key, ScalingSection.Write(scaling));
        if (service.Schedule is { } schedule) map.Map("x-cluster-schedule", Schedule(schedule));
        return map;
    }

    private static MapWriter Resources(ServiceSpec service)
    {
        Resources limits = service.Resources.Limits, reservations = service.Resources.Reservations;
        MapWriter reserved = Amount(reservations);
        string[] devices = [.. service.Container.Privileges.Devices.Where(DeviceSyntax.IsNamed)];
        if (devices.Length > 0) reserved.Maps("devices", [new MapWriter().Text("driver", "cdi").Texts("device_ids", devices)]);
        reserved.Maps("generic_resources", service.Resources.Generic.Select(static one => new MapWriter().Map(
            "discrete_resource_spec", new MapWriter().Text("kind", one.Kind).Number("value", one.Amount))));
        return new MapWriter().Map("limits", Amount(limits).Number("pids", service.Resources.PidsLimit)).Map("reservations", reserved);
    }

    private static MapWriter Amount(Resources amount) => new MapWriter()
        .Text("cpus", amount.NanoCpus == 0 ? null : CpuCount.Format(amount.NanoCpus))
        .Number("memory", amount.MemoryBytes);

    private static MapWriter Restart(RestartPolicy policy) => new MapWriter()
        .Text("condition", policy.Condition == RestartCondition.Any ? null : PolicyNames.Of(policy.Condition))
        .Span("delay", policy.Delay == RestartPolicy.DefaultDelay ? null : policy.Delay)
        .Number("max_attempts", policy.MaxAttempts)
        .Span("window", policy.Window == TimeSpan.Zero ? null : policy.Window);

    private static MapWriter Placement(Placement placement) => new MapWriter()
        .Texts("constraints", placement.Constraints)
        .Maps("preferences", placement.SpreadOver.Select(static key => new MapWriter().Text("spread", key)))
        .Number("max_replicas_per_node", placement.MaxReplicasPerNode);

    private static MapWriter Policy(UpdatePolicy policy)
    {
        UpdatePolicy absent = new();
        return new MapWriter()
            .Number("parallelism", policy.Parallelism, absent.Parallelism)
            .Span("delay", policy.Delay == absent.Delay ? null : policy.Delay)
            .Text("failure_action", policy.FailureAction == absent.FailureAction && !policy.IsPauseStated
                ? null
                : PolicyNames.Of(policy.FailureAction))
            .Span("monitor", policy.Monitor == absent.Monitor ? null : policy.Monitor)
            .Plain("max_failure_ratio", policy.MaxFailureRatio == 0
                ? null
                : policy.MaxFailureRatio.ToString("0.#################", CultureInfo.InvariantCulture))
            .Text("order", policy.Order == absent.Order && !policy.IsStopFirstStated ? null : PolicyNames.Of(policy.Order))
            .Span("x-cluster-progress-deadline", policy.ProgressDeadline)
            .Text("x-cluster-strategy", policy.Strategy == absent.Strategy ? null : PolicyNames.Of(policy.Strategy))
            .Texts("x-cluster-steps", policy.Steps.Select(static step => $"{step}%"))
            .Span("x-cluster-pause", policy.Pause);
    }

    private static MapWriter Schedule(JobSchedule schedule) => new MapWriter()
        .Text("cron", schedule.Cron)
        .Text("timezone", schedule.TimeZone.Length == 0 ? null : schedule.TimeZone)
        .Text("overlap", PolicyNames.Of(schedule.Overlap))
        .Text("missed", PolicyNames.Of(schedule.Missed));
}
