using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// The rules for the node's bridge and its host ports, as one ruleset that replaces the whole table. nft applies it in
/// one transaction, so there is no moment without rules. IPv4 and IPv6 have one table each, which differ only in
/// addresses. Pure.
/// </summary>
/// <param name="Uncaught">The traffic that is never forwarded.</param>
/// <param name="TunnelPort">The port for overlay traffic.</param>
/// <param name="Tunnel">The device over which nodes forward connections to containers.</param>
internal sealed record BridgeRuleset(string Bridge, MeshBypass Uncaught, int TunnelPort, string Tunnel)
{
    public const string Table = "cluster_nat";

    /// <summary>A port on one of these addresses is open through every device, as in released versions.</summary>
    public HashSet<IPAddress> Floating { get; init; } = [];

    public static string Removal =>
        string.Concat(IpVersion.Known.Select(ip => ip.Remove(Table))) + InternalRules.Removal + TeamFirewallRules.Removal;

    /// <param name="subnet">The bridge's subnet. The forwards' addresses must have the same IP version.</param>
    /// <param name="forwards">The host ports.</param>
    /// <param name="outside">Devices whose packets are forwarded only to containers; see
    /// <see cref="PacketForwarding"/>.</param>
    public string Render(IPNetwork subnet, IEnumerable<PortForward> forwards, IReadOnlyList<OutsideDevice> outside)
    {
        ILookup<PortProtocol, PortForward> byProtocol = forwards.OrderBy(forward => forward.Port).ToLookup(forward => forward.Protocol);
        IpVersion ip = IpVersion.Of(subnet.BaseAddress);
        StringBuilder text = new(ip.Begin(Table));
        foreach ((PortProtocol protocol, string name) in NftText.Protocols)
        {
            NftText.Elements(text, "map", MapName(protocol), $"inet_service : {ip.AddressType} . inet_service", [
                .. byProtocol[protocol].Where(static forward => forward.At is null)
                    .Select(forward => $"{forward.Port} : {forward.Address} . {forward.TargetPort}")]);
        }

        (PortProtocol Protocol, string Name)[] bound =
            [.. NftText.Protocols.Where(protocol => byProtocol[protocol.Protocol].Any(static forward => forward.At is not null))];
        foreach ((PortProtocol protocol, _) in bound)
        {
            NftText.Elements(
                text, "map", BoundMapName(protocol), $"{ip.AddressType} . inet_service : {ip.AddressType} . inet_service", [
                    .. byProtocol[protocol].Where(static forward => forward.At is not null)
                        .Select(forward => $"{forward.At} . {forward.Port} : {forward.Address} . {forward.TargetPort}")]);
        }

        NftText.Chain(text, "cl_guard", "type filter hook prerouting priority raw; policy accept;", [
            // The node forwards connections from its loopback to containers. That must not expose its loopback to them.
            $"iifname \"{Bridge}\" {ip.Name} daddr {ip.Loopback} drop",
            // Otherwise a container could pose as a node and reach overlay networks that it is not on.
            $"iifname \"{Bridge}\" udp dport {TunnelPort} drop"]);
        NftText.Chain(text, "cl_closed", "type filter hook forward priority filter; policy accept;", [
            // Containers are reachable only through published ports, although a neighbouring host could route to the
            // bridge, and containers to each other.
            $"oifname \"{Bridge}\" ct state new ct status ! dnat reject with {ip.Prohibited}",
            .. outside.Select(Confine)]);
        NftText.Chain(text, "cl_tailscale", "type nat hook postrouting priority srcnat - 2; policy accept;", [
            $"oifname {{ \"{Bridge}\", \"{Tunnel}\" }} {Firewalls.Tailscale.KeepClientAddress}"]);
        NftText.Chain(text, "cl_segments", "type filter hook forward priority mangle; policy accept;", [
            // Containers know only their own MTU. If the node's is smaller, the kernel notifies the sender, but many
            // firewalls drop that message.
            $"iifname \"{Bridge}\" tcp flags syn / syn,rst tcp option maxseg size set rt mtu",
            $"oifname \"{Bridge}\" tcp flags syn / syn,rst tcp option maxseg size set rt mtu"]);
        IEnumerable<string> published =
        [
            .. bound.Select(protocol => $"dnat {ip.Name} to {ip.Name} daddr . {protocol.Name} dport map @{BoundMapName(protocol.Protocol)}"),
            .. NftText.Protocols.Where(protocol => byProtocol[protocol.Protocol].Any(static forward => forward.At is null))
                .Select(protocol => $"dnat {ip.Name} to {protocol.Name} dport map @cl_{protocol.Name}_ports"),
        ];
        (IPAddress? At, PortProtocol Protocol, int Port)[] ports =
            [.. byProtocol.SelectMany(static own => own).Select(static forward => (forward.At, forward.Protocol, forward.Port))];
        IEnumerable<string> strays = NftText.ToPorts(ip, ports.Where(port => port.At is not null && !Floating.Contains(port.At)))
            .Select(packets => PortConditions.ArrivesElsewhere(Bridge) + packets);
        RenderPublished(text, [.. Uncaught.Rules(ip), .. published], strays);
        RuleSwapGuard.Render(text, ip, Uncaught, ports);
        NftText.Chain(text, "cl_postrouting", "type nat hook postrouting priority srcnat; policy accept;", [
            $"{ip.Name} saddr {subnet} oifname != \"{Bridge}\" masquerade",
            // Masquerade traffic from the node's loopback, and between containers through a host port. Otherwise
            // replies would not come back here.
            $"{ip.Name} saddr {{ {ip.Loopback}, {subnet} }} oifname \"{Bridge}\" ct status dnat masquerade"]);
        return text.Append("}\n").ToString();
    }

    /// <summary>Writes the chains that lead new connections to the node's addresses through these rules.</summary>
    /// <param name="strays">Matches for the incoming packets that must not meet them.</param>
    public static void RenderPublished(StringBuilder text, IEnumerable<string> rules, IEnumerable<string> strays)
    {
        NftText.Chain(text, "cl_published", "", rules);
        NftText.Chain(
            text,
            "cl_prerouting",
            "type nat hook prerouting priority dstnat; policy accept;",
            [.. NftText.SkipOwnSockets, .. strays.Select(static packets => $"{packets} return"), "fib daddr type local jump cl_published"]);
        NftText.Chain(text, "cl_output", "type nat hook output priority -100; policy accept;", ["fib daddr type local jump cl_published"]);
    }

    private string Confine(OutsideDevice device)
    {
        string others = device.IsBridge ? $", \"{device.Name}\"" : "";
        return $"iifname \"{device.Name}\" oifname != {{ \"{Bridge}\", \"{Tunnel}\"{others} }} ct state new ct status ! dnat drop";
    }

    /// <summary>Returns the name of the map for ports bound to one address of the node.</summary>
    public static string BoundMapName(PortProtocol protocol) => $"cl_{NftText.NameOf(protocol)}_bound";

    public static string MapName(PortProtocol protocol) => $"cl_{NftText.NameOf(protocol)}_ports";
}
