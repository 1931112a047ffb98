using System.Text;
using Cluster.Network.Ipvs;
using Cluster.Network.Rules;

namespace Cluster.Network.Mesh;

/// <summary>
/// Balances with IPVS in masquerading mode, which translates only the destination. Rules mark each new connection with
/// its port, whichever node address it targets, and an IPVS service per mark spreads the connections over the tasks of
/// other nodes. Rules handle the share of this node's own tasks: replies on connections that came through another node
/// also pass here, and IPVS would claim them if a client used one source port for both. IPVS also refuses connections
/// from the node's loopback, so the mesh's rules handle connections from the node and its containers. They also handle
/// ports with client affinity, because IPVS remembers a client on one node only.
/// </summary>
internal sealed class IpvsBalancer(IpvsSocket ipvs) : ILoadBalancer
{
    private const uint MarkBase = 0x69000000, MarkMask = 0xff000000;

    public void Render(StringBuilder text, MeshRuleset ruleset, IReadOnlyList<MeshPort> ports)
    {
        foreach ((PortProtocol protocol, string name) in NftText.Protocols)
        {
            List<MeshPort> own = [.. ports.Where(port => port.Protocol == protocol && port.Active.Count > 0)];
            List<MeshPort> spread = own.FindAll(port => port.Clients.IsEmpty);
            List<MeshPort> remote = spread.FindAll(port => !port.Elsewhere.IsEmpty), local = spread.FindAll(port => !port.Here.IsEmpty);
            foreach (MeshPort port in remote)
                NftText.Chain(text, $"mark_{name}_{port.Port}", "", [$"{Share(port)}meta mark set 0x{MarkOf(protocol, port.Port):x}"]);
            foreach (MeshPort port in local)
                NftText.Chain(text, $"here_{name}_{port.Port}", "", [NftText.Translate(name, NftText.OneOf(port.Here), port.TargetPort)]);
            NftText.Elements(
                text, "map", $"{name}_marks", "inet_service : verdict", [.. remote.Select(port => $"{port.Port} : goto mark_{name}_{port.Port}")]);
            NftText.Elements(
                text, "map", $"{name}_here", "inet_service : verdict", [
                    .. local.Select(port => $"{port.Port} : goto here_{name}_{port.Port}"),
                    .. own.Except(spread).Select(port => $"{port.Port} : goto {MeshRuleset.ChainOf(name, port)}")]);
        }

        string[] isForPort = [.. NftText.SkipOwnSockets, "fib daddr type != local return", .. ruleset.Uncaught.Rules(IpVersion.V4)];
        NftText.Chain(text, "elsewhere", "type filter hook prerouting priority mangle + 10; policy accept;", [
            $"iifname {{ \"{ruleset.Bridge}\", \"{MeshRuleset.Tunnel}\" }} return",
            "ct state != new return",
            .. isForPort,
            .. NftText.Protocols.Select(protocol => $"{protocol.Name} dport vmap @{protocol.Name}_marks")]);
        NftText.Chain(text, "here", "type nat hook prerouting priority dstnat + 1; policy accept;", [
            $"meta mark & 0x{MarkMask:x} == 0x{MarkBase:x} return",
            .. isForPort,
            $"iifname \"{ruleset.Bridge}\" jump published",
            .. NftText.Protocols.Select(protocol => $"{protocol.Name} dport vmap @{protocol.Name}_here")]);
    }

    public void Open(IReadOnlyList<MeshPort> ports)
    {
        ipvs.Configure();
        Dictionary<uint, IpvsService> present = Present().ToDictionary(service => service.Mark);
        foreach (IpvsService service in Wanted(ports))
        {
            IpvsService? before = present.GetValueOrDefault(service.Mark);
            if (before is null) ipvs.Add(service);
            Set(service, before, service.Destinations.Where(destination => destination.Weight > 0));
        }
    }

    /// <summary>An inactive task gets weight 0, so it keeps its connections but gets no new ones.</summary>
    public void Close(IReadOnlyList<MeshPort> ports, IReadOnlySet<IPAddress> tasks)
    {
        Dictionary<uint, IpvsService> wanted = Wanted(ports).ToDictionary(service => service.Mark);
        foreach (IpvsService present in Present())
        {
            IpvsService service = wanted.GetValueOrDefault(present.Mark) ?? present with
            {
                Destinations = [.. present.Destinations.Where(task => tasks.Contains(task.Address)).Select(task => task with { Weight = 0 })],
            };
            if (service.Destinations.IsEmpty)
            {
                ipvs.Delete(service);
                continue;
            }

            foreach (IpvsDestination gone in present.Destinations.Where(known => !service.Destinations.Any(known.IsSamePlace)))
                ipvs.Delete(service, gone);
            Set(service, present, service.Destinations);
        }
    }

    /// <summary>Returns our IPVS services, excluding those of other programs.</summary>
    private IEnumerable<IpvsService> Present() => ipvs.Services().Where(static service => (service.Mark & MarkMask) == MarkBase);

    /// <summary>Writes the destinations that are new or have changed.</summary>
    private void Set(IpvsService service, IpvsService? before, IEnumerable<IpvsDestination> destinations)
    {
        foreach (IpvsDestination destination in destinations.Where(destination => before?.Destinations.Contains(destination) != true))
            ipvs.Set(service, destination, isNew: before?.Destinations.Any(destination.IsSamePlace) != true);
    }

    private static IEnumerable<IpvsService> Wanted(IReadOnlyList<MeshPort> ports) =>
        from port in ports
        where port.Clients.IsEmpty && (!port.Elsewhere.IsEmpty || !port.Resting.IsEmpty)
        select new IpvsService(MarkOf(port.Protocol, port.Port), [
            .. port.Elsewhere.Select(task => Way(task, port, 1)), .. port.Resting.Select(task => Way(task, port, 0))]);

    private static IpvsDestination Way(IPAddress task, MeshPort port, int weight) => new(task, port.TargetPort, weight);

    private static uint MarkOf(PortProtocol protocol, int port) => MarkBase | ((uint)protocol << 16) | (uint)port;

    /// <summary>Returns the match for the share of connections that go to other nodes' tasks.</summary>
    private static string Share(MeshPort port) => port.Here.IsEmpty ? "" : $"numgen random mod {port.Active.Count} < {port.Elsewhere.Count} ";
}
