using Cluster.Control.Scheduler;

namespace Cluster.Control.Volumes;

/// <summary>Sets the copies of local volumes, and moves and removes them. Each command can be repeated.</summary>
public static class VolumeCommands
{
    public static readonly ClusterError TooOld = FeatureLevels.TooLow("volumes cannot have copies or move");

    /// <param name="node">The volume's home, or none if only one node has a volume of this name.</param>
    /// <param name="copies">Null leaves the setting as it is. 0 follows the mount or the cluster again.</param>
    /// <param name="every">The same for the interval.</param>
    /// <param name="isCreated">Whether the node has just created the volume, and may not have reported it.</param>
    public static Result<VolumeRecord> Update(
        WorkingTransaction transaction, string name, NodeId node, int? copies, TimeSpan? every, bool isCreated = false)
    {
        Result<VolumeGroup> found = Find(transaction, name, node, isCreated);
        if (found.Error is { } missing) return missing;
        VolumeGroup group = found.Value;
        VolumeRecord volume = group.RecordOf(transaction, name);
        CopyPolicy asked = new(copies ?? volume.Asked.Copies, every ?? volume.Asked.Every);
        if (asked.Validate() is { } wrong) return wrong;
        CopyPolicy former =
            new(copies == 0 ? 0 : volume.Policy.Copies, every == TimeSpan.Zero ? default : volume.Policy.Every);
        CopyPolicy policy = group.PolicyFor(transaction, name, asked, former);
        if (policy.Copies == 1 && every > TimeSpan.Zero)
            return ClusterError.Invalid($"volume {name} has no copies, so an interval has no effect: add --copies 2");
        if (policy.Copies > 1 && new VolumeTargets(transaction, NodeSet.Of(transaction), group).FindPin() is { } pin)
            return ClusterError.FailedPrecondition($"volume {name} cannot have copies: {pin}");
        return Save(transaction, volume with { Asked = asked, Policy = policy, WasRestarted = false });
    }

    /// <summary>Moves the volume together with all volumes that its tasks also use.</summary>
    public static Result<VolumeRecord> Move(WorkingTransaction transaction, string name, NodeId node, NodeId target)
    {
        Result<VolumeGroup> found = Find(transaction, name, node, isCreated: false);
        if (found.Error is { } missing) return missing;
        VolumeGroup group = found.Value;
        VolumeRecord volume = group.RecordOf(transaction, name);
        if (volume.Move?.Target == target || (volume.Move is null && group.Home == target)) return volume;
        VolumeTargets targets = new(transaction, NodeSet.Of(transaction), group);
        string? obstacle = volume switch
        {
            _ when group.IsUnconfirmed(transaction) => "the restored cluster has yet to find its newest data",
            { Move: { } move } => $"it is moving to {VolumeTexts.NameOf(transaction, move.Target)}",
            { IsGuarded: false } when transaction.GetNode(group.Home) is not { Status.State: NodeState.Ready } =>
                $"{volume.NodeName} is down, and no other node has a copy",
            _ => targets.FindPin() ?? targets.FindObstacle(target),
        };
        if (obstacle is not null) return ClusterError.FailedPrecondition($"volume {name} cannot move: {obstacle}");
        Want(transaction, group, target, new TransactionWriter(transaction));
        return transaction.GetVolume(volume.Id)!;
    }

    /// <summary>Lets the nodes delete a volume that has a record, with all its copies.</summary>
    public static Result<VolumeRecord> Remove(WorkingTransaction transaction, string name, NodeId node)
    {
        VolumeRecord[] named =
            [.. transaction.Volumes.Where(
                volume => volume.Name == name && !volume.IsDeleted && (node.IsNone || volume.NodeId == node))];
        if (named.Length == 0) return ClusterError.NotFound($"volume {name} has no copies and is not moving");
        if (named is not [var volume]) return Ambiguous(transaction, name, named.Select(static one => one.NodeId));
        if (volume.Phase == VolumePhase.Removing) return volume;
        TaskRecord? user = VolumeGroup.Of(transaction, volume.NodeId, name).Slots
            .SelectMany(slot => transaction.TasksOfSlot(slot.ServiceId, slot.Slot))
            .FirstOrDefault(
            task => task.IsGoing(transaction) && VolumeGroup.RecordsOf(transaction, task).Contains(volume));
        if (user is not null)
            return ClusterError.FailedPrecondition(
                $"volume {name} is in use by service {transaction.GetService(user.ServiceId)!.Spec.Name}: remove the service first");
        if (volume.Phase == VolumePhase.Arriving)
            return ClusterError.FailedPrecondition($"volume {name} is finishing a move: try again in a moment").With(ErrorReasons.NotYet);
        foreach (VolumeClaim claim in transaction.VolumeClaimsOfNode(volume.NodeId)
            .Where(claim => claim.Key.Volume == name))
            transaction.Delete(claim);
        return Save(transaction, volume.Enter(VolumePhase.Removing, transaction.Now) with
        {
            Holders = volume.Holders.Select(static holder => holder with { IsLeaving = true }).ToValueList(),
            Move = null,
            WantedNode = default,
            Event = null,
        });
    }

    internal static void Want(WorkingTransaction transaction, VolumeGroup group, NodeId target, IRowWriter writer)
    {
        foreach (string name in group.Names)
            VolumeLoop.Save(transaction, group.RecordOf(transaction, name) with { WantedNode = target, Failures = 0 },
                writer);
    }

    private static VolumeRecord Save(WorkingTransaction transaction, VolumeRecord volume)
    {
        VolumeLoop.Save(transaction, volume, new TransactionWriter(transaction));
        return transaction.GetVolume(volume.Id)!;
    }

    /// <summary>A volume that has a record or that a service has used counts before others of its name.</summary>
    private static Result<VolumeGroup> Find(WorkingTransaction view, string name, NodeId node, bool isCreated)
    {
        if (!VolumeClaims.AreKept(view)) return TooOld;
        NodeId[] homes = Among(view.Volumes.Where(volume => volume.Name == name && !volume.IsDeleted)
            .Select(static volume => volume.NodeId)
            .Concat(view.VolumeClaims.Where(claim => claim.Key.Volume == name && view.GetNode(claim.NodeId) is not null)
                .Select(static claim => claim.NodeId)));
        if (homes.Length == 0)
        {
            homes = Among(view.Nodes
                .Where(one => one.Description.Inventory.Has(name)
                || (isCreated && one.Id == node && VolumeValidator.IsName(name)))
                .Select(static one => one.Id));
        }

        if (homes.Length == 0)
            return ClusterError.NotFound(
                $"No such volume{(node.IsNone ? "" : $" on {VolumeTexts.NameOf(view, node)}")}: {name}");
        if (homes is not [var home]) return Ambiguous(view, name, homes);
        if (VolumeGroup.IsPassing(view, home, name))
            return ClusterError.FailedPrecondition($"volume {name} has its primary on another node: leave out --node");
        if (view.FindVolume(home, name) is { Phase: VolumePhase.Removing })
            return ClusterError.FailedPrecondition($"volume {name} is being removed: its node has yet to delete it");
        return view.GetNode(home)?.Description.Inventory.IsShare(name) == true
            ? ClusterError.FailedPrecondition(
            $"volume {name} mounts other storage, which the cluster neither copies nor moves")
            : VolumeGroup.Of(view, home, name);

        NodeId[] Among(IEnumerable<NodeId> nodes) => [.. nodes.Where(id => node.IsNone || id == node).Distinct()];
    }

    private static ClusterError Ambiguous(StoreView view, string name, IEnumerable<NodeId> homes) =>
        ClusterError.FailedPrecondition(
        $"several nodes have a volume named {name}: choose one with --node "
            + $"({string.Join(", ", homes.Select(home => VolumeTexts.NameOf(view, home)).Order(StringComparer.Ordinal))})");
}
