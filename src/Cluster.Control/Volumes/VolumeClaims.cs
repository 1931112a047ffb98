using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Volumes;

/// <summary>
/// Tracks which node has the data of each slot (<see cref="VolumeClaim"/>). Global services need no claims, because
/// each of their slots belongs to a node.
/// </summary>
internal static class VolumeClaims
{
    /// <summary>Whether claims are stored. Managers at the previous feature level could not read them.</summary>
    public static bool AreKept(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Second };

    /// <summary>Whether some slot of the service has data on a node.</summary>
    public static bool HaveAny(StoreView view, ServiceRecord service) =>
        view.VolumeClaimsOfService(service.Spec.Name).Any(static claim => !claim.NodeId.IsNone);

    /// <summary>Returns the key of the claim that a task in the slot follows. A one-off task follows those of its service.</summary>
    public static VolumeClaimKey KeyOf(ServiceRecord service, int slot, string volume) =>
        service.Spec.Container.OneOff is { } origin ? new(origin.Service, origin.Slot, volume) : new(service.Spec.Name, slot, volume);

    /// <summary>Whether the task's program was started, and so may have written data.</summary>
    public static bool HasRun(TaskStatus status) => status.State is TaskState.Starting or TaskState.Running || status.ExitCode is not null;

    /// <summary>
    /// Returns the claims to write for a task that has run, which record that its slot's data is now on the task's
    /// node.
    /// </summary>
    /// <param name="view">Contains the task.</param>
    /// <param name="task">The task. If it was replaced while its node was down, it takes no claim from its
    /// replacement.</param>
    public static IReadOnlyList<VolumeClaim> FindChanges(StoreView view, TaskRecord task, ClusterTime now)
    {
        if (!AreKept(view) || !task.SlotNode.IsNone || !HasRun(task.Status) || view.GetNode(task.NodeId) is not { } node
            || view.GetTemplate(task.Template) is not { Container.Mounts.IsEmpty: false } template
            || view.GetService(task.ServiceId) is not { } service || HasSuccessor(view, task)) return [];
        List<VolumeClaim> changes = [.. PathClaims.FindChanges(view, service, task, now)];
        foreach (string volume in new ServiceVolumes(service, template, task.Slot).All)
        {
            if (node.Description.Inventory.IsShare(volume)) continue;
            VolumeClaimKey key = KeyOf(service, task.Slot, volume);
            VolumeClaim? known = view.GetVolumeClaim(key);

            // A one-off task may create the data of its service, but never moves it. A global service has no claims.
            if (template.Container.OneOff is { } origin && (origin.Slot == 0 || known is not null)) continue;
            if (known is not null && (known.NodeId == node.Id || !task.IsCurrent())) continue;

            // A task that has run since before the volume was released does not undo the release.
            if (known is { NodeId.IsNone: true } && task.Status.Since < known.Since) continue;
            changes.Add(new VolumeClaim(key, node.Id, now, known is null ? "" : LastNodeOf(view, known)));
        }

        return changes;
    }

    /// <summary>During a handover both tasks run, and the slot's data is on the newer task's node.</summary>
    private static bool HasSuccessor(StoreView view, TaskRecord task) => view.TasksOfSlot(task.ServiceId, task.Slot).Any(
        other => other.Id != task.Id && other.IsCurrent() && HasRun(other.Status) && Orchestrator.TaskHandover.IsNewer(other, task));

    /// <summary>Returns the claim without a node, so that no task waits for it.</summary>
    public static VolumeClaim Released(StoreView view, VolumeClaim claim, ClusterTime now) =>
        new(claim.Key, default, now, LastNodeOf(view, claim));

    /// <summary>
    /// Records the name of a removed node in its claims. The machine keeps the data, so services wait for a node of
    /// this name.
    /// </summary>
    public static void KeepName(WorkingTransaction transaction, NodeRecord node)
    {
        foreach (VolumeClaim claim in transaction.VolumeClaimsOfNode(node.Id))
        {
            if (transaction.FindServiceByName(claim.Key.Service) is null) transaction.Delete(claim);
            else transaction.Put(claim with { FormerNode = node.Spec.Name });
        }
    }

    /// <summary>
    /// Transfers the claims of a machine that left or was removed, when it rejoins as a new node with its disk.
    /// </summary>
    /// <param name="name">The machine's former name, which it has again.</param>
    public static void GiveBack(WorkingTransaction transaction, string name, NodeId node)
    {
        NodeId left = transaction.FindNodeByName(name)?.Id ?? default;
        MoveNode(transaction, left, node, IsAtRest);
        foreach (VolumeClaim claim in transaction.VolumeClaims.Where(claim => claim.FormerNode.Equals(name, StringComparison.OrdinalIgnoreCase)))
            if (IsOfRemovedNode(transaction, claim) && IsAtRest(claim)) transaction.Put(claim with { NodeId = node, FormerNode = "" });

        // Claims stay with the record of a volume that is moving or failing over. VolumeLoop returns both if that fails.
        // A path has no identity that would tell a new machine of this name from the old one.
        bool IsAtRest(VolumeClaim claim) => !claim.Key.IsPath && transaction.FindVolume(claim.NodeId, claim.Key.Volume)?.Move is null;
    }

    public static bool IsOfRemovedNode(StoreView view, VolumeClaim claim) => !claim.NodeId.IsNone && view.GetNode(claim.NodeId) is null;

    /// <summary>Moves the claims of the volumes that still exist to the node that now has the disk.</summary>
    public static void MoveNode(WorkingTransaction transaction, NodeId before, NodeId now, Func<VolumeClaim, bool> isThere)
    {
        foreach (VolumeClaim claim in transaction.VolumeClaimsOfNode(before).Where(isThere))
            transaction.Put(claim with { NodeId = now });
    }

    /// <summary>
    /// Updates the claims when a node reports a changed volume list. A volume with remote storage is available on every
    /// node. An older agent does not report removals, so a volume that disappeared there counts as removed by the user,
    /// unless a task uses it: then the disk may only be missing.
    /// </summary>
    public static void Review(WorkingTransaction transaction, NodeRecord before, NodeRecord after)
    {
        NodeDescription was = before.Description, now = after.Description;
        if (was.Inventory == now.Inventory) return;
        foreach (VolumeClaim claim in transaction.VolumeClaimsOfNode(after.Id))
        {
            string volume = claim.Key.Volume;
            bool isGone = was.Inventory.Has(volume) && now.Lacks(volume) && !IsInUse(claim);

            isGone &= !now.IdentifiesVolumes && !claim.IsUnconfirmed;

            // A move takes the volume off its node for a while, and a volume with copies outlives the loss of its
            // files.
            isGone &= transaction.FindVolume(after.Id, volume) is not ({ IsClosed: true } or { HasCopies: true });
            if (isGone || now.Inventory.IsShare(volume) || (claim.Key.IsPath && PathClaims.IsObsolete(transaction, claim, after)))
                transaction.Delete(claim);
        }

        bool IsInUse(VolumeClaim claim) => transaction.FindServiceByName(claim.Key.Service) is { } service
            && transaction.TasksOfSlot(service.Id, claim.Key.Slot).Any(task => task.NodeId == after.Id && task.HoldsNode());
    }

    /// <summary>Returns the name of the node that has or last had the data.</summary>
    public static string LastNodeOf(StoreView view, VolumeClaim claim) =>
        view.GetNode(claim.NodeId) is { } node ? node.Spec.Name : claim.FormerNode;
}
