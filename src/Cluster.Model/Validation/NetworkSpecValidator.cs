using Cluster.Model.Addresses;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates an overlay network spec in isolation. The create command checks whether its subnet is free.
/// </summary>
public static class NetworkSpecValidator
{
    /// <summary>
    /// Smaller subnets have room for only a virtual IP and a few tasks. This is Swarm's limit (moby daemon/cluster).
    /// </summary>
    public const int LongestPrefix = 29;

    public const int ShortestPrefix = 8;

    /// <summary>The packet size that every IPv4 host must accept (RFC 791).</summary>
    public const int SmallestMtu = 576;

    /// <summary>The packet size that every IPv6 link must carry (RFC 8200).</summary>
    public const int SmallestIpv6Mtu = 1280;

    /// <summary>
    /// The largest IP packet, minus the encapsulation between nodes. Each node determines what its own network can
    /// carry.
    /// </summary>
    public const int LargestMtu = 65_485;

    /// <summary>Unique local and global unicast addresses.</summary>
    private static readonly Subnet[] UsableIpv6 = [Subnet.Parse("fc00::/7"), Subnet.Parse("2000::/3")];

    public static ClusterError? Validate(NetworkSpec spec) =>
        Name(spec.Name) ?? TextRules.Labels($"labels of network {spec.Name}", spec.Labels) ?? SubnetOf(spec.Subnet)
        ?? Ipv6SubnetOf(spec) ?? AddressPlanValidator.Validate(spec) ?? Ipv6PlanValidator.Validate(spec)
        ?? MtuOf(spec.Mtu, spec.IsDualStack ? SmallestIpv6Mtu : SmallestMtu);

    private static ClusterError? Name(string name)
    {
        if (name == NetworkRecord.IngressName)
            return ClusterError.Invalid($"network name '{name}' is not allowed: the cluster creates this network itself, for published ports");
        if (name is "host" or "none" or "bridge")
            return ClusterError.Invalid($"network name '{name}' is not allowed: it is reserved for a network mode");
        return TextRules.IsObjectName(name) ? null : ClusterError.Invalid($"network name '{name}' is not allowed: {TextRules.ObjectNameForm}");
    }

    private static ClusterError? SubnetOf(Subnet subnet)
    {
        if (subnet.IsNone) return null;
        if (!subnet.First.IsV4) return ClusterError.Invalid($"subnet {subnet} is not allowed: it must be an IPv4 subnet, such as 10.0.1.0/24");
        return subnet.PrefixLength is >= ShortestPrefix and <= LongestPrefix
            ? null
            : ClusterError.Invalid($"subnet {subnet} is not allowed: from /{ShortestPrefix} to /{LongestPrefix}, such as 10.0.1.0/24");
    }

    private static ClusterError? Ipv6SubnetOf(NetworkSpec spec)
    {
        Subnet subnet = spec.Ipv6Subnet;
        if (subnet.IsNone) return null;
        if (!spec.IsDualStack) return ClusterError.Invalid($"IPv6 subnet {subnet} is given, but IPv6 is not enabled: add --ipv6");
        return subnet.PrefixLength is >= ShortestPrefix and <= DualStack.LongestPrefix && UsableIpv6.Any(range => range.Contains(subnet.First))
            ? null
            : ClusterError.Invalid(
                $"IPv6 subnet {subnet} is not allowed: within {string.Join(" or ", UsableIpv6)}, "
                    + $"from /{ShortestPrefix} to /{DualStack.LongestPrefix}, such as fd00:1::/64");
    }

    private static ClusterError? MtuOf(int mtu, int smallest) => mtu == 0 || (mtu >= smallest && mtu <= LargestMtu)
        ? null
        : ClusterError.Invalid($"mtu {mtu} is not allowed: {smallest} to {LargestMtu} bytes");
}
