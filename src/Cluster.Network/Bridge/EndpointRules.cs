using System.Text;
using Cluster.Model.Addresses;
using Cluster.Network.Forwarding;
using Cluster.Network.Rules;

namespace Cluster.Network.Bridge;

/// <summary>
/// Anti-spoofing rules for a task's veth pair. The bridge accepts packets and neighbour requests only from the task's
/// own addresses, so the task cannot impersonate another task or the gateway. All veth pairs of a namespace share one
/// table, because the <c>nft</c> library scans all tables before each change, which took 0.4 s with 200 separate
/// tables. Pure.
/// </summary>
internal static class EndpointRules
{
    public const string TableRemoval = $"table netdev {Table}\ndelete table netdev {Table}\n";

    private const string Table = "cluster_cables", Answers = "_answers", Ports = "_ports";
    private const string Broadcast = "ff:ff:ff:ff:ff:ff";

    /// <param name="device">The bridge's end of the pair, and the address of the task's end.</param>
    /// <param name="gateway">The only address on the bridge that the task may talk to. Null allows all.</param>
    /// <param name="ipv6">The IPv6 subnet. None drops all IPv6 traffic.</param>
    /// <param name="isInternal">Whether the task may only reply over this veth pair; see
    /// <see cref="InternalRules"/>.</param>
    /// <param name="isFirewalled">See <see cref="TeamFirewallRules"/>.</param>
    public static string Render(
        TaskDevice device, IPAddress? gateway, Model.Addresses.Subnet ipv6, bool isInternal = false, bool isFirewalled = false)
    {
        string name = TaskDevice.NameOf(device.TaskId), answers = name + Answers, own = Ipv4Subnet.HardwareAddressText(device.Address);
        string packetsTo = gateway is null ? "" : $" ether daddr {Ipv4Subnet.HardwareAddressText(gateway)}";
        string questionsTo = gateway is null ? "" : $" ether daddr {{ {Ipv4Subnet.HardwareAddressText(gateway)}, {Broadcast} }}";
        StringBuilder text = new(Removal(name)); // some kernels keep a chain whose device has gone, and refuse it the next one of that name
        NftText.Line(text, $"table netdev {Table} {{");
        NftText.Elements(text, "set", name + Ports, DeadBackendRules.SetOfPorts, []);
        NftText.Chain(text, answers, "", DeadBackendRules.Rules(name + Ports));
        NftText.Chain(text, name, $"type filter hook ingress device \"{name}\" priority 0; policy accept;", [
            .. isInternal ? (string[])[InternalRules.SetMark] : isFirewalled ? [TeamFirewallRules.SetMark] : [],
            DeadBackendRules.Jump(answers),
            $"ether saddr {own}{packetsTo} ip saddr {device.Address} accept",
            $"ether saddr {own}{questionsTo} arp saddr ether {own} arp saddr ip {device.Address} accept",
            .. ipv6.IsNone ? (string[])[] : Ipv6Rules(device.Address, gateway, ipv6),
            "drop"]);
        return text.Append("}\n").ToString();
    }

    /// <summary>
    /// Returns the commands that remove the rules. They are idempotent: missing objects are first created, then deleted
    /// with the rest.
    /// </summary>
    /// <param name="name">The device's name.</param>
    public static string Removal(string name)
    {
        string answers = name + Answers, ports = name + Ports;
        StringBuilder text = new();
        NftText.Line(text, $"table netdev {Table} {{");
        NftText.Elements(text, "set", ports, DeadBackendRules.SetOfPorts, []);
        foreach (string chain in (string[])[answers, name]) NftText.Chain(text, chain, "", []);
        NftText.Line(text, "}");
        foreach (string chain in (string[])[name, answers])
            NftText.Line(text, $"flush chain netdev {Table} {chain}\ndelete chain netdev {Table} {chain}");
        NftText.Line(text, $"delete set netdev {Table} {ports}");
        return text.ToString();
    }

    /// <summary>Returns the chain that must exist for a veth pair, named as in <see cref="Nftables.Chains"/>.</summary>
    /// <param name="name">The device's name.</param>
    public static string ChainOf(string name) => $"netdev {Table} {name}";

    /// <summary>
    /// Returns the devices that have rules, even if the kernel has removed some of those rules along with the device.
    /// </summary>
    /// <param name="chains">The chains, named as in <see cref="Nftables.Chains"/>.</param>
    public static IEnumerable<string> Endpoints(IEnumerable<string> chains) =>
        chains.Where(static chain => chain.StartsWith(ChainOf(""), StringComparison.Ordinal))
            .Select(static chain => chain[ChainOf("").Length..].Replace(Answers, "", StringComparison.Ordinal))
            .Where(TaskDevice.IsName).Distinct(StringComparer.Ordinal);

    /// <summary>
    /// Neighbour discovery uses ICMPv6 (RFC 4861). The kernel also sends it from the link-local address, which is
    /// allowed for nothing else.
    /// </summary>
    private static string[] Ipv6Rules(IPAddress address, IPAddress? gateway, Model.Addresses.Subnet ipv6)
    {
        IPAddress own = ipv6.AddressOf(address), local = Ipv4Subnet.LinkLocal(address);
        string from = $"ether saddr {Ipv4Subnet.HardwareAddressText(address)}";
        string packetsTo = gateway is null ? "" : $" ether daddr {Ipv4Subnet.HardwareAddressText(gateway)}";
        string questionsTo = gateway is null
            ? "" : $" ether daddr {{ {Ipv4Subnet.HardwareAddressText(gateway)}, {Ipv4Subnet.Text(AskedFor(gateway))} }}";
        return [
            "icmpv6 type { nd-router-advert, nd-redirect } drop",
            // The advertised address follows the first eight bytes.
            $"icmpv6 type nd-neighbor-advert @th,64,128 != {{ {Number(own)}, {Number(local)} }} drop",
            $"{from}{packetsTo} ip6 saddr {own} accept",
            $"{from}{questionsTo} ip6 saddr {{ {own}, {local} }} icmpv6 type {{ nd-neighbor-solicit, nd-neighbor-advert }} accept"];
    }

    private static string Number(IPAddress address) => "0x" + Convert.ToHexStringLower(address.GetAddressBytes());

    /// <summary>
    /// Returns the Ethernet solicited-node multicast address for an address that ends like this one (RFC 2464, 7).
    /// </summary>
    private static byte[] AskedFor(IPAddress address) => [0x33, 0x33, 0xff, .. address.GetAddressBytes()[1..]];
}
