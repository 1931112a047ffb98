using System.Text;
using Cluster.Model.Addresses;
using Cluster.Network.Forwarding;
using Cluster.Network.Overlay;
using Cluster.Network.Rules;

namespace Cluster.Network.Mesh;

/// <summary>
/// The routing mesh's rules on one node, as one ruleset that is applied in one transaction (see the README for a
/// connection's path). The entry node translates only the destination, so that the task sees the client's own address.
/// Pure.
/// </summary>
/// <param name="Bridge">The node's bridge, to which its tasks are attached.</param>
/// <param name="Subnet">The bridge's subnet.</param>
/// <param name="Node">The tag under which the other nodes know this one.</param>
/// <param name="Uncaught">The traffic that bypasses the mesh.</param>
/// <param name="Balancer">Handles external connections.</param>
internal sealed record MeshRuleset(string Bridge, IPNetwork Subnet, IPAddress Node, MeshBypass Uncaught, ILoadBalancer Balancer)
{
    public const string Table = "cluster_mesh", Tunnel = NodeDevices.Mesh;

    private const int TcpHeaderBytes = 20;

    /// <summary>
    /// Marks packets that return through the tunnel: "mesh" in ASCII. The whole mark is compared, so that bits set by
    /// other rules are not mistaken for it.
    /// </summary>
    public const uint ReplyMark = 0x6d657368;

    /// <summary>Marks IPv6 packets that arrive through the tunnel for a task: "tunl" in ASCII.</summary>
    public const uint ArrivalMark = 0x74756e6c;

    /// <summary>
    /// Flips the first bit of an address. That turns a node's own address, which the kernel would treat as local, into
    /// an unused one.
    /// </summary>
    private const string Disguise = "8000::";

    /// <summary>The global and the unique local addresses, with <see cref="Disguise"/>.</summary>
    private const string Disguised = "{ 7c00::/7, a000::/3 }";

    public static string Removal =>
        string.Concat(IpVersion.Known.Select(ip => ip.Remove(Table))) + $"table netdev {Table}\ndelete table netdev {Table}\n";

    /// <summary>Where private ports can be open.</summary>
    public ValueList<NodeInterface> Interfaces { get; init; } = [];

    /// <summary>The largest TCP packet in the tunnel, if the link carries less in one piece than the tunnel's MTU.</summary>
    public int? TcpMtu { get; init; }

    private string LargestSegment => TcpMtu is { } mtu ? $"{mtu - Ip.HeaderBytes - TcpHeaderBytes}" : "rt mtu";

    private PortConditions Conditions => new(Interfaces, Bridge);

    private IpVersion Ip => IpVersion.Of(Node);

    /// <summary>Returns the rule for a public port. For a private one it has the port's restrictions as conditions.</summary>
    public IEnumerable<string> RulesOf(MeshPort port, string rule) => Conditions.Apply(Ip, port.Restrictions, rule);

    /// <param name="ipv6">The mesh for IPv6, which is balanced with nftables. Null if there is none.</param>
    public string Render(RoutingMesh state, RoutingMesh? ipv6)
    {
        StringBuilder text = new();
        RenderTunnel(text, state, ipv6);
        RenderTable(text, state);
        if (ipv6 is not null)
        {
            MeshRuleset same = this with
            {
                Subnet = Network.Ipv4Subnet.Of(DualStack.Bridge),
                Node = DualStack.Nodes.AddressOf(Node),
                Balancer = new NftablesBalancer(),
            };
            same.RenderTable(text, ipv6);
        }

        return text.ToString();
    }

    private void RenderTable(StringBuilder text, RoutingMesh state)
    {
        text.Append(Ip.Begin(Table));
        NftText.Elements(text, "map", "cl_nodes", "ether_addr : mark", [.. state.Nodes.Select(
            node => $"{MeshTunnel.HardwareAddressText(node)} : {MeshTunnel.MarkOf(node)}")]);
        NftText.Elements(text, "map", "cl_open_ports", $"{Ip.AddressType} . inet_proto . inet_service : {Ip.AddressType}", [
            .. state.OpenPorts.Select(port => $"{port.Ingress} . {NftText.NameOf(port.Protocol)} . {port.Port} : {port.Bridge}")]);
        if (Ip == IpVersion.V4)
        {
            NftText.Elements(text, "set", "cl_returning", "ipv4_addr . ipv4_addr", [
                .. state.Returning.Select(pair => $"{pair.Node} . {pair.Task}")]);
        }

        RenderPorts(text, state.Ports, "ports");
        if (state.LoopbackPorts.Count > 0) RenderLoopback(text, state.LoopbackPorts);
        RenderArrivals(text, state.Network.Subnet.ToString());
        Balancer.Render(text, this, state.Ports);
        RuleSwapGuard.Render(text, Ip, Uncaught, state.Ports.Where(port => port.Active.Count > 0)
            .SelectMany(port => Conditions.AddressesOf(Ip, port.Restrictions), (port, address) => (address, port.Protocol, port.Port)));
        RenderPrivateFlows(text, state);
        RenderSources(text, state);
        text.Append("}\n");
    }

    /// <summary>
    /// A tunnel packet's destination MAC address selects the target node, whose tag it contains.
    /// </summary>
    private static void RenderTunnel(StringBuilder text, RoutingMesh state, RoutingMesh? ipv6)
    {
        NftText.Line(text, $"table netdev {Table}\ndelete table netdev {Table}\ntable netdev {Table} {{");
        NftText.Elements(text, "map", "cl_nodes", "mark : ether_addr", [.. state.Nodes.Select(
            node => $"{MeshTunnel.MarkOf(node)} : {MeshTunnel.HardwareAddressText(node)}")]);
        NftText.Elements(text, "map", "cl_remote_tasks", "ipv4_addr : ether_addr", [.. state.RemoteTasks.Select(WayTo)]);
        if (ipv6 is not null) NftText.Elements(text, "map", "cl_remote_ipv6_tasks", "ipv6_addr : ether_addr", [.. ipv6.RemoteTasks.Select(WayTo)]);
        NftText.Chain(text, "cl_leave", $"type filter hook egress device \"{Tunnel}\" priority 0; policy accept;", [
            // Clear the mark, because the outer packet would inherit it and it would have a meaning there.
            "ether daddr set ip daddr map @cl_remote_tasks meta mark set 0 accept",
            .. ipv6 is null
                ? (string[])[]
                : [
                    "ether daddr set ip6 daddr map @cl_remote_ipv6_tasks meta mark set 0 accept",
                    $"ip6 daddr {Disguised} ip6 daddr set ip6 daddr ^ {Disguise}"],
            "ether daddr set meta mark map @cl_nodes meta mark set 0"]);
        NftText.Line(text, "}");

        static string WayTo(RemoteTask task) => $"{task.Address} : {MeshTunnel.HardwareAddressText(task.Node)}";
    }

    /// <summary>Only the output hook leads to these ports: other machines and containers never pass it.</summary>
    private void RenderLoopback(StringBuilder text, IReadOnlyList<MeshPort> ports)
    {
        RenderPorts(text, ports, "loopback");
        NftText.Chain(text, "cl_loopback", "type nat hook output priority -98; policy accept;", [
            $"{Ip.Name} daddr != {Ip.Loopback} return",
            .. Uncaught.Rules(Ip),
            .. NftText.Protocols.Select(protocol => $"{protocol.Name} dport vmap @cl_{protocol.Name}_loopback")]);
    }

    private void RenderPorts(StringBuilder text, IReadOnlyList<MeshPort> ports, string map)
    {
        foreach ((PortProtocol protocol, string name) in NftText.Protocols)
        {
            List<MeshPort> own = [.. ports.Where(port => port.Protocol == protocol && port.Active.Count > 0)];
            foreach (MeshPort port in own) NftText.Chain(text, ChainOf(name, port), "", RulesOf(port, port.Translation(name)));
            NftText.Elements(
                text, "map", $"cl_{name}_{map}", "inet_service : verdict",
                [.. own.Select(port => $"{port.Port} : goto {ChainOf(name, port)}")]);
        }
    }

    /// <summary>Returns the chain that sends a connection to one of the port's tasks.</summary>
    public static string ChainOf(string protocol, MeshPort port) => $"cl_{protocol}_{port.Port}{(port.Restrictions.IsEmpty ? "" : "_private")}";

    /// <summary>
    /// Ends the flows that were translated before a port was narrowed or removed. To delete them would not do: the task's
    /// next packet would open an outgoing flow to the same client.
    /// </summary>
    private void RenderPrivateFlows(StringBuilder text, RoutingMesh state)
    {
        List<string> rules = [];
        foreach ((PortGuard guard, ValueList<IPAddress> here, ValueList<IPAddress> elsewhere) in state.Guards)
        {
            string tasks = string.Join(", ", here.Concat(elsewhere));
            if (tasks.Length == 0) continue;
            string name = NftText.NameOf(guard.Protocol), chain = $"cl_flows_{rules.Count}";
            NftText.Chain(text, chain, "", [
                .. Conditions.OfFlows(Ip, guard.Restrictions, guard.HasLoopback).Select(match => match + "accept"),
                guard.Protocol == PortProtocol.Tcp ? "reject with tcp reset" : "reject"]);

            // nft cannot list a set of these ports, so consecutive ones become a range.
            rules.AddRange(guard.Ports.Index().GroupBy(port => port.Item - port.Index, port => port.Item)
                .Select(range => range.Count() == 1 ? $"{range.First()}" : $"{range.First()}-{range.Last()}")
                .Select(ports => $"meta l4proto {name} ct original proto-dst {ports} ct reply {Ip.Name} saddr {{ {tasks} }} goto {chain}"));
        }

        if (rules.Count == 0) return;

        // The resets that these rules send belong to the same flows.
        NftText.Chain(text, "cl_private", "", ["tcp flags & rst == rst accept", .. rules]);

        // Flows from the tunnel were checked by the node at which they entered.
        string entered = $"ct status dnat ct original {Ip.Name} daddr != {state.Network.Subnet} jump cl_private";
        foreach (string hook in (string[])["forward", "output"])
            NftText.Chain(text, $"cl_private_{hook}", $"type filter hook {hook} priority filter; policy accept;", [entered]);
    }

    private void RenderArrivals(StringBuilder text, string ingress)
    {
        NftText.Chain(text, "cl_published", "", [
            .. Uncaught.Rules(Ip),
            .. NftText.Protocols.Select(protocol => $"{protocol.Name} dport vmap @cl_{protocol.Name}_ports")]);
        NftText.Chain(text, "cl_zones", "type filter hook prerouting priority raw; policy accept;", [
            // The device accepts packets with local addresses, because replies for the node's loopback return through
            // it. No other node may use those addresses.
            $"iifname \"{Tunnel}\" {Ip.Name} saddr {Ip.Loopback} drop",
            $"iifname \"{Tunnel}\" {Ip.Name} daddr {Ip.Loopback} drop",
            // A client may use the same source port towards several nodes, so each forwarding node gets its own
            // conntrack zone.
            $"iifname \"{Tunnel}\" {Ip.Name} daddr {ingress} ct original zone set @ll,80,16",
            // For this node's connection to its own task through another node, the reply must not be delivered locally.
            // An IPv6 source changes here, because firewalld would drop the packet (for IPv4 see cl_arrive).
            .. Ip == IpVersion.V4
                ? (string[])[]
                : [$"iifname \"{Tunnel}\" ip6 daddr {ingress} fib saddr type local ip6 saddr set ip6 saddr ^ {Disguise}"]]);
        NftText.Chain(text, "cl_tunnel", "type nat hook prerouting priority dstnat; policy accept;", [
            $"iifname \"{Tunnel}\" {Ip.Name} daddr {ingress} ct mark set ether saddr map @cl_nodes",
            $"iifname \"{Tunnel}\" dnat to {Ip.Name} daddr . meta l4proto . th dport map @cl_open_ports"]);
        string isReply = $"iifname \"{Bridge}\" ct direction reply ct original {Ip.Name} daddr {ingress}";
        NftText.Chain(text, "cl_arrive", "type filter hook prerouting priority dstnat + 10; policy accept;", [
            $"{isReply} meta mark set 0x{ReplyMark:x}",
            // No routing rule comes before the local table, so a reply to this node has another destination while it is routed.
            .. Ip == IpVersion.V4 ? (string[])[$"{isReply} fib daddr type local ip daddr set {MeshTunnel.Gateway}"] : [],
            // The tunnel carries replies, and connections to open ports. Nothing else from it may reach this node or
            // its tasks.
            $"iifname != \"{Tunnel}\" accept",
            "ct direction reply accept",
            // The sender has just joined, so replies would not reach it. The packet will be retransmitted when the node
            // is known.
            "ct mark 0 drop",
            // The way back to the client is the tunnel. With the mark, a reverse path filter finds that way too.
            $"meta mark set 0x{(Ip == IpVersion.V6 ? ArrivalMark : ReplyMark):x}",
            "ct status dnat accept",
            "drop"]);
        NftText.Chain(text, "cl_closed", "type filter hook forward priority filter; policy accept;", [
            // Only published ports lead into the tunnel, although a neighbouring host could route through this node to
            // other nodes' tasks.
            $"oifname \"{Tunnel}\" ct direction original ct status ! dnat reject with {Ip.Prohibited}"]);
        NftText.Chain(text, "cl_output", "type nat hook output priority -99; policy accept;", ["fib daddr type local jump cl_published"]);
    }

    private void RenderSources(StringBuilder text, RoutingMesh state)
    {
        NftText.Chain(text, "cl_departures", "type filter hook postrouting priority mangle; policy accept;", [
            // The tunnel's MTU is smaller than the client and the task assume.
            $"oifname \"{Tunnel}\" tcp flags syn / syn,rst tcp option maxseg size set {LargestSegment}",
            $"oifname \"{Tunnel}\" ct direction reply meta mark set ct mark",
            .. Ip == IpVersion.V4 ? (string[])[$"oifname \"{Tunnel}\" ip daddr {MeshTunnel.Gateway} ip daddr set ct original ip saddr"] : []]);
        NftText.Chain(text, "cl_postrouting", "type nat hook postrouting priority srcnat - 1; policy accept;", [
            $"oifname \"{Tunnel}\" {Ip.Name} saddr {{ {Ip.Loopback}, {Subnet} }} snat to {Node}",
            // The proxy's connections start from the device's address, which every node has.
            .. Ip == IpVersion.V4 ? (string[])[$"oifname \"{Tunnel}\" ip saddr {MeshTunnel.Own} snat to {Node}"] : [],
            // A node of a released version that reaches its own task through this one would deliver the reply locally.
            .. Ip == IpVersion.V4 ? (string[])[$"oifname \"{Tunnel}\" ip saddr . ip daddr @cl_returning snat to {Node}"] : [],
            // A task sees its own node's real address. For IPv4 only the port changes: the kernel then also restores the
            // address in an ICMP error that quotes a reply.
            Ip == IpVersion.V4
                ? $"iifname \"{Tunnel}\" fib saddr type local snat to ip saddr random"
                : $"iifname \"{Tunnel}\" ip6 saddr {Disguised} snat to ip6 saddr ^ {Disguise}"]);
    }
}
