using Cluster.Model.Addresses;

namespace Cluster.Model.Parsing;

/// <summary>
/// Parses the subnets that a user gives a network: at most one IPv4 and one IPv6 subnet, in any order.
/// </summary>
public static class SubnetSyntax
{
    /// <summary>Returns the spec with this subnet added.</summary>
    public static Result<NetworkSpec> Add(NetworkSpec spec, string text)
    {
        Result<Subnet> parsed = AddressSyntax.Range(text);
        if (parsed.Error is { } error) return error;
        Subnet subnet = parsed.Value;
        if (subnet.IsNone) return spec;
        Subnet present = subnet.First.IsV4 ? spec.Subnet : spec.Ipv6Subnet;
        if (!present.IsNone)
            return ClusterError.Invalid($"subnet '{text}' conflicts with {present}: a network has at most one IPv4 and one IPv6 subnet");
        return subnet.First.IsV4 ? spec with { Subnet = subnet } : spec with { Ipv6Subnet = subnet };
    }
}
