namespace Cluster.Model.Objects;

/// <summary>The traffic that an update lets a running task have.</summary>
/// <param name="TakesConnections">Whether names, virtual IPs and published ports lead to the task.</param>
/// <param name="TakesRequests">Whether routes lead to the task.</param>
/// <param name="CanaryShare">The percentage of the requests for all canaries; 0 if the task is no canary.</param>
public readonly record struct TaskTraffic(bool TakesConnections, bool TakesRequests, int CanaryShare = 0)
{
    public static readonly TaskTraffic All = new(true, true), None = new(false, false);

    public static TaskTraffic Of(ServiceRecord? service, TaskRecord task)
    {
        if (service?.Update is not { } update) return All;
        if (update.Withdrawn == task.Template) return None;
        if (update.Trial is not { } trial) return All;
        bool isNew = task.Template == service.Template;
        return trial.Share switch
        {
            0 => isNew ? None : All,
            100 => isNew ? All : None,
            _ => isNew ? new(true, true, trial.Share) : new(task.Slot > trial.RestingSlots, true),
        };
    }

    /// <summary>Whether a change of the service may change the traffic of its tasks.</summary>
    public static bool MayDiffer(ServiceRecord? before, ServiceRecord? after) => KeyOf(before) != KeyOf(after);

    private static (TemplateId Withdrawn, TemplateId New, int Share, int Resting) KeyOf(ServiceRecord? service) =>
        service?.Update is { Trial: { } trial } update
            ? (update.Withdrawn, service.Template, trial.Share, trial.RestingSlots)
            : (service?.Update?.Withdrawn ?? default, default, 0, 0);
}
