using Cluster.Model.Hashing;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Pre-pulls the image for a new task that fits on its node only after the old task has stopped. A helper task with the
/// same container but no ports, networks or reservations is prepared on the node and never started. If that succeeds
/// the old task is stopped; otherwise it keeps running.
/// </summary>
internal static class PrePull
{
    /// <summary>The maximum number of records that <see cref="Begin"/> writes.</summary>
    public const int Rows = 2;

    public static bool IsDone(TaskRecord task) => task.Status.State == TaskState.Ready;

    /// <summary>Whether the node failed to get the image or to create the container.</summary>
    public static bool HasFailed(TaskRecord task) => !task.IsLive();

    /// <param name="view">Contains the new task's template.</param>
    /// <param name="next">The new task, which fits on no node.</param>
    /// <param name="node">Where it is to run when the old task has stopped.</param>
    public static void Begin(StoreView view, TaskRecord next, NodeId node, ReconcileContext context)
    {
        TaskTemplate template = TemplateFor(view.GetTemplate(next.Template)!);
        if (view.GetTemplate(template.Id) is null) context.Put(template);
        context.Put(null, new TaskRecord
        {
            Id = context.NewTaskId(replicas: 1),
            ServiceId = next.ServiceId,
            Slot = next.Slot,
            SlotNode = next.SlotNode,
            Template = template.Id,
            NodeId = node,
            DesiredState = TaskState.Complete,
            Status = new TaskStatus { State = TaskState.Assigned, Since = context.Now, Message = $"pulls the image for {next.Id}" },
        });
    }

    /// <summary>Removes the helper task, but keeps a failed one for its error.</summary>
    public static void End(TaskRecord task, ReconcileContext context) =>
        context.Put(task, task with { DesiredState = HasFailed(task) ? TaskState.Shutdown : TaskState.Remove });

    private static TaskTemplate TemplateFor(TaskTemplate next)
    {
        TaskTemplate template = next with { Meta = default, Resources = new(), Network = NetworkMode.None, Ports = [], Networks = [] };
        ValueList<Mount> mounts = [.. next.Container.Mounts.Where(static mount => mount.Type != MountType.Cluster)];
        template = template with { Container = template.Container with { Mounts = mounts } };
        return template with
        {
            Id = TemplateHash.Compute(
                template.Container, template.Resources, template.Network, template.Ports, template.LogDriver, template.ForceUpdate,
                template.Networks),
        };
    }
}
