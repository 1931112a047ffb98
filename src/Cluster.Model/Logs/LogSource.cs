namespace Cluster.Model.Logs;

/// <summary>Says whose log it is. The node stores it with the log, because the log outlives the records.</summary>
/// <param name="Slot">0 in a global service.</param>
/// <param name="Stack">Empty if the service is in none.</param>
public sealed record LogSource(
    TaskId TaskId,
    NodeId NodeId,
    ServiceId ServiceId,
    string ServiceName,
    int Slot,
    string Stack
)
{
    /// <summary>No stack has a longer name, but anybody can set the label.</summary>
    private const int MaxStackLength = 100;

    public static LogSource Of(TaskAssignment task, NodeId node) =>
        new(task.TaskId, node, task.ServiceId, task.ServiceName, task.Slot, StackOf(task.ServiceLabels));

    public static LogSource Of(TaskRecord task, ServiceSpec service) =>
        new(
            task.Id,
            task.NodeId,
            task.ServiceId,
            service.Name,
            task.SlotNode.IsNone ? task.Slot : 0,
            StackOf(service.Labels)
        );

    public static string StackOf(Labels serviceLabels) =>
        Backups.BackupLabels.OwnerOf(serviceLabels) is { Length: <= MaxStackLength } stack ? stack : "";
}
