using Cluster.Control.Allocator;
using Cluster.Control.Csi;
using Cluster.Control.Encryption;
using Cluster.Control.Volumes;
using Cluster.Model.Placement;
using Cluster.Model.SystemCalls;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Checks whether a node can take one more task of a service, and returns the first failing filter in a fixed order:
/// availability, resources (standard, then generic), constraints, image platform, privileges, encryption, external
/// volumes, constraints on other services, host ports, replicas per node. It caches the service's requirements, which
/// change only with the service record.
/// </summary>
internal sealed class NodeFilters
{
    private readonly PlacementConstraints _constraints;
    private readonly ValueList<string> _spreadOver;
    private readonly ValueList<ImagePlatform> _platforms;
    private readonly Resources _reservation;
    private readonly ResourceRequirements _resources;
    private readonly ValueList<GenericResource> _generic;
    private readonly ValueList<NetworkAttachment> _networks;
    private readonly ContainerSpec _container;
    private readonly string[] _grants;
    private readonly PortSpec[] _ports;
    private readonly int _maxReplicasPerNode;
    private readonly bool _isGlobal;
    private readonly bool _needsThirdLevel;
    private readonly bool _needsFourthLevel;
    private readonly bool _isFirewalled;
    private readonly bool _isAllEncrypted;
    private readonly Func<SlotClaim, bool> _isOwn;

    /// <param name="view">Contains the location of the service's data.</param>
    /// <param name="service">The service whose tasks are being placed.</param>
    /// <param name="template">The tasks' template.</param>
    /// <param name="slot">The slot being placed, or 0 for any.</param>
    public NodeFilters(StoreView view, ServiceRecord service, TaskTemplate template, int slot = 0)
    {
        _constraints = PlacementConstraints.Of(service.Spec.Placement);
        _spreadOver = service.Spec.Placement.SpreadOver;
        _platforms = PlatformsOf(service, template.Container.Image);
        _reservation = template.Resources.Reservations;
        _resources = template.Resources;
        _generic = template.Resources.Generic;
        _networks = template.Networks;
        _container = template.Container;
        _grants = [.. template.Container.NeededPrivileges()];
        _ports = [.. HostPortClaims.HostPorts(template)];
        _maxReplicasPerNode = service.Spec.Placement.MaxReplicasPerNode;
        _isGlobal = service.Spec.Mode is ServiceMode.Global or ServiceMode.GlobalJob;
        _needsThirdLevel = template.Container.NeedsThirdLevelAgent();
        _isFirewalled = Teams.TeamRights.IsFirewalled(view, service.Spec);
        _needsFourthLevel = _isFirewalled || _container.NeedsFourthLevel() || _resources.NeedsFourthLevel() || BackupJobs.NeedsEngine(_container)
            || HasPrivatePorts;
        _isAllEncrypted = view.Cluster is { NeedsWireGuard: true };
        _isOwn = claim => claim.Heir.ServiceId == service.Id && claim.Heir.Template == template.Id && (slot == 0 || claim.Heir.Slot == slot)
            && SchedulerLoop.IsPending(claim.Heir);
        ServiceName = template.Container.OneOff?.Service ?? service.Spec.Name;
        Hold = Backups.RestoreHold.FindReason(view, service);
        Csi = new CsiPlacement(template.Container);
        Volumes = new ServiceVolumes(service, template, slot);
        Data = VolumeAffinity.Of(view, service, Volumes, slot);
        HasOtherData = VolumeAffinity.MayBind(view, service, Volumes);
    }

    public string ServiceName { get; }

    /// <summary>Why no node may take the task during a restore; else null.</summary>
    public string? Hold { get; }

    public CsiPlacement Csi { get; }

    public ServiceVolumes Volumes { get; }

    /// <summary>The nodes that have the slot's data.</summary>
    public VolumeAffinity Data { get; }

    /// <summary>Whether data outside named volumes may bind the tasks.</summary>
    public bool HasOtherData { get; }

    public PlacementConstraints Constraints => _constraints;

    /// <summary>The nodes and the tasks on them.</summary>
    public required NodeSet Load { get; init; }

    /// <summary>The only eligible node, or none if any node is eligible.</summary>
    public NodeId SlotNode { get; init; }

    /// <summary>The node that owns the slot or has its data, or none if several nodes are eligible.</summary>
    public NodeId OnlyNode => Data is { IsOfClaims: true, Nodes: [var home] } ? home : SlotNode;

    public IReadOnlyList<PortSpec> Ports => _ports;

    private bool HasPrivatePorts => _ports.Any(static port => port.Restriction is not null);

    /// <summary>Whether a task takes anything that another could lack.</summary>
    public bool TakesRoom => _reservation != default || !_generic.IsEmpty || _ports.Length > 0;

    /// <summary>Whether the task's volumes move with it, so that the node need not have the external ones.</summary>
    public bool BringsVolumes { get; init; }

    public FilterResult Check(StoreView view, NodeInfo node, int activeOfService) => Check(view, node, activeOfService, out _);

    /// <param name="activeOfService">The number of tasks that the service already has on the node.</param>
    /// <param name="hostPorts">The host ports that the task gets on the node.</param>
    public FilterResult Check(StoreView view, NodeInfo node, int activeOfService, out ValueList<HostPort> hostPorts)
    {
        hostPorts = [];
        if ((!SlotNode.IsNone && node.Id != SlotNode) || !Data.Allows(node.Id)) return FilterResult.None;
        if (Hold is not null || !IsOpen(view, node)) return FilterResult.NotAvailable;
        ClaimedRoom claimed = ClaimedOn(node);
        if (!node.Has(_reservation + claimed.Resources)) return FilterResult.Resources;
        if (!_generic.IsEmpty && node.FindLack(_generic, claimed) is >= 0 and var lack) return FilterResult.Lacks(lack);
        if (!node.Meets(_constraints)) return FilterResult.Constraints;
        if (!_platforms.Suit(node.Node!.Description)) return FilterResult.Platform;
        if (IsTooOld(node.Node!)) return FilterResult.Version;
        if (FindMissingController(node.Node!) is not null) return FilterResult.Controllers;
        if (FindForbiddenPrivilege(node.Node!) is not null) return FilterResult.Privileges;
        if (!HasKeys(view, node.Node!)) return FilterResult.Encryption;
        if (!BringsVolumes && Volumes.FindMissing(node.Node!) is not null) return FilterResult.Volume;
        if (Csi.FindObstacle(view, node.Node!) is not null) return FilterResult.ClusterVolume;
        if (FindNeighbour(node) is not null) return FilterResult.Neighbours;
        if (_ports.Length > 0)
        {
            if (HostPortClaims.FindWithoutAddress(node.Node!, _ports) is not null) return FilterResult.Address;
            if (FindClaimedPort(claimed) is { } port) return FilterResult.PortInUse(Array.IndexOf(_ports, port));
            if (HostPortClaims.Choose(view, node.Id, _ports, out PortSpec? taken) is not { } chosen)
                return FilterResult.PortInUse(Array.IndexOf(_ports, taken));
            hostPorts = chosen;
        }

        return _maxReplicasPerNode > 0 && activeOfService >= _maxReplicasPerNode ? FilterResult.MaxReplicas : FilterResult.Fits;
    }

    /// <summary>Returns the nodes worth checking, in the service's order of preference.</summary>
    public NodesByLabel FindAvailable() => Load.Available(_constraints, _spreadOver);

    /// <summary>
    /// Narrows the candidates for a task that must run next to services that are on few nodes. Returns null if all
    /// nodes remain candidates.
    /// </summary>
    public IEnumerable<NodeId>? FindNear()
    {
        IEnumerable<NodeId>? near = null;
        int most = Load.Nodes.Count / 4;
        foreach (ConstraintExpression expression in _constraints.Neighbours)
        {
            int count = expression.Values.Sum(name => Load.SharesOf(name)?.Count ?? 0);
            if (!expression.IsPositive || count > most) continue;
            most = count;
            near = expression.Values.SelectMany(name => Load.SharesOf(name)?.Keys ?? Enumerable.Empty<NodeId>()).Distinct();
        }

        return near;
    }

    /// <summary>Returns the generic resources that a task gets on a node that fits.</summary>
    public ValueList<GenericResource> TakeGeneric(NodeInfo node) => node.Take(_generic);

    /// <summary>Whether the node could take a task if another task of the service were gone.</summary>
    public bool FitsInPlaceOf(StoreView view, NodeInfo node, int activeOfService, TaskRecord other) =>
        Suits(view, node) && FitsWithout(view, node, activeOfService - 1, [other], other.Id);

    /// <summary>Whether only other tasks could keep a task from the node.</summary>
    public bool CouldUse(StoreView view, NodeInfo node) =>
        (SlotNode.IsNone || node.Id == SlotNode) && Hold is null && Suits(view, node) && IsOpen(view, node);

    /// <summary>Whether a node that suits the task has room for it without these tasks and their claims.</summary>
    /// <param name="replaced">The one of them that the task replaces, if any.</param>
    public bool FitsWithout(StoreView view, NodeInfo node, int activeOfService, IReadOnlyList<TaskRecord> leaving, TaskId replaced)
    {
        if (Csi.FindObstacle(view, node.Node!, replaced) is not null || (_maxReplicasPerNode > 0 && activeOfService >= _maxReplicasPerNode))
            return false;
        ClaimedRoom claimed = ClaimedRoom.Of(
            node, Load.Claims.On(node.Id).Where(claim => leaving.All(task => task.Id != claim.Previous.Id)), _isOwn);
        TaskRecord[] live = [.. leaving.Where(static task => task.IsLive())];
        Resources freed = live.Aggregate(
            default(Resources), (sum, task) => sum + (view.GetTemplate(task.Template)?.Resources.Reservations ?? default));
        return node.Has(_reservation + claimed.Resources - freed)
            && node.FindLack(_generic, claimed, [.. live.SelectMany(static task => task.Generic)]) < 0
            && FindClaimedPort(claimed) is null
            && _ports.All(port => port.PublishedPort == 0 || IsFreed(port));

        bool IsFreed(PortSpec port) =>
            live.Select(static task => task.Id).Append(default).Any(id => HostPortClaims.IsFreeBut(view, node.Id, port, id));
    }

    /// <summary>Returns what other slots claim on the node, and the claim of one of these tasks.</summary>
    public ClaimedRoom ClaimedOn(NodeInfo node) =>
        TakesRoom && Load.Claims.On(node.Id) is { Count: > 0 } claims && node.Node is not null
            ? ClaimedRoom.Of(node, claims, _isOwn)
            : ClaimedRoom.None;

    /// <summary>
    /// Returns all reasons why the node cannot take one more task, whereas
    /// <see cref="Check(StoreView, NodeInfo, int)"/> stops at the first.
    /// </summary>
    public IEnumerable<FilterReason> FindAll(StoreView view, NodeInfo load, int activeOfService)
    {
        NodeRecord node = load.Node!;
        if (Hold is not null) yield return new FilterReason("restore", Hold, Backups.RestoreHold.Remedy);
        if (!load.IsAvailable) yield return FilterReasons.OfAvailability(node);
        ClaimedRoom claimed = ClaimedOn(load);
        foreach (FilterReason missing in FilterReasons.OfResources(load, _reservation, claimed)) yield return missing;
        foreach (FilterReason missing in FilterReasons.OfGeneric(load, _generic, claimed)) yield return missing;
        foreach (ConstraintExpression expression in _constraints.Unmet(node))
            yield return FilterReasons.OfConstraint(expression, node, ServiceName, !Data.Allows(node.Id));
        if (!_platforms.Suit(node.Description)) yield return FilterReasons.OfPlatform(_platforms, node, ServiceName);
        if (IsTooOld(node)) yield return FilterReasons.Version;
        if (FindMissingController(node) is { } controller) yield return FilterReasons.OfController(controller);
        if (FindForbiddenPrivilege(node) is { } grant) yield return FilterReasons.OfPrivilege(grant, ExtraSystemCalls.Explain(_container));
        if (EncryptionChecks.FindObstacle(view, node) is { } unable) yield return FilterReasons.OfTrafficEncryption(unable);
        else if (!HasKeys(view, node)) yield return FilterReasons.Encryption;
        if (Volumes.FindMissing(node) is { } volume) yield return FilterReasons.OfVolume(volume, node);
        if (Data.FindElsewhere(node.Id) is { } data)
        {
            bool isMissing = Data.Problem.Length > 0;
            yield return _constraints.Matches(node)
                ? FilterReasons.OfData(data.Volume, data.NodeName, ServiceName, isMissing, data.HasReplica)
                : FilterReasons.OfDataWithUnmetConstraints(data.Volume, data.NodeName, ServiceName, isMissing);
        }

        foreach (string name in Volumes.All.Where(name => VolumeProblems.Block(view, node, name))) yield return FilterReasons.OfUnusableData(name);
        if (Csi.FindObstacle(view, node) is { } obstacle) yield return obstacle;
        if (FindNeighbour(load) is { } neighbour) yield return FilterReasons.OfNeighbour(neighbour, ServiceName);
        if (HostPortClaims.FindWithoutAddress(node, _ports) is { } homeless) yield return FilterReasons.OfAddress(node, homeless);
        if (HostPortClaims.Choose(view, node.Id, _ports, out PortSpec? taken) is null) yield return FilterReasons.OfPort(view, node, taken!);
        else if (FindClaimedPort(claimed) is { } port) yield return FilterReasons.OfClaimedPort(port);
        if (_maxReplicasPerNode > 0 && activeOfService >= _maxReplicasPerNode) yield return FilterReasons.OfReplicas(_maxReplicasPerNode);
        if (_isGlobal && activeOfService > 0) yield return FilterReasons.OneForEach;
    }

    /// <summary>Describes a filter result for this many nodes, in Swarm's wording where Swarm has one.</summary>
    public string Explain(FilterResult result, int nodes)
    {
        string on = nodes == 1 ? "on 1 node" : $"on {nodes} nodes";
        if (result == FilterResult.NotAvailable)
            return nodes == 1 ? "1 node not available for new tasks" : $"{nodes} nodes not available for new tasks";
        if (result == FilterResult.Resources) return $"insufficient resources {on}";
        if (result == FilterResult.Constraints) return $"scheduling constraints not satisfied {on}: {_constraints.Describe()}";
        if (result == FilterResult.Platform) return $"unsupported platform {on}";
        if (result == FilterResult.Version && _container.NeedsFourthLevel()) return $"clusterd is too old for readiness, HTTP and TCP checks {on}";
        if (result == FilterResult.Version && _resources.NeedsFourthLevel()) return $"clusterd is too old for cpuset, I/O and storage limits {on}";
        if (result == FilterResult.Version && BackupJobs.NeedsEngine(_container)) return $"clusterd is too old for this backup job {on}: upgrade it";
        if (result == FilterResult.Version && _isFirewalled) return $"clusterd is too old for the firewall of a team {on}: upgrade it";
        if (result == FilterResult.Version && HasPrivatePorts) return $"clusterd is too old for private ports {on}: upgrade it";
        if (result == FilterResult.Address) return $"the address of a host port is missing {on}";
        if (result == FilterResult.Version) return $"clusterd is too old for one-off tasks and secrets as variables {on}";
        if (result == FilterResult.Encryption) return $"no WireGuard for encrypted {(_isAllEncrypted ? "traffic" : "networks")} {on}";
        if (result == FilterResult.Controllers) return $"no cgroup controller for the resource limits {on}";
        if (result == FilterResult.Volume) return $"no volume {Volumes.DescribeExternal()} {on}";
        if (result == FilterResult.ClusterVolume) return Csi.Explain(on);
        if (result == FilterResult.Privileges)
            return $"{string.Join(" and ", _grants)} not allowed for containers {on}{ExtraSystemCalls.Explain(_container)}";
        if (result == FilterResult.Neighbours) return $"constraints on other services not satisfied {on}";
        if (result == FilterResult.MaxReplicas) return $"max replicas per node limit reached {on}";
        if (result.GenericIndex >= 0) return $"insufficient {_generic[result.GenericIndex].Kind} {on}";
        PortSpec port = _ports[result.PortIndex];
        string protocol = port.Protocol switch { PortProtocol.Udp => "udp", PortProtocol.Sctp => "sctp", _ => "tcp" };
        return port.PublishedPort == 0
            ? $"no free {protocol} port of {HostPortClaims.FirstDynamic}-{HostPortClaims.LastDynamic} {on}"
            : $"host port {port.PublishedPort}/{protocol} in use {on}";
    }

    /// <summary>
    /// A node takes no task while one of the task's volumes is closed, missing or stale there. A drained node still takes
    /// the task of a volume that has yet to leave it.
    /// </summary>
    private bool IsOpen(StoreView view, NodeInfo node)
    {
        foreach (string name in Volumes.All)
            if (node.Node is { } record && VolumeProblems.Block(view, record, name)) return false;
        bool isKept = false;
        foreach (string name in view.CountOf(Table.Volumes) > 0 ? Volumes.All : [])
        {
            if (view.FindVolume(node.Id, name) is not { } volume) continue;
            if (volume.IsClosed) return false;
            isKept |= volume.KeepsTasks && Data.IsOfClaims && Data.IsBound;
        }

        return node.IsAvailable || (isKept && node.Node is { Status.State: NodeState.Ready, IsObstructed: false });
    }

    /// <summary>
    /// Returns the platforms of the template's own image. During an update, a restarted task may still have the
    /// previous image.
    /// </summary>
    private static ValueList<ImagePlatform> PlatformsOf(ServiceRecord service, string image) =>
        service.Spec.Container.Image == image ? service.Spec.Placement.Platforms
        : service.PreviousSpec is { } previous && previous.Container.Image == image ? previous.Placement.Platforms
        : [];

    /// <summary>Runs the filters that do not depend on how full the node is.</summary>
    private bool Suits(StoreView view, NodeInfo node) =>
        node.IsAvailable && Data.Allows(node.Id) && node.Meets(_constraints) && _platforms.Suit(node.Node!.Description)
        && FindForbiddenPrivilege(node.Node) is null && HasKeys(view, node.Node) && Volumes.FindMissing(node.Node) is null
        && !IsTooOld(node.Node) && FindNeighbour(node) is null && FindMissingController(node.Node) is null
        && HostPortClaims.FindWithoutAddress(node.Node, _ports) is null;

    private PortSpec? FindClaimedPort(ClaimedRoom claimed) =>
        claimed.HostPorts.IsEmpty ? null : Array.Find(_ports, port => claimed.Has(port.Protocol, port.PublishedPort));

    private string? FindMissingController(NodeRecord node) =>
        Model.Doctor.CgroupControllers.FindNeeded(_resources, node.Description.MissingControllers);

    private bool IsTooOld(NodeRecord node) => (_needsThirdLevel && !node.Description.RunsThirdLevelTasks)
        || (_needsFourthLevel && node.Description.FeatureLevel < FeatureLevels.Fourth);

    /// <summary>
    /// Returns a privilege that the task needs and the node does not allow, or null if there is none.
    /// </summary>
    private string? FindForbiddenPrivilege(NodeRecord node)
    {
        foreach (string grant in _grants)
            if (!node.Description.AllowedPrivileges.Contains(grant)) return grant;
        return null;
    }

    /// <summary>Returns the first unmet constraint on other services on the node, or null if all are met.</summary>
    private ConstraintExpression? FindNeighbour(NodeInfo node)
    {
        foreach (ConstraintExpression expression in _constraints.Neighbours)
            if (RunOn(node, expression.Values) != expression.IsPositive) return expression;
        return null;
    }

    /// <summary>Whether any of the services runs on the node.</summary>
    private bool RunOn(NodeInfo node, IReadOnlyList<string> services)
    {
        foreach (string name in services)
            if (Load.SharesOf(name)?.GetValueOrDefault(node.Id) is { Active: > 0 }) return true;
        return false;
    }

    /// <summary>
    /// Whether the node has the keys that the task needs for an encrypted network. A node that reports no keys cannot
    /// join one. While all traffic is encrypted, every task needs WireGuard.
    /// </summary>
    private bool HasKeys(StoreView view, NodeRecord node)
    {
        if (EncryptionChecks.FindObstacle(view, node) is not null) return false;
        foreach (NetworkAttachment network in _networks)
            if (node.Description.TunnelKeys.IsEmpty && view.GetNetwork(network.Id) is { Spec.IsEncrypted: true }) return false;
        return true;
    }
}
