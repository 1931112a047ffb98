using Cluster.Control.Orchestrator;

namespace Cluster.Control.Volumes;

/// <summary>
/// Creates and deletes the records of volumes, and takes the next step for each group of volumes
/// (<see cref="MoveAndFailoverSteps"/>, <see cref="ReplicaPlacement"/>). Its keys are the homes. It runs before the loops that
/// would stop the tasks of a drained node.
/// </summary>
internal sealed class VolumeLoop(ControlLoopCaches caches) : IControlLoop
{
    /// <summary>
    /// A volume without copies keeps its record this long after a move, so that users see the outcome.
    /// </summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(10);

    /// <summary>The homes of volumes that have a record. Any node or service may decide their next step.</summary>
    private readonly SortedSet<NodeId> _homes = [];

    /// <summary>The homes of volumes that wait, perhaps for a task of another node to start or to make room.</summary>
    private readonly SortedSet<NodeId> _waiting = [];

    private readonly SortedDictionary<NodeId, ClusterTime> _due = [];

    /// <summary>
    /// The services with a task that has neither a node nor a claim, and would take an unused volume.
    /// </summary>
    private readonly SortedSet<ServiceId> _seeking = [];

    /// <summary>Whether any node can copy volumes, or a volume has a record.</summary>
    private bool _isNeeded;

    public void Reset()
    {
        _isNeeded = false;
        _seeking.Clear();
        _homes.Clear();
        _waiting.Clear();
        _due.Clear();
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        _isNeeded |= change.Row is VolumeRecord or NodeRecord { Description.CopiesVolumes: true };
        if (!_isNeeded) return;
        switch (change.Row)
        {
            case VolumeRecord volume:
                _homes.Add(volume.NodeId);
                queue.Nodes.Add(volume.NodeId);
                if (change.Before is VolumeRecord before) queue.Nodes.UnionWith(VolumeDuties.NodesOf(before));
                break;
            case VolumeClaim claim:
                queue.Nodes.Add(claim.NodeId);
                if (change.Before is VolumeClaim former) queue.Nodes.Add(former.NodeId);
                break;
            case NodeRecord node:
                queue.Nodes.Add(node.Id);
                queue.Nodes.UnionWith(_homes);
                break;
            case ServiceRecord service:
                queue.Services.Add(service.Id);
                queue.Nodes.UnionWith(_homes);
                break;
            case TaskRecord task:
                queue.Services.Add(task.ServiceId);
                if (_homes.Contains(task.NodeId)
                    && change.After is not TaskRecord { Status.State: <= TaskState.Running })
                    queue.Nodes.Add(task.NodeId);
                break;
            default:
                return;
        }

        if (_waiting.Count > 0) queue.Nodes.UnionWith(_waiting);
        if (_seeking.Count > 0 && _homes.Count > 0) queue.Services.UnionWith(_seeking);
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        while (queue.Services.Count > 0)
        {
            ServiceId id = queue.Services.Min;
            _seeking.Remove(id);
            if (transaction.GetService(id) is { } service && !Follow(transaction, service, queue, context)) break;
            queue.Services.Remove(id);
        }

        queue.Nodes.UnionWith(_due.Where(due => due.Value <= context.Now).Select(static due => due.Key));
        while (queue.Nodes.Count > 0 && context.MayStart(0))
        {
            // The loop's own writes queue the node again, until no step is left.
            NodeId id = queue.Nodes.Min;
            queue.Nodes.Remove(id);
            if (Reconcile(transaction, id, context)) continue;
            queue.Nodes.Add(id);
            break;
        }

        return ReconcileResult.Done
            with { MoreWork = !queue.IsEmpty, NextWake = _due.Count == 0 ? null : _due.Values.Min() };
    }

    /// <summary>Writes a record if it has changed.</summary>
    public static void Save(StoreView view, VolumeRecord volume, IRowWriter writer)
    {
        VolumeRecord? before = view.GetVolume(volume.Id);

        // A report from the time before the lease was switched off must not count when it is switched on again.
        if (before is { IsLeased: true } && !volume.IsLeased)
            volume = volume with { IsGuarded = false, Epoch = volume.Epoch + 1 };
        if (!volume.IsGuarded) volume = volume with { LostAt = default };
        if (volume != before) writer.Put(before, volume);
    }

    /// <summary>
    /// Queues the nodes on which the service has volumes. A slot claims a volume with copies before its task has run,
    /// since the node may be lost before it says so. A slot without a node claims an unused one wherever that is, and
    /// the volume then moves to a node that suits the service.
    /// </summary>
    /// <returns>False if the budget ran out.</returns>
    private bool Follow(WorkingTransaction transaction, ServiceRecord service, WorkQueue queue,
        ReconcileContext context)
    {
        if (service.Spec.Container.Mounts.IsEmpty || service.Spec.Mode.IsGlobal()) return true;
        foreach (VolumeClaim claim in transaction.VolumeClaimsOfService(service.Spec.Name))
            queue.Nodes.Add(claim.NodeId);
        foreach (TaskRecord task in transaction.TasksOfService(service.Id))
        {
            if (task.HoldsNode()) queue.Nodes.Add(task.NodeId);
            if (!task.IsCurrent() || !task.IsLive()) continue;
            foreach (string name in VolumeGroup.NamesOf(transaction, service, task.Template, task.Slot))
            {
                VolumeClaimKey key = new(service.Spec.Name, task.Slot, name);
                if (transaction.GetVolumeClaim(key) is not null) continue;
                VolumeRecord? found = task.HoldsNode()
                    ? transaction.FindVolume(task.NodeId, name) : transaction.Volumes.FirstOrDefault(
                    volume => volume.Name == name && volume.HasCopies && volume.Phase != VolumePhase.Removing
                        && VolumeGroup.Of(transaction, volume.NodeId, name).Slots.Count == 0);
                if (found is not { HasCopies: true, Phase: not VolumePhase.Removing })
                {
                    if (task.Status.State < TaskState.Starting) _seeking.Add(service.Id);
                    continue;
                }

                if (!context.HasRoom(1)) return false;
                context.Put(new VolumeClaim(key, found.NodeId, context.Now));
            }
        }

        return true;
    }

    /// <returns>False if the budget ran out.</returns>
    private bool Reconcile(WorkingTransaction transaction, NodeId id, ReconcileContext context)
    {
        _due.Remove(id);
        _waiting.Remove(id);
        NodeRecord? home = transaction.GetNode(id);
        if (!transaction.VolumesOfNode(id).Any())
        {
            _homes.Remove(id);
            if (home is not { Description.CopiesVolumes: true }) return true;
        }

        ClusterTime? due = null;
        foreach (VolumeRecord volume in transaction.VolumesOfNode(id))
        {
            if (!context.HasRoom(1 + ClaimsOf(transaction, id, volume.Name).Length)) return false;
            Tidy(transaction, volume, home, context);
        }

        foreach (VolumeGroup group in VolumeGroup.OfNode(transaction, id))
        {
            context.Examined(group.Slots.Count);
            if (group.IsUnconfirmed(transaction)) continue;
            if (!context.HasRoom(
                (group.Names.Count * (2 + group.Slots.Count)) + (group.Tasks.Count * TaskReplacement.Rows)))
                return false;
            foreach (string name in group.Names) ApplyPolicy(transaction, group, name, context);
            JoinRounds(transaction, group, home, context);
            MoveAndFailoverSteps steps = new(transaction, caches.Load, group, context);
            steps.Take();
            due = ReconcileResult.Earlier(due, steps.Due);
            foreach (VolumeRecord volume in group.Records(transaction))
            {
                Save(transaction, ReplicaPlacement.Review(transaction, caches.Load, group, volume, ref due), context);
                if (volume.Move is not null || volume.IsClosed || volume.Failures > 0 || volume.NeedsRestart
                    || volume.Event is { Action: VolumeEvent.Blocked }) _waiting.Add(id);
            }

            if (Forget(transaction, group, home, context) is { } later) due = ReconcileResult.Earlier(due, later);
        }

        if (due is { } time) _due[id] = time;
        return true;
    }

    /// <summary>Follows nodes that have left the cluster, have joined it again, or are no longer drained.</summary>
    private static void Tidy(WorkingTransaction transaction, VolumeRecord volume, NodeRecord? home,
        ReconcileContext context)
    {
        foreach (VolumeHolder holder in volume.Holders)
            if (transaction.GetNode(holder.NodeId) is null or { Status.HasLeft: true })
                volume = volume.Without(holder.NodeId);
        bool isGone = home is null or { Status.HasLeft: true };
        if (volume.Phase == VolumePhase.Removing && (volume.IsDone || isGone) && volume.Holders.IsEmpty)
        {
            context.Delete(transaction.GetVolume(volume.Id)!);
            return;
        }

        bool isDrained = home is { Spec.Availability: NodeAvailability.Drain };
        volume = volume with
        {
            NodeName = isGone ? volume.NodeName : home!.Name,
            KeepsTasks = isDrained && (volume.KeepsTasks || volume.Move is not null),
        };
        if (isGone && transaction.FindNodeByName(volume.NodeName) is { } again && again.Id != volume.NodeId
            && volume.Move is null && volume.FindHolder(again.Id) is null
            && transaction.FindVolume(again.Id, volume.Name) is null)
            volume = GiveBack(transaction, volume, again.Id, context);
        Save(transaction, volume, context);
    }

    /// <summary>Returns the record on the node as which its home has rejoined, and moves the claims that waited with it.</summary>
    private static VolumeRecord GiveBack(WorkingTransaction transaction, VolumeRecord volume, NodeId again, ReconcileContext context)
    {
        VolumeClaim[] claims = ClaimsOf(transaction, volume.NodeId, volume.Name);
        bool isNameTaken = claims.Length > 0 && ClaimsOf(transaction, again, volume.Name).Length > 0;
        if (isNameTaken) return volume;
        foreach (VolumeClaim claim in claims) context.Put(claim, claim with { NodeId = again, FormerNode = "" });
        return volume.Enter(volume.Phase, context.Now) with { NodeId = again, KeepsTasks = false };
    }

    private static VolumeClaim[] ClaimsOf(StoreView view, NodeId node, string name) =>
        [.. view.VolumeClaimsOf(node, name)];

    private static void ApplyPolicy(WorkingTransaction transaction, VolumeGroup group, string name,
        ReconcileContext context)
    {
        if (group.PolicyFor(transaction, name, default, default).Copies > 1 && group.FindMissing(transaction) is null
            && transaction.GetNode(group.Home) is { Status.State: NodeState.Ready, Description.CopiesVolumes: true })
            Save(transaction, group.RecordOf(transaction, name), context);
        if (transaction.FindVolume(group.Home, name) is not { } volume) return;
        CopyPolicy policy = group.PolicyFor(transaction, name, volume.Asked, volume.Policy);
        Save(transaction, volume with
        {
            Policy = policy,
            WasRestarted = volume.WasRestarted && policy == volume.Policy,
            Images = group.Services(transaction).SelectMany(static service => service.Spec.Container.Images()).Distinct()
                .ToValueList(),
        }, context);
    }

    /// <summary>Has the replicated volumes of a group replicated in the same rounds, if their primary can do that.</summary>
    private static void JoinRounds(WorkingTransaction transaction, VolumeGroup group, NodeRecord? home, ReconcileContext context)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth } || home is not { Status.State: NodeState.Ready }) return;
        VolumeRecord[] volumes = group.Records(transaction);
        VolumeRecord[] replicated = Array.FindAll(volumes, static volume => volume.HasCopies);
        bool takesRounds = replicated.Length > 1 && home.Description.FeatureLevel >= FeatureLevels.Fourth;
        foreach (VolumeRecord volume in volumes)
        {
            Save(transaction, volume with { Group = takesRounds && volume.HasCopies ? replicated[0].Id : default }, context);
        }
    }

    /// <summary>Deletes the records that nothing needs any more. Returns the time at which that may be so.</summary>
    private static ClusterTime? Forget(WorkingTransaction transaction, VolumeGroup group, NodeRecord? home,
        ReconcileContext context)
    {
        VolumeRecord[] volumes = group.Records(transaction);
        if (home is { Status.State: NodeState.Ready } && VolumeTargets.FindReason(transaction, group, home) is not null)
            return null;
        ClusterTime? due = null;
        foreach (VolumeRecord volume in volumes)
        {
            bool isIdle = volume is { Phase: VolumePhase.Settled, HasCopies: false, Holders.IsEmpty: true,
                WantedNode.IsNone: true }
                && (volume.IsDone || home is null) && volumes.All(static one => one.WantedNode.IsNone);

            // A volume that must have no copies against the cluster's default keeps its record.
            if (!isIdle || group.PolicyFor(transaction, volume.Name, default, default).Copies > 1) continue;
            ClusterTime end = volume.Event is { } last ? last.At + Remembered : context.Now;
            if (end <= context.Now) context.Delete(volume);
            else due = ReconcileResult.Earlier(due, end);
        }

        return due;
    }
}
