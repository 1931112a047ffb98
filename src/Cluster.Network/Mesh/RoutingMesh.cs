using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Network.Overlay;

namespace Cluster.Network.Mesh;

/// <summary>
/// The routing mesh state that this node needs for the cluster's published ports. A local task is reached at its bridge
/// address, and a task on another node at its ingress address, through the tunnel. Pure.
/// </summary>
internal sealed record RoutingMesh
{
    /// <summary>The ingress network.</summary>
    public required NetworkAssignment Network { get; init; }

    /// <summary>The published ports, sorted by protocol and number. A port may have no task.</summary>
    public required IReadOnlyList<MeshPort> Ports { get; init; }

    /// <summary>Ports that answer only on the node's loopback. No balancer sees them.</summary>
    public IReadOnlyList<MeshPort> LoopbackPorts { get; init; } = [];

    /// <summary>The guards of the ports that are not public, each with the addresses of its tasks.</summary>
    public IReadOnlyList<(PortGuard Guard, ValueList<IPAddress> Here, ValueList<IPAddress> Elsewhere)> Guards { get; init; } = [];

    /// <summary>The local task ports to which other nodes may send connections.</summary>
    public required IReadOnlyList<OpenPort> OpenPorts { get; init; }

    /// <summary>All other nodes that connections may come from or go to.</summary>
    public required IReadOnlyList<IPAddress> Nodes { get; init; }

    public required IReadOnlyList<RemoteTask> RemoteTasks { get; init; }

    /// <summary>Pairs of a possible source address of a node of a released version, and a task on that same node.</summary>
    public required IReadOnlyList<(IPAddress Node, IPAddress Task)> Returning { get; init; }

    /// <summary>Returns the mesh for connections over IPv6. That is independent of the version between the nodes.</summary>
    public RoutingMesh OverIpv6() => this with
    {
        Network = Network with { Subnet = DualStack.Ingress },
        Ports = [.. Ports.Select(InIpv6)],
        LoopbackPorts = [.. LoopbackPorts.Select(InIpv6)],
        Guards = [.. Guards.Select(one => (one.Guard, InIpv6(DualStack.Bridge, one.Here), InIpv6(DualStack.Ingress, one.Elsewhere)))],
        OpenPorts = [.. OpenPorts.Select(
            port => port with { Ingress = DualStack.Ingress.AddressOf(port.Ingress), Bridge = DualStack.Bridge.AddressOf(port.Bridge) })],
        RemoteTasks = [.. RemoteTasks.Select(task => task with { Address = DualStack.Ingress.AddressOf(task.Address) })],
    };

    private static MeshPort InIpv6(MeshPort port) => port with
    {
        Here = InIpv6(DualStack.Bridge, port.Here),
        Elsewhere = InIpv6(DualStack.Ingress, port.Elsewhere),
        Resting = InIpv6(DualStack.Ingress, port.Resting),
        Clients = port.Clients.Select(
            task => (port.Here.Contains(task) ? DualStack.Bridge : DualStack.Ingress).AddressOf(task)).ToValueList(),
    };

    private static ValueList<IPAddress> InIpv6(Model.Addresses.Subnet subnet, ValueList<IPAddress> addresses) =>
        addresses.Select(address => subnet.AddressOf(address)).ToValueList();

    /// <summary>Returns null if no port is published.</summary>
    /// <param name="bridgeAddresses">The bridge addresses of the tasks attached on this node.</param>
    public static RoutingMesh? Read(
        NetworkTable table, IReadOnlyDictionary<TaskId, IPAddress> bridgeAddresses, IReadOnlyList<PortGuard>? guards = null)
    {
        if (table.FindIngress() is not { } ingress) return null;
        ILookup<ServiceId, TaskEndpoint> tasks = table.Tasks.ToLookup(task => task.ServiceId);
        List<MeshPort> ports = [], loopback = [];
        List<OpenPort> open = [];
        foreach (ServiceEndpoint service in table.Services.Where(service => !service.PublishedPorts.IsEmpty))
        {
            List<TaskEndpoint> own = [.. tasks[service.Id]], active = own.FindAll(task => task.TakesConnections);
            ValueList<IPAddress> here = active.Where(IsHere).Select(task => bridgeAddresses[task.Id]).ToValueList();
            ValueList<IPAddress> elsewhere = IngressAddresses(active.Where(IsRemote)),
                resting = IngressAddresses(own.Where(task => !task.TakesConnections && IsRemote(task)));
            foreach (var same in service.PublishedPorts.Where(port => port.Mode == PublishMode.Ingress && port.PublishedPort > 0)
                .GroupBy(port => (port.Protocol, port.PublishedPort, port.IsLoopbackOnly)))
            {
                PortSpec port = same.First();
                (port.IsLoopbackOnly ? loopback : ports).Add(new MeshPort(
                    port.Protocol, port.PublishedPort, port.TargetPort, here, port.IsLocalOnly ? [] : elsewhere,
                    port.IsLocalOnly || port.Protocol == PortProtocol.Udp ? [] : resting)
                {
                    Restrictions = [.. same.Select(one => one.Restriction).OfType<PortRestriction>()],
                    Clients = port.KeepsClients
                        ? ClientGroups.Divide(active.FindAll(task => IsHere(task) || (!port.IsLocalOnly && IsRemote(task))), AddressOf)
                        : [],
                });
                open.AddRange(own.Where(task => IsHere(task) && IngressAddress(task) is not null)
                    .Select(task => new OpenPort(IngressAddress(task)!, port.Protocol, port.TargetPort, bridgeAddresses[task.Id])));
            }
        }

        open.AddRange(
            from service in table.Routes
            from task in tasks[service.Id]
            where IsHere(task) && IngressAddress(task) is not null
            from port in service.Ports
            select new OpenPort(IngressAddress(task)!, PortProtocol.Tcp, port, bridgeAddresses[task.Id]));
        ILookup<NetworkAddress, NetworkAddress> sessions = table.Nodes.ToLookup(node => node.Address, node => node.SessionAddress);
        HashSet<NetworkAddress> current = [.. table.Nodes.Where(node => node.AnswersProbes).Select(node => node.Address)];
        ILookup<TaskId, TaskEndpoint> byId = table.Tasks.ToLookup(task => task.Id);
        RemoteTask[] remote = [.. RemoteTask.In(table, ingress).OrderBy(task => NetworkAddress.From(task.Address))];
        return new RoutingMesh
        {
            Network = ingress,
            Ports = [.. ports.OrderBy(port => port.Protocol).ThenBy(port => port.Port)],
            LoopbackPorts = [.. loopback.OrderBy(port => port.Protocol).ThenBy(port => port.Port)],
            Guards = [
                .. from guard in guards ?? []
                   let own = guard.Tasks.SelectMany(id => byId[id]).ToList()
                   select (guard, own.Where(IsHere).Select(AddressOf).ToValueList(), IngressAddresses(own.Where(IsRemote)))],
            OpenPorts = [.. open.Distinct()], // two published ports may lead to one
            Nodes = Underlay.OtherNodes(table),
            RemoteTasks = remote,
            Returning = [.. remote.Where(task => !current.Contains(NetworkAddress.From(task.Node)))
                .SelectMany(task => sessions[NetworkAddress.From(task.Node)].Append(NetworkAddress.From(task.Node))
                .Where(address => address.IsV4).Distinct().Select(node => (node.ToIPAddress(), task.Address)))],
        };

        bool IsHere(TaskEndpoint task) => bridgeAddresses.ContainsKey(task.Id);

        bool IsRemote(TaskEndpoint task) => task.NodeAddress != table.NodeAddress && IngressAddress(task) is not null;

        IPAddress AddressOf(TaskEndpoint task) => IsHere(task) ? bridgeAddresses[task.Id] : IngressAddress(task)!;

        ValueList<IPAddress> IngressAddresses(IEnumerable<TaskEndpoint> some) => some.Select(IngressAddress).OfType<IPAddress>().ToValueList();

        IPAddress? IngressAddress(TaskEndpoint task) =>
            task.Addresses.Where(address => address.NetworkId == ingress.Id && address.Address.IsV4)
                .Select(address => address.Address.ToIPAddress()).FirstOrDefault();
    }
}
