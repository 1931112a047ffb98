using Cluster.Control.Orchestrator;
using Cluster.Model.Csi;

namespace Cluster.Control.Csi;

/// <summary>
/// Removes tasks from the users of cluster volumes when they have certainly stopped, and replaces the tasks of drained
/// volumes. It runs before the scheduler, which gives the volumes to the next tasks.
/// </summary>
internal sealed class CsiUserLoop : IControlLoop
{
    private bool _hasVolumes;

    public void Reset() => _hasVolumes = false;

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change)
        {
            case { After: CsiVolume volume }:
                _hasVolumes = true;
                queue.CsiVolumes.Add(volume.Id);
                break;
            case { Before: TaskRecord before } when _hasVolumes && before.HoldsNode() && (change.After as TaskRecord)?.IsLive() != true:
                queue.Tasks.Add(before.Id);
                break;
            case { Row: NodeRecord node } when _hasVolumes && CsiVolumeLoop.ChangesDrivers(change):
                queue.Nodes.Add(node.Id);
                break;
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.IsEmpty) return ReconcileResult.Done;
        queue.CsiVolumes.UnionWith(queue.Tasks.SelectMany(transaction.CsiVolumesOfTask)
            .Concat(queue.Nodes.SelectMany(transaction.CsiVolumesOfNode)).Select(static volume => volume.Id));
        queue.Tasks.Clear();
        queue.Nodes.Clear();
        while (queue.CsiVolumes.Count > 0 && context.MayStart(1))
        {
            CsiVolumeId id = queue.CsiVolumes.Min;
            if (transaction.GetCsiVolume(id) is { } volume && !Reconcile(transaction, volume, context)) break;
            queue.CsiVolumes.Remove(id);
        }

        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty };
    }

    /// <summary>Returns false if the budget ran out before the work was done.</summary>
    private static bool Reconcile(WorkingTransaction transaction, CsiVolume volume, ReconcileContext context)
    {
        context.Examined(volume.Users.Count);
        ValueList<CsiUser> users = [.. volume.Users.Where(user => MayUse(transaction, volume, user))];
        if (users.Count < volume.Users.Count) context.Put(volume, volume with { Users = users });
        if (volume.Spec.Availability != CsiAvailability.Drain) return true;
        foreach (CsiUser user in users)
        {
            if (transaction.GetTask(user.TaskId) is not { } task || !task.IsCurrent() || !task.IsLive()) continue;
            if (transaction.GetService(task.ServiceId) is not { Removing: false } service) continue;
            if (!context.HasRoom(TaskReplacement.Rows)) return false;
            TaskReplacement.AwayFromNode(service, task, waitForEnd: true, $"volume {volume.Name} of {task.Id} is drained", context);
        }

        return true;
    }

    /// <summary>A task that the managers have given up may run on while its node is down.</summary>
    private static bool MayUse(StoreView view, CsiVolume volume, CsiUser user)
    {
        NodeRecord? node = view.GetNode(user.NodeId);
        if (CsiPlan.IsGone(node)) return false;
        if (view.GetTask(user.TaskId) is { Status.State: not TaskState.Orphaned } task) return task.IsLive();
        return node!.Status.State != NodeState.Ready && volume.AttachmentOn(user.NodeId) is not null;
    }
}
