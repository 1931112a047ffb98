using Cluster.Model.Addresses;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates a network's IPv6 gateway and range. IPv6 addresses are derived from IPv4 ones (<see cref="DualStack"/>), so
/// both must be true of every address that can be derived.
/// </summary>
internal static class Ipv6PlanValidator
{
    /// <summary>1.0.0.0 as a number. No network has a lower address.</summary>
    private const uint LowestIpv4 = 1 << 24;

    public static ClusterError? Validate(NetworkSpec spec)
    {
        if (spec.Ipv6Gateway.IsNone && spec.Ipv6Range.IsNone)
        {
            return null;
        }

        if (spec.Ipv6Subnet.IsNone)
        {
            return ClusterError.Invalid("an IPv6 gateway or range needs a subnet: give the one that it belongs to");
        }

        Subnet derived = new(spec.Ipv6Subnet.First, DualStack.LongestPrefix);
        return CheckGateway(spec, derived) ?? CheckRange(spec, derived);
    }

    private static ClusterError? CheckGateway(NetworkSpec spec, Subnet derived)
    {
        NetworkAddress gateway = spec.Ipv6Gateway;
        if (gateway.IsNone)
        {
            return null;
        }

        if (!spec.Ipv6Subnet.Contains(gateway))
        {
            return ClusterError.Invalid($"gateway {gateway} is not within the subnet {spec.Ipv6Subnet}");
        }

        if (!derived.Contains(gateway) || gateway.Value - derived.First.Value < LowestIpv4)
        {
            return null;
        }

        // Inspect shows this one, so a copy of a network has it.
        NetworkAddress ipv4 = spec.Gateway.IsNone ? spec.Subnet.At(1) : spec.Gateway;
        bool matchesIpv4 = !spec.Subnet.IsNone && gateway == spec.Ipv6Subnet.AddressOf(ipv4);
        return matchesIpv4
            ? null
            : ClusterError.Invalid(
                $"gateway {gateway} is not allowed: a container could get this address; choose one such as {derived.At(1)}"
            );
    }

    private static ClusterError? CheckRange(NetworkSpec spec, Subnet derived)
    {
        Subnet range = spec.Ipv6Range;
        bool fits =
            range.First == derived.First
            && range.PrefixLength >= spec.Ipv6Subnet.PrefixLength
            && range.PrefixLength <= derived.PrefixLength;
        return range.IsNone || fits
            ? null
            : ClusterError.Invalid(
                $"ip range {range} is not allowed: it must be within {spec.Ipv6Subnet} and contain {derived}, where containers get their addresses"
            );
    }
}
