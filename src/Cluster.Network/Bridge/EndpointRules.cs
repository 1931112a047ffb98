using System.Text;
using Cluster.Model.Addresses;
using Cluster.Network.Forwarding;
using Cluster.Network.Rules;

namespace Cluster.Network.Bridge;

/// <summary>
/// What a bridge takes from a task's cable: packets and questions for neighbours from the task's own addresses, so that it cannot pass for another
/// task or for the gateway. All cables of a namespace share a table: the library of <c>nft</c> looks at all tables before each change, and with one
/// for each of 200 cables that took 0.4 s. Pure.
/// </summary>
internal static class CableRules
{
    public const string TableRemoval = $"table netdev {Table}\ndelete table netdev {Table}\n";

    private const string Table = "cluster_cables", Answers = "_answers", Ports = "_ports";
    private const string Broadcast = "ff:ff:ff:ff:ff:ff";

    /// <param name="device">The bridge's end, and the address of the other one.</param>
    /// <param name="gateway">The only one on the bridge that the task may speak to; null: it may speak to all.</param>
    /// <param name="ipv6">The IPv6 subnet; none: nothing of IPv6 is taken.</param>
    /// <param name="isInternal">The task only answers by this cable; see <see cref="InternalRules"/>.</param>
    public static string Render(TaskDevice device, IPAddress? gateway, Model.Addresses.Subnet ipv6, bool isInternal = false)
    {
        string name = TaskDevice.NameOf(device.TaskId), answers = name + Answers, own = Subnet.HardwareAddressText(device.Address);
        string packetsTo = gateway is null ? "" : $" ether daddr {Subnet.HardwareAddressText(gateway)}";
        string questionsTo = gateway is null ? "" : $" ether daddr {{ {Subnet.HardwareAddressText(gateway)}, {Broadcast} }}";
        StringBuilder text = new(Removal(name)); // some kernels keep a chain whose device has gone, and refuse it the next one of that name
        NftText.Line(text, $"table netdev {Table} {{");
        NftText.Elements(text, "set", name + Ports, DeadServerRules.SetOfPorts, []);
        NftText.Chain(text, answers, "", DeadServerRules.Rules(name + Ports));
        NftText.Chain(text, name, $"type filter hook ingress device \"{name}\" priority 0; policy accept;", [
            .. isInternal ? (string[])[InternalRules.SetMark] : [],
            DeadServerRules.Jump(answers),
            $"ether saddr {own}{packetsTo} ip saddr {device.Address} accept",
            $"ether saddr {own}{questionsTo} arp saddr ether {own} arp saddr ip {device.Address} accept",
            .. ipv6.IsNone ? (string[])[] : Ipv6Rules(device.Address, gateway, ipv6),
            "drop"]);
        return text.Append("}\n").ToString();
    }

    /// <summary>Nothing there is success: what is missing is made, and goes with the rest.</summary>
    /// <param name="name">The device's.</param>
    public static string Removal(string name)
    {
        string answers = name + Answers, ports = name + Ports;
        StringBuilder text = new();
        NftText.Line(text, $"table netdev {Table} {{");
        NftText.Elements(text, "set", ports, DeadServerRules.SetOfPorts, []);
        foreach (string chain in (string[])[answers, name]) NftText.Chain(text, chain, "", []);
        NftText.Line(text, "}");
        foreach (string chain in (string[])[name, answers])
            NftText.Line(text, $"flush chain netdev {Table} {chain}\ndelete chain netdev {Table} {chain}");
        NftText.Line(text, $"delete set netdev {Table} {ports}");
        return text.ToString();
    }

    /// <summary>What is to be there for a cable, as <see cref="Nftables.Chains"/> calls it.</summary>
    /// <param name="name">The device's.</param>
    public static string ChainOf(string name) => $"netdev {Table} {name}";

    /// <summary>The devices for whose cables there are rules, also where the kernel has removed a part of them with the device.</summary>
    /// <param name="chains">As <see cref="Nftables.Chains"/> calls them.</param>
    public static IEnumerable<string> Cables(IEnumerable<string> chains) =>
        chains.Where(static chain => chain.StartsWith(ChainOf(""), StringComparison.Ordinal))
            .Select(static chain => chain[ChainOf("").Length..].Replace(Answers, "", StringComparison.Ordinal)).Distinct(StringComparer.Ordinal);

    /// <summary>Neighbours are asked for with ICMPv6 (RFC 4861). The kernel also asks from its link-local address, good for nothing else.</summary>
    private static string[] Ipv6Rules(IPAddress address, IPAddress? gateway, Model.Addresses.Subnet ipv6)
    {
        IPAddress own = ipv6.AddressOf(address), local = Subnet.LinkLocal(address);
        string from = $"ether saddr {Subnet.HardwareAddressText(address)}";
        string packetsTo = gateway is null ? "" : $" ether daddr {Subnet.HardwareAddressText(gateway)}";
        string questionsTo = gateway is null ? "" : $" ether daddr {{ {Subnet.HardwareAddressText(gateway)}, {Subnet.Text(AskedFor(gateway))} }}";
        return [
            "icmpv6 type { nd-router-advert, nd-redirect } drop",
            // The address that is answered for stands behind the first eight bytes.
            $"icmpv6 type nd-neighbor-advert @th,64,128 != {{ {Number(own)}, {Number(local)} }} drop",
            $"{from}{packetsTo} ip6 saddr {own} accept",
            $"{from}{questionsTo} ip6 saddr {{ {own}, {local} }} icmpv6 type {{ nd-neighbor-solicit, nd-neighbor-advert }} accept"];
    }

    private static string Number(IPAddress address) => "0x" + Convert.ToHexStringLower(address.GetAddressBytes());

    /// <summary>Where a question for an address that ends like this one goes: its solicited-node address, on Ethernet (RFC 2464, 7).</summary>
    private static byte[] AskedFor(IPAddress address) => [0x33, 0x33, 0xff, .. address.GetAddressBytes()[1..]];
}
