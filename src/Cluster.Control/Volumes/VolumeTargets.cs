using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;

namespace Cluster.Control.Volumes;

/// <summary>Finds the nodes that could become the home of a group of volumes, and says why others cannot.</summary>
internal sealed class VolumeTargets
{
    private const int ShownNodes = 3;

    private readonly StoreView _view;
    private readonly NodeSet _load;
    private readonly VolumeGroup _group;
    private readonly (ServiceRecord Service, NodeFilters Filters)[] _users;
    private readonly Resources _reserved;

    public VolumeTargets(StoreView view, NodeSet load, VolumeGroup group)
    {
        (_view, _load, _group) = (view, load, group);
        _users =
        [
            .. UsersOf(view, group).Select(service => (service,
                new NodeFilters(view, service, view.GetTemplate(service.Template)!) { Load = load,
                    BringsVolumes = true })),
        ];
        foreach (TaskRecord task in group.Tasks.Where(static task => task.IsCurrent()).DistinctBy(WorkQueue.SlotOf))
            _reserved += view.GetTemplate(task.Template)?.Resources.Reservations ?? default;
    }

    /// <summary>Says why the volumes cannot leave their home for any node, or returns null.</summary>
    public string? FindPin()
    {
        if (_view.GetNode(_group.Home) is not { } home) return null;
        if (!home.Description.CopiesVolumes) return TooOld(home);
        ServiceRecord? global = _view.Services.FirstOrDefault(
            service => service.Spec.Mode.IsGlobal() && !service.Removing
            && VolumeGroup.NamesOf(_view, service, service.Template, 0).Any(_group.Names.Contains)
            && PlacementConstraints.Of(service.Spec.Placement).Matches(home));
        return global is null ? null : $"the global service {global.Spec.Name} uses it on {home.Name}";
    }

    public static string TooOld(NodeRecord node) => $"the agent of {node.Name} is too old to copy volumes";

    /// <summary>Says why the node cannot take the volumes and their tasks, or returns null.</summary>
    public string? FindObstacle(NodeId id)
    {
        if ((FindAbsence(id) ?? FindNamesake(id, isRestoring: false)) is { } obstacle) return obstacle;
        NodeInfo node = _load.Find(id)!;
        foreach (SlotKey slot in _group.Slots)
            if (_view.GetService(slot.ServiceId) is { } user && PathClaims.FindMissing(_view, user, slot.Slot, id) is { } path)
                return $"{node.Node!.Name} lacks the directory {path} of service {user.Spec.Name}";
        foreach ((ServiceRecord service, NodeFilters filters) in _users)
        {
            FilterResult result = filters.Check(_view, node, CountOn(service, id));
            if (result == FilterResult.Fits) continue;
            string unmet = ConstraintAdvice.Name(filters.Constraints.Unmet(node.Node!));
            return unmet.Length > 0
                ? $"{node.Node!.Name} does not meet {unmet} of service {service.Spec.Name}"
                : $"{node.Node!.Name} cannot run service {service.Spec.Name}: {filters.Explain(result, 1)}";
        }

        return node.Has(_reserved) ? null : $"{node.Node!.Name} has too few resources for all services of the volume";
    }

    /// <summary>Says why the node takes no volume at all, or returns null.</summary>
    public string? FindAbsence(NodeId id) => _view.GetNode(id) switch
    {
        null => "the node was removed",
        { Status.State: not NodeState.Ready } node => $"{node.Name} is down",
        { Spec.Availability: NodeAvailability.Drain } node => $"{node.Name} is drained",
        { Spec.Availability: NodeAvailability.Pause } node => $"{node.Name} is paused",
        { Description.CopiesVolumes: false } node => TooOld(node),
        _ => null,
    };

    /// <summary>Says that the node has, or may have, another volume of one of the names, or returns null.</summary>
    /// <param name="isRestoring">Whether the node may already list the volumes because they are arriving.</param>
    public string? FindNamesake(NodeId id, bool isRestoring)
    {
        NodeRecord node = _view.GetNode(id)!;
        HashSet<string> used =
        [
            .. _view.VolumeClaimsOfNode(id).Select(static claim => claim.Key.Volume),
            .. _view.TasksOfNode(id).Where(static task => task.IsLive()).SelectMany(task =>
                _view.GetService(task.ServiceId) is { } service
                    ? VolumeGroup.NamesOf(_view, service, task.Template, task.Slot)
                    : []),
        ];
        foreach (string name in _group.Names)
        {
            if (_view.Volumes.Any(one => one.Name == name && one.FindHolder(id) is { RetireAs.Length: > 0 }))
                return $"{node.Name} is still archiving its old volume {name}";
            bool isComing = _view.Volumes.Any(
                other => other.Name == name && other.NodeId != _group.Home && other.Move?.Target == id);
            if (isComing || used.Contains(name) || _view.FindVolume(id, name) is not null
                || (!isRestoring && node.Description.Inventory.Has(name)))
                return $"{node.Name} has another volume named {name}";
            if (!isRestoring && node.Description.MayHaveUnlisted(name))
                return $"{node.Name} has more volumes than it can report, perhaps one named {name}";
        }

        return null;
    }

    /// <summary>
    /// Returns the best node, or says why there is none. Nodes without another member come first, then those that have
    /// copies, and then those to which the scheduler would spread the services.
    /// </summary>
    public Result<NodeId> Choose()
    {
        if (FindPin() is { } pin) return ClusterError.FailedPrecondition(pin);
        VolumeRecord[] volumes = _group.Records(_view);
        ServiceRecord[] members = [.. _users.SelectMany(user => Members.MemberSet.ServicesOf(_view, user.Service))];
        List<string> obstacles = [];
        foreach (NodeInfo node in _load.Nodes.Where(node => node.Node is not null && node.Id != _group.Home)
            .OrderBy(node => !volumes.Any(volume => volume.WantedNode == node.Id))
            .ThenBy(static node => !node.IsAvailable)
            .ThenBy(node => volumes.Any(volume => volume.FailedNode == node.Id))
            .ThenBy(node => members.Sum(service => CountOn(service, node.Id)))
            .ThenByDescending(node => volumes.Count(volume => volume.Move?.Source == node.Id
                || volume.FindHolder(node.Id) is { Copy: not null, IsLeaving: false }))
            .ThenBy(node => volumes.Any(static volume => volume.HasCopies)
            && node.Node!.Description.SnapshotLack.Length > 0)
            .ThenBy(node => _users.Sum(user => CountOn(user.Service, node.Id)))
            .ThenBy(static node => node.Active).ThenBy(static node => node.Id))
        {
            if (FindObstacle(node.Id) is not { } obstacle) return node.Id;
            obstacles.Add(obstacle);
        }

        // The order of the reasons must not follow the load, or each change of it would write a new text.
        obstacles.Sort(StringComparer.Ordinal);
        string more = obstacles.Count > ShownNodes ? "; other nodes cannot either" : "";
        return ClusterError.FailedPrecondition(
            obstacles.Count == 0
                ? "the cluster has no other node" : string.Join("; ", obstacles.Take(ShownNodes)) + more);
    }

    /// <summary>Says why the volumes must leave their home, or returns null.</summary>
    public static string? FindReason(StoreView view, VolumeGroup group, NodeRecord home)
    {
        // A rollback works on the nodes with which it began. Its end changes its services, which brings this question back.
        if (group.Names.Any(name => StackSnapshots.DataRollbackSteps.FindStackOf(view, name) is not null)) return null;
        if (home.Spec.Availability == NodeAvailability.Drain)
        {
            bool hasData = group.Records(view).Any(static volume => volume.HasCopies || volume.KeepsTasks)
                || (group.Slots.Any(slot => !IsVolumeBackup(view.GetService(slot.ServiceId))) && IsClaimed());
            return hasData ? $"{home.Name} is drained" : null;
        }

        return home.IsAvailable() && UsersOf(view, group).FirstOrDefault(
            service => !PlacementConstraints.Of(service.Spec.Placement).Matches(home)) is { } misplaced && IsClaimed()
            ? $"{home.Name} does not meet the constraints of service {misplaced.Spec.Name}"
            : null;

        bool IsClaimed() => view.VolumeClaimsOfNode(home.Id).Any(claim => group.Names.Contains(claim.Key.Volume));
    }

    /// <summary>Returns the services that have a say in where the volumes are. Backup jobs have none.</summary>
    private static IEnumerable<ServiceRecord> UsersOf(StoreView view, VolumeGroup group) =>
        group.Services(view).Where(static service => !IsVolumeBackup(service));

    public static bool IsVolumeBackup(ServiceRecord? service) => service is { Spec.Mode: ServiceMode.ReplicatedJob }
        && service.Spec.Labels.Get(VolumeSnapshotNames.BackupLabel) is not null;

    /// <summary>Counts the service's tasks on a node, and those that follow other volumes there.</summary>
    private int CountOn(ServiceRecord service, NodeId node) =>
        _load.ActiveOn(service.Id, node)
        + _view.VolumeClaimsOfService(service.Spec.Name)
            .Where(claim => !_group.Slots.Contains(new(service.Id, claim.Key.Slot))
                && _view.FindVolume(claim.NodeId, claim.Key.Volume)?.Move?.Target == node && claim.NodeId != node)
            .DistinctBy(static claim => claim.Key.Slot).Count();
}
