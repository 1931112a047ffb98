using Cluster.Control.Allocation;
using Cluster.Model.Parsing;
using Cluster.Model.Placement;
using Cluster.Model.SystemCalls;

namespace Cluster.Control.Scheduling;

/// <summary>
/// Whether a node can take one more task of a service, and if not, the first reason in a fixed order: available, resources (those that all nodes
/// have, then generic ones), constraints, the image's platforms, privileges, encryption, volumes that others make, other services there, host ports,
/// replicas per node. Holds the service's wishes, which change with the service row only.
/// </summary>
internal sealed class NodeFilters
{
    private readonly PlacementConstraints _constraints;
    private readonly ValueList<string> _spreadOver;
    private readonly ValueList<ImagePlatform> _platforms;
    private readonly Resources _reservation;
    private readonly ValueList<GenericResource> _generic;
    private readonly ValueList<NetworkAttachment> _networks;
    private readonly ContainerSpec _container;
    private readonly string[] _grants;
    private readonly PortSpec[] _ports;
    private readonly int _maxReplicasPerNode;
    private readonly bool _isGlobal;

    /// <param name="service">Whose tasks look for places.</param>
    /// <param name="template">The tasks'.</param>
    /// <param name="slot">The only one that counts; 0: any.</param>
    public NodeFilters(ServiceRecord service, TaskTemplate template, int slot = 0)
    {
        _constraints = PlacementConstraints.Of(service.Spec.Placement);
        _spreadOver = service.Spec.Placement.SpreadOver;
        _platforms = PlatformsOf(service, template.Container.Image);
        _reservation = template.Resources.Reservations;
        _generic = template.Resources.Generic;
        _networks = template.Networks;
        _container = template.Container;
        _grants = [.. template.Container.Grants()];
        _ports = [.. HostPortClaims.HostPorts(template)];
        _maxReplicasPerNode = service.Spec.Placement.MaxReplicasPerNode;
        _isGlobal = service.Spec.Mode is ServiceMode.Global or ServiceMode.GlobalJob;
        ServiceName = service.Spec.Name;
        Volumes = new ServiceVolumes(service, template, slot);
    }

    public string ServiceName { get; }

    public ServiceVolumes Volumes { get; }

    /// <summary>What runs where.</summary>
    public required ClusterLoad Load { get; init; }

    /// <summary>The only node that counts; none: any.</summary>
    public NodeId SlotNode { get; init; }

    public IReadOnlyList<PortSpec> Ports => _ports;

    public Verdict Check(StoreView view, NodeLoad node, int activeOfService) => Check(view, node, activeOfService, out _);

    /// <param name="activeOfService">Tasks that the service has on the node already.</param>
    /// <param name="hostPorts">The host ports that the task gets there.</param>
    public Verdict Check(StoreView view, NodeLoad node, int activeOfService, out ValueList<HostPort> hostPorts)
    {
        hostPorts = [];
        if (!SlotNode.IsNone && node.Id != SlotNode) return Verdict.None;
        if (!node.IsAvailable) return Verdict.NotAvailable;
        if (!node.Has(_reservation)) return Verdict.Resources;
        if (!_generic.IsEmpty && node.FindLack(_generic) is >= 0 and var lack) return Verdict.Lacks(lack);
        if (!node.Meets(_constraints)) return Verdict.Constraints;
        if (!_platforms.Suit(node.Node!.Description)) return Verdict.Platform;
        if (FindGrant(node.Node!) is not null) return Verdict.Grants;
        if (!HasKeys(view, node.Node!)) return Verdict.Encryption;
        if (Volumes.FindMissing(node.Node!) is not null) return Verdict.Volume;
        if (FindNeighbour(node) is not null) return Verdict.Neighbours;
        if (_ports.Length > 0)
        {
            if (HostPortClaims.Choose(view, node.Id, _ports, out PortSpec? taken) is not { } chosen)
                return Verdict.PortInUse(Array.IndexOf(_ports, taken));
            hostPorts = chosen;
        }

        return _maxReplicasPerNode > 0 && activeOfService >= _maxReplicasPerNode ? Verdict.MaxReplicas : Verdict.Fits;
    }

    /// <summary>The nodes worth asking, in the service's order.</summary>
    public NodeBranches FindAvailable() => Load.Available(_constraints, _spreadOver);

    /// <summary>The only ones of these worth asking, where the task is to be near services that run on few nodes; null: all are.</summary>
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

    /// <summary>What a task gets of a node that fits.</summary>
    public ValueList<GenericResource> TakeGeneric(NodeLoad node) => node.Take(_generic);

    /// <summary>Whether the node could take a task if another one of the service were not there.</summary>
    public bool FitsInPlaceOf(StoreView view, NodeLoad node, int activeOfService, TaskRecord other)
    {
        if (!node.IsAvailable || !node.Meets(_constraints) || !_platforms.Suit(node.Node!.Description)
            || FindGrant(node.Node!) is not null || !HasKeys(view, node.Node!) || Volumes.FindMissing(node.Node!) is not null
            || FindNeighbour(node) is not null
            || (_maxReplicasPerNode > 0 && activeOfService > _maxReplicasPerNode))
            return false;
        return node.Has(_reservation - (view.GetTemplate(other.Template)?.Resources.Reservations ?? default))
            && node.FindLack(_generic, other.Generic) < 0
            && _ports.All(port => port.PublishedPort == 0 || HostPortClaims.IsFreeBut(view, node.Id, port, other.Id));
    }

    /// <summary>
    /// All that keeps the node from taking one more task, where <see cref="Check(StoreView, NodeLoad, int)"/> is content with the first.
    /// </summary>
    public IEnumerable<Obstacle> FindAll(StoreView view, NodeLoad load, int activeOfService)
    {
        NodeRecord node = load.Node!;
        if (!load.IsAvailable) yield return Obstacles.OfAvailability(node);
        foreach (Obstacle missing in Obstacles.OfResources(load, _reservation)) yield return missing;
        foreach (Obstacle missing in Obstacles.OfGeneric(load, _generic)) yield return missing;
        foreach (ConstraintExpression expression in _constraints.Unmet(node)) yield return Obstacles.OfConstraint(expression, node, ServiceName);
        if (!_platforms.Suit(node.Description)) yield return Obstacles.OfPlatform(_platforms, node, ServiceName);
        if (FindGrant(node) is { } grant) yield return Obstacles.OfGrant(grant, OpenedCalls.Explain(_container));
        if (!HasKeys(view, node)) yield return Obstacles.Encryption;
        if (Volumes.FindMissing(node) is { } volume) yield return Obstacles.OfVolume(volume, node);
        if (FindNeighbour(load) is { } neighbour) yield return Obstacles.OfNeighbour(neighbour, ServiceName);
        if (HostPortClaims.Choose(view, node.Id, _ports, out PortSpec? taken) is null) yield return Obstacles.OfPort(view, node, taken!);
        if (_maxReplicasPerNode > 0 && activeOfService >= _maxReplicasPerNode) yield return Obstacles.OfReplicas(_maxReplicasPerNode);
        if (_isGlobal && activeOfService > 0) yield return Obstacles.OneForEach;
    }

    /// <summary>What a refusal says about this many nodes, in Swarm's words where it has them.</summary>
    public string Explain(Verdict verdict, int nodes)
    {
        string on = nodes == 1 ? "on 1 node" : $"on {nodes} nodes";
        if (verdict == Verdict.NotAvailable) return nodes == 1 ? "1 node not available for new tasks" : $"{nodes} nodes not available for new tasks";
        if (verdict == Verdict.Resources) return $"insufficient resources {on}";
        if (verdict == Verdict.Constraints) return $"scheduling constraints not satisfied {on}";
        if (verdict == Verdict.Platform) return $"unsupported platform {on}";
        if (verdict == Verdict.Encryption) return $"no WireGuard for encrypted networks {on}";
        if (verdict == Verdict.Volume) return $"no volume {Volumes.DescribeExternal()} {on}";
        if (verdict == Verdict.Grants) return $"{string.Join(" and ", _grants)} not allowed for containers {on}{OpenedCalls.Explain(_container)}";
        if (verdict == Verdict.Neighbours) return $"constraints on other services not satisfied {on}";
        if (verdict == Verdict.MaxReplicas) return $"max replicas per node limit reached {on}";
        if (verdict.GenericIndex >= 0) return $"insufficient {_generic[verdict.GenericIndex].Kind} {on}";
        PortSpec port = _ports[verdict.PortIndex];
        string protocol = port.Protocol switch { PortProtocol.Udp => "udp", PortProtocol.Sctp => "sctp", _ => "tcp" };
        return port.PublishedPort == 0
            ? $"no free {protocol} port of {HostPortClaims.FirstDynamic}-{HostPortClaims.LastDynamic} {on}"
            : $"host port {port.PublishedPort}/{protocol} in use {on}";
    }

    /// <summary>Those of the template's own image: while an update goes on, what is restarted may have the one of before.</summary>
    private static ValueList<ImagePlatform> PlatformsOf(ServiceRecord service, string image) =>
        service.Spec.Container.Image == image ? service.Spec.Placement.Platforms
        : service.PreviousSpec is { } previous && previous.Container.Image == image ? previous.Placement.Platforms
        : [];

    /// <summary>What the task needs and the node does not allow; null: nothing.</summary>
    private string? FindGrant(NodeRecord node)
    {
        foreach (string grant in _grants)
            if (!node.Description.Grants.Contains(grant)) return grant;
        return null;
    }

    /// <summary>The first constraint on what else is to run there that does not hold; null: all do.</summary>
    private ConstraintExpression? FindNeighbour(NodeLoad node)
    {
        foreach (ConstraintExpression expression in _constraints.Neighbours)
            if (RunOn(node, expression.Values) != expression.IsPositive) return expression;
        return null;
    }

    /// <summary>Whether one of the services does.</summary>
    private bool RunOn(NodeLoad node, IReadOnlyList<string> services)
    {
        foreach (string name in services)
            if (Load.SharesOf(name)?.GetValueOrDefault(node.Id) is { Active: > 0 }) return true;
        return false;
    }

    /// <summary>Those that the task needs on an encrypted network. A node that says none cannot be on one.</summary>
    private bool HasKeys(StoreView view, NodeRecord node) =>
        !node.Description.TunnelKeys.IsEmpty || !_networks.Any(network => view.GetNetwork(network.Id) is { Spec.IsEncrypted: true });
}
