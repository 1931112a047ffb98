using Cluster.Model.Addresses;

namespace Cluster.Compose.Sections;

/// <summary>Reads a network's <c>ipam</c>: its addresses and how they are allocated.</summary>
internal static class IpamSection
{
    private const string Follows = "IPv6 addresses are derived from the IPv4 addresses";

    private static readonly Dictionary<string, string> IdleForIpv6 = new(StringComparer.Ordinal)
    {
        ["gateway"] = Follows, ["ip_range"] = Follows, ["aux_addresses"] = Follows,
    };

    /// <returns>The spec with the IPAM settings applied.</returns>
    public static NetworkSpec Read(Field ipam, NetworkSpec spec)
    {
        FieldMap map = ipam.Map();
        map["driver"].Choice(("default", true));
        foreach (Field config in map["config"].Items()) spec = Read(config.Map(), spec);
        map.Done(idle: new Dictionary<string, string>(StringComparer.Ordinal) { ["options"] = "the cluster assigns addresses itself" });
        return spec;
    }

    private static NetworkSpec Read(FieldMap config, NetworkSpec spec)
    {
        Field subnet = config["subnet"];
        Result<NetworkSpec> added = SubnetSyntax.Add(spec, subnet.Text() ?? "");
        if (added.Error is { } wrong)
        {
            bool isSecond = AddressSyntax.Range(subnet.Text() ?? "").IsOk;
            subnet.Error(
                wrong.Message + (isSecond ? "; config: !override replaces the subnets of an earlier file" : ""));
        }
        else if (added.Value.Ipv6Subnet == spec.Ipv6Subnet) spec = ReadAddresses(config, added.Value);
        else spec = added.Value;
        config.Done(idle: IdleForIpv6);
        return spec;
    }

    private static NetworkSpec ReadAddresses(FieldMap config, NetworkSpec spec) => spec with
    {
        Gateway = config["gateway"].Parse(AddressSyntax.Address) ?? default,
        IpRange = config["ip_range"].Parse(AddressSyntax.Range) ?? default,
        AuxiliaryAddresses = config["aux_addresses"].Named().OrderBy(entry => entry.Name, StringComparer.Ordinal)
            .Select(entry => new AuxiliaryAddress(entry.Name, entry.Value.Parse(AddressSyntax.Address) ?? default))
            .Where(auxiliary => !auxiliary.Address.IsNone).ToValueList(),
    };
}
