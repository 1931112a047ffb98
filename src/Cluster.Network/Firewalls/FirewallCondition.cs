using System.Globalization;
using Cluster.Model.Addresses;
using Cluster.Network.Rules;

namespace Cluster.Network.Firewalls;

/// <summary>What a condition looks at.</summary>
internal enum PacketField
{
    Unknown,
    Family,
    InDevice,
    OutDevice,
    Source,
    Protocol,
    Port,
    State,
    Mark,
}

/// <summary>One condition of a rule of another firewall. Pure.</summary>
/// <param name="Values">The alternatives, as nft writes them: <c>eth*</c>, <c>10.0.0.0/8</c>, <c>80-90</c>.</param>
internal sealed record FirewallCondition(PacketField Field, IReadOnlyList<string> Values, bool IsNegated = false)
{
    public static readonly FirewallCondition Unknown = new(PacketField.Unknown, []);

    /// <summary>Returns null if that cannot be told.</summary>
    public bool? Matches(Probe probe)
    {
        if (Field == PacketField.Unknown)
            return null;

        bool? matches = false;
        foreach (string value in Values)
            matches |= Matches(probe, value);
        return matches ^ IsNegated;
    }

    private bool? Matches(Probe probe, string value) =>
        Field switch
        {
            PacketField.Family => value == probe.Ip.Name,
            PacketField.InDevice => IsDevice(probe.InDevice, value),
            PacketField.OutDevice => IsDevice(probe.OutDevice, value),
            PacketField.Source => IsAddress(probe.Source, value),
            PacketField.Protocol => NftText.ParseProtocol(value) == probe.Protocol,
            PacketField.Port => IsPort(probe.Port, value),
            PacketField.State => HasState(probe, value),
            // Marks belong to the programs that set them, such as VPNs and Kubernetes.
            PacketField.Mark => value.Split('/')[0] is "0" or "0x0",
            _ => null,
        };

    private static bool? IsDevice(string? device, string pattern)
    {
        if (device is null)
            return null;
        return pattern.EndsWith('*') ? device.StartsWith(pattern[..^1], StringComparison.Ordinal) : device == pattern;
    }

    private static bool? IsAddress(IPAddress? address, string value)
    {
        if (address is null)
            return null;
        if (IPNetwork.TryParse(value, out IPNetwork subnet))
            return subnet.Contains(address);

        string[] ends = value.Split('-');
        if (!IPAddress.TryParse(ends[0], out IPAddress? first) || !IPAddress.TryParse(ends[^1], out IPAddress? last))
            return null;
        NetworkAddress own = NetworkAddress.From(address);
        return own.CompareTo(NetworkAddress.From(first)) >= 0 && own.CompareTo(NetworkAddress.From(last)) <= 0;
    }

    private static bool? IsPort(int? port, string value)
    {
        string[] ends = value.Split('-');
        if (port is null || !TryNumber(ends[0], out int first) || !TryNumber(ends[^1], out int last))
            return null;
        return first <= port && port <= last;
    }

    private static bool TryNumber(string text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    private static bool? HasState(Probe probe, string state) =>
        state switch
        {
            "new" => !probe.IsUntracked,
            "untracked" => probe.IsUntracked,
            "dnat" => probe.IsTranslated,
            "established" or "related" or "invalid" or "snat" => false,
            _ => null,
        };
}
