using System.Net;
using Cluster.Model.Routes;

namespace Cluster.Model.Addresses;

/// <summary>Checks the entries of allow and deny lists.</summary>
public static class ClientSubnets
{
    /// <summary>The length of the prefix ::ffff:0:0, under which IPv6 notation has the IPv4 addresses.</summary>
    private const int MappedPrefixLength = 96;

    /// <summary>Says why an entry is malformed, or does not mean what it seems to. Returns null for a good one.</summary>
    public static string? FindMistake(string entry)
    {
        if (RouteValidator.ParseSubnet(entry) is not { } subnet)
        {
            return $"'{entry}' is not an address or a subnet such as 10.0.0.0/8";
        }

        string written = entry.Split('/')[0];
        IPAddress address = IPAddress.Parse(written);
        if (address.IsIPv4MappedToIPv6)
        {
            bool hasLength = written != entry && subnet.PrefixLength >= MappedPrefixLength;
            string length = hasLength ? $"/{subnet.PrefixLength - MappedPrefixLength}" : "";
            return $"'{entry}' is in IPv6 notation, and matches no IPv4 client: write {address.MapToIPv4()}{length}";
        }

        if (!written.Contains(':', StringComparison.Ordinal) && address.ToString() != written)
        {
            return $"'{entry}' is read as {address}: write decimal numbers without leading zeros";
        }

        return address.GetAddressBytes().AsSpan().SequenceEqual(subnet.BaseAddress.GetAddressBytes())
            ? null
            : $"'{entry}' has host bits: write {subnet} for the whole subnet, or {address} for one address";
    }
}
