using System.Net;

namespace Cluster.Model.Addresses;

/// <summary>
/// Derives IPv6 addresses from IPv4 addresses. Only IPv4 addresses are allocated. On a network that also has an IPv6
/// subnet, an endpoint's IPv6 address is the subnet's prefix with the IPv4 address at its end. Each address can be
/// computed from the other, so no record stores the IPv6 one.
/// </summary>
public static class DualStack
{
    /// <summary>The longest prefix that leaves room for an IPv4 address.</summary>
    public const int LongestPrefix = 96;

    /// <summary>
    /// Unique local addresses (RFC 4193) reserved for the nodes, the same in every cluster. Half of them are used for
    /// encryption.
    /// </summary>
    public static readonly Subnet Reserved = Subnet.Parse("fd63:6c75:7374::/47");

    /// <summary>The subnet of each node's own bridge.</summary>
    public static readonly Subnet Bridge = Subnet.Parse("fd63:6c75:7375:1::/64");

    /// <summary>The ingress network.</summary>
    public static readonly Subnet Ingress = Subnet.Parse("fd63:6c75:7375:2::/64");

    /// <summary>Source addresses that a node uses on behalf of clients whose replies must return through it.</summary>
    public static readonly Subnet Nodes = Subnet.Parse("fd63:6c75:7375:3::/64");

    private const int HostBits = 64;
    private static readonly UInt128 V4Mask = uint.MaxValue, First = (UInt128)0xfd636c75 << 96;

    /// <summary>
    /// Returns the default IPv6 subnet for a network that specifies none. The results never overlap, because IPv4
    /// subnets do not.
    /// </summary>
    public static Subnet Beside(Subnet v4) => new(new(First | ((v4.First.Value & V4Mask) << HostBits)), HostBits);

    /// <summary>Returns the address in this IPv6 subnet that corresponds to an IPv4 address.</summary>
    public static NetworkAddress AddressOf(this Subnet subnet, NetworkAddress v4)
    {
        Invariant.Check(subnet is { IsNone: false, PrefixLength: <= LongestPrefix } && v4.IsV4, "an IPv4 address goes into an IPv6 subnet");
        return new(subnet.First.Value | (v4.Value & V4Mask));
    }

    public static IPAddress AddressOf(this Subnet subnet, IPAddress v4) => subnet.AddressOf(NetworkAddress.From(v4)).ToIPAddress();
}
