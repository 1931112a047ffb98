using Cluster.Model.Csi;

namespace Cluster.Control.Csi;

/// <summary>
/// Stores the next call of each cluster volume (<see cref="CsiPlan"/>). It runs after the scheduler, so that a volume
/// stays mounted for a successor on the same node.
/// </summary>
internal sealed class CsiVolumeLoop : IControlLoop
{
    /// <summary>The volumes with a failed step, and when it is due again.</summary>
    private readonly SortedDictionary<CsiVolumeId, ClusterTime> _due = [];

    private bool _hasVolumes;

    public void Reset()
    {
        _due.Clear();
        _hasVolumes = false;
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Row is CsiVolume volume)
        {
            _hasVolumes = true;
            queue.CsiVolumes.Add(volume.Id);
        }
        else if (_hasVolumes)
        {
            queue.Other |= change.Table == Table.Secrets || ChangesDrivers(change);
        }
    }

    /// <summary>Whether a node has come or gone, has rebooted, or has other drivers.</summary>
    public static bool ChangesDrivers(Change change) => change.Table == Table.Nodes
        && (change is not { Before: NodeRecord before, After: NodeRecord after }
            || (before.Status.State, before.Status.HasLeft, before.Name) != (after.Status.State, after.Status.HasLeft, after.Name)
            || before.Description.CsiBoot != after.Description.CsiBoot || before.Description.CsiDrivers != after.Description.CsiDrivers);

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other) queue.CsiVolumes.UnionWith(transaction.CsiVolumes.Select(static volume => volume.Id));
        queue.Other = false;
        foreach ((CsiVolumeId id, ClusterTime due) in _due)
            if (due <= context.Now) queue.CsiVolumes.Add(id);

        while (queue.CsiVolumes.Count > 0 && context.MayStart(1))
        {
            CsiVolumeId id = queue.CsiVolumes.Min;
            _due.Remove(id);
            context.Examined(1);
            if (transaction.GetCsiVolume(id) is { } volume) Reconcile(transaction, volume, context);

            // Dequeue afterwards, so that the loop's own writes do not enqueue the volume again.
            queue.CsiVolumes.Remove(id);
        }

        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty, NextWake = _due.Count == 0 ? null : _due.Values.Min() };
    }

    private void Reconcile(WorkingTransaction transaction, CsiVolume volume, ReconcileContext context)
    {
        CsiPlan plan = new(transaction, volume, context.Now, transaction.NextVersion);
        CsiVolume? next = plan.Decide();
        if (next is null) context.Delete(volume);
        else if (next != volume) context.Put(volume, next);
        if (next is { Call: null } && plan.NextWake is { } wake) _due[volume.Id] = wake;
    }
}
