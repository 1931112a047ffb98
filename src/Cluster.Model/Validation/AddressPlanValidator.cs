using Cluster.Model.Addresses;

namespace Cluster.Model.Validation;

/// <summary>Validates that the individual addresses in a network spec fit its subnet.</summary>
internal static class AddressPlanValidator
{
    public static ClusterError? Validate(NetworkSpec spec)
    {
        if (spec.AuxiliaryAddresses.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{spec.AuxiliaryAddresses.Count} auxiliary addresses are too many (at most {SpecLimits.MaxItems})");
        if (!spec.Gateway.IsNone && Misplaced($"gateway {spec.Gateway}", spec.Subnet, spec.Gateway) is { } gateway) return gateway;
        if (CheckNames(spec) is { } name) return name;
        if (spec.IpRange.IsNone) return null;
        if (spec.Subnet.IsNone) return WithoutSubnet($"ip range {spec.IpRange}");
        if (!spec.Subnet.Contains(spec.IpRange.First) || !spec.Subnet.Contains(spec.IpRange.Last))
            return ClusterError.Invalid($"ip range {spec.IpRange} is not within the subnet {spec.Subnet}");
        return new AddressPlan(spec.Subnet, spec).IsEmpty
            ? ClusterError.Invalid($"ip range {spec.IpRange} has no address for a task or service: give a larger one")
            : null;
    }

    private static ClusterError? CheckNames(NetworkSpec spec)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach ((string name, NetworkAddress address) in spec.AuxiliaryAddresses)
        {
            if (!TextRules.IsObjectName(name)) return ClusterError.Invalid($"auxiliary address '{name}' is not a name: {TextRules.ObjectNameForm}");
            if (!names.Add(name)) return ClusterError.Invalid($"auxiliary address '{name}' is given twice");
            if (Misplaced($"auxiliary address {name}={address}", spec.Subnet, address) is { } misplaced) return misplaced;
        }

        return null;
    }

    private static ClusterError? Misplaced(string what, Subnet subnet, NetworkAddress address)
    {
        if (!address.IsV4)
            return ClusterError.Invalid(
                $"{what} is not allowed: only an IPv4 address can be reserved; the matching IPv6 address is reserved with it");
        if (subnet.IsNone) return WithoutSubnet(what);
        if (!subnet.Contains(address)) return ClusterError.Invalid($"{what} is not within the subnet {subnet}");
        return address == subnet.First || address == subnet.Last
            ? ClusterError.Invalid($"{what} is not allowed: the first and the last address of a subnet are reserved")
            : null;
    }

    private static ClusterError WithoutSubnet(string what) => ClusterError.Invalid($"{what} needs a subnet: give the one that it belongs to");
}
