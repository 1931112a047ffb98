using Cluster.Control.Orchestrator;

namespace Cluster.Control.Volumes;

/// <summary>
/// Compares the claims and records of each node with the volumes that nodes report: learns identities, follows data to
/// other nodes, ends the claims of volumes that users have removed, retires stale volumes, and replaces tasks that
/// would wait for the wrong data. Its keys are nodes. It runs before the loops that move volumes and place tasks.
/// </summary>
internal sealed class VolumeIdentityLoop : IControlLoop
{
    /// <summary>The nodes with missing, unconfirmed or stale data. Any node's report may resolve that.</summary>
    private readonly SortedSet<NodeId> _unsettled = [];

    /// <summary>The claims with a new node. Their slots may have tasks that have yet to start on other nodes.</summary>
    private readonly SortedSet<VolumeClaimKey> _placed = [];

    /// <summary>The names of volumes with a newly known id. Other nodes' volumes with that id are stale from now on.</summary>
    private readonly SortedSet<string> _identified = new(StringComparer.Ordinal);

    public void Reset()
    {
        _identified.Clear();
        _unsettled.Clear();
        _placed.Clear();
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change.Row)
        {
            case NodeRecord node when ChangesData(change.Before as NodeRecord, change.After as NodeRecord):
                queue.Nodes.Add(node.Id);
                break;
            case VolumeClaim claim:
                queue.Nodes.Add(claim.NodeId);
                queue.Nodes.Add((change.Before as VolumeClaim ?? claim).NodeId);
                if ((change.Before as VolumeClaim)?.NodeId != claim.NodeId)
                {
                    _placed.Add(claim.Key);
                }

                NoteIdentity(claim.Key.Volume, (change.Before as VolumeClaim)?.Identity, claim.Identity);
                break;
            case VolumeRecord volume:
                queue.Nodes.Add(volume.NodeId);
                queue.Nodes.Add((change.Before as VolumeRecord ?? volume).NodeId);
                NoteIdentity(volume.Name, (change.Before as VolumeRecord)?.Identity, volume.Identity);
                break;
            default:
                return;
        }

        queue.Nodes.UnionWith(_unsettled);
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        QueueAffectedNodes(transaction, queue);
        if (!ClaimedVolume.AreIdentified(transaction))
        {
            queue.Nodes.Clear();
        }

        while (queue.Nodes.Count > 0 && context.MayStart(0))
        {
            // The loop's own writes queue the node again, until no step is left.
            NodeId node = queue.Nodes.Min;
            queue.Nodes.Remove(node);
            if (!node.IsNone && !Reconcile(transaction, node, context))
            {
                queue.Nodes.Add(node);
                break;
            }

            QueueAffectedNodes(transaction, queue);
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
        };
    }

    private void NoteIdentity(string name, VolumeIdentity? before, VolumeIdentity after)
    {
        if (!after.IsNone && after.Id != before?.Id)
        {
            _identified.Add(name);
        }
    }

    private void QueueAffectedNodes(StoreView view, WorkQueue queue)
    {
        foreach (VolumeClaimKey key in _placed)
        {
            if (view.FindServiceByName(key.Service) is { } service)
            {
                queue.Nodes.UnionWith(view.TasksOfSlot(service.Id, key.Slot).Select(static task => task.NodeId));
            }
        }

        if (_identified.Count > 0)
        {
            IEnumerable<NodeRecord> holders = view.Nodes.Where(node =>
                _identified.Any(name => node.Description.Inventory.Named(name).Any())
            );
            queue.Nodes.UnionWith(holders.Select(static node => node.Id));
        }

        _placed.Clear();
        _identified.Clear();
    }

    private static bool ChangesData(NodeRecord? before, NodeRecord? after)
    {
        if (before is null || after is null)
        {
            return true;
        }

        return before.Name != after.Name
            || before.Status.State != after.Status.State
            || before.Status.HasLeft != after.Status.HasLeft
            || before.Status.IsUnheard != after.Status.IsUnheard
            || before.Description.Inventory.Volumes != after.Description.Inventory.Volumes
            || before.Description.Inventory.IsIncomplete != after.Description.Inventory.IsIncomplete
            || before.Description.IdentifiesVolumes != after.Description.IdentifiesVolumes;
    }

    /// <returns>False if the budget ran out.</returns>
    private bool Reconcile(WorkingTransaction transaction, NodeId id, ReconcileContext context)
    {
        _unsettled.Remove(id);
        foreach (string name in ClaimedVolume.NamesOn(transaction, id))
        {
            context.Examined(1);
            if (ClaimedVolume.Find(transaction, id, name) is not { } volume)
            {
                continue;
            }

            if (!context.HasRoom(volume.Rows))
            {
                return false;
            }

            Review(transaction, volume, context);
        }

        if (transaction.GetNode(id) is not { Status.HasLeft: false } node)
        {
            return true;
        }

        return RetireStaleVolumes(transaction, node, context) && ReplaceOutdatedTasks(transaction, id, context);
    }

    private void Review(WorkingTransaction transaction, ClaimedVolume volume, ReconcileContext context)
    {
        DataState state = ReportedVolumes.StateOf(transaction, volume);
        if (volume.IsUnconfirmed)
        {
            _unsettled.Add(volume.NodeId);
            VolumeRecovery.Reconcile(transaction, volume, context);
        }
        else if (state is DataState.Present or DataState.Unknown)
        {
            HeldVolume? live =
                state == DataState.Present ? transaction.GetNode(volume.NodeId)!.LiveVolume(volume.Name) : null;
            volume.Write(transaction, live?.Identity ?? volume.Identity, isUnconfirmed: false, context);
        }
        else if (WasRemovedByUser(transaction, volume))
        {
            EndClaims(transaction, volume, context);
        }
        else
        {
            _unsettled.Add(volume.NodeId);

            // The volume itself is better than any replica that a failover has yet to choose, and a node that is gone
            // returns nothing.
            bool mayFollow =
                !volume.IsInTransit || volume.Record is { Phase: VolumePhase.Asking or VolumePhase.Returning };
            if (mayFollow && VolumeSuccession.FindNode(transaction, volume) is { } successor)
            {
                volume.Reassign(transaction, successor, successor.LiveVolume(volume.Name)!.Identity, context);
            }
        }
    }

    /// <summary>Only the managers remove a replicated volume, so a node's word does not count for one.</summary>
    private static bool WasRemovedByUser(StoreView view, ClaimedVolume volume) =>
        volume.Record is not ({ HasCopies: true } or { Move: not null } or { IsClosed: true })
        && view.GetNode(volume.NodeId)?.EntryFor(volume.Name, volume.Identity) is { Kind: HeldVolumeKind.Removed } entry
        && entry.Identity.Satisfies(volume.Identity);

    private static void EndClaims(WorkingTransaction transaction, ClaimedVolume volume, ReconcileContext context)
    {
        // A task may have created the volume anew before the removal was reported.
        HeldVolume? successor = transaction.GetNode(volume.NodeId)!.LiveVolume(volume.Name);
        if (successor is not null)
        {
            volume.Write(transaction, successor.Identity, isUnconfirmed: false, context);
            return;
        }

        foreach (VolumeClaim claim in volume.Claims)
        {
            context.Delete(claim);
        }

        // The record stays until the other nodes have done their duties.
        if (volume.Record is { } record)
        {
            VolumeLoop.Save(transaction, record with { Identity = default }, context);
        }
    }

    private bool RetireStaleVolumes(WorkingTransaction transaction, NodeRecord node, ReconcileContext context)
    {
        foreach (HeldVolume held in node.Description.Inventory.Volumes.Where(static held => !held.Identity.IsNone))
        {
            bool isUnclaimed =
                held.Kind == HeldVolumeKind.Live && ClaimedVolume.Find(transaction, node.Id, held.Name) is null;
            if (!isUnclaimed)
            {
                continue;
            }

            context.Examined(1 + transaction.CountOf(Table.Volumes));
            if (StaleVolumes.FindOriginal(transaction, held) is not { } original)
            {
                continue;
            }

            if (!context.HasRoom(1))
            {
                return false;
            }

            _unsettled.Add(node.Id);
            StaleVolumes.Retire(transaction, node, original, context);
        }

        return true;
    }

    private static bool ReplaceOutdatedTasks(WorkingTransaction transaction, NodeId id, ReconcileContext context)
    {
        IEnumerable<TaskRecord> tasks = transaction.TasksOfNode(id);
        foreach (TaskRecord task in tasks.Where(static task => task.Status.State < TaskState.Starting).ToList())
        {
            context.Examined(1);
            if (!VolumeExpectations.AreOutdated(transaction, task))
            {
                continue;
            }

            if (!context.HasRoom(TaskReplacement.Rows))
            {
                return false;
            }

            TaskReplacement.BeforeStart(transaction, task, $"the volumes of {task.Id} have changed", context);
        }

        return true;
    }
}
