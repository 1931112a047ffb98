using System.Globalization;
using System.Net;

namespace Cluster.Containers.Registries;

/// <summary>Matches an entry of <c>NO_PROXY</c> by the rules of Go, and so of Docker. No name is resolved.</summary>
internal static class NoProxyRule
{
    /// <param name="entry">
    /// <c>*</c>; a network in CIDR notation; or, with an optional port, an IP address, a domain with its subdomains, or
    /// <c>.domain</c> or <c>*.domain</c> for only the subdomains. A malformed entry matches nothing.
    /// </param>
    /// <param name="destination">The address of a request.</param>
    public static bool Matches(string entry, Uri destination)
    {
        if (entry == "*")
        {
            return true;
        }

        IPAddress? address = AddressOf(destination);
        if (entry.Split('/') is [var network, var length])
        {
            return address is not null && IsInNetwork(address, network, length);
        }

        string host = entry;
        if (PortSeparatorOf(entry) is int colon)
        {
            host = entry[..colon];
            if (entry[(colon + 1)..] != destination.Port.ToString(CultureInfo.InvariantCulture))
            {
                return false;
            }
        }

        if (address is null)
        {
            return IsInDomain(destination.IdnHost, host);
        }

        return IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? listed) && listed.Equals(address);
    }

    private static IPAddress? AddressOf(Uri destination)
    {
        bool isAddress = destination.HostNameType is UriHostNameType.IPv4 or UriHostNameType.IPv6;
        return isAddress ? IPAddress.Parse(destination.Host.Trim('[', ']')) : null;
    }

    /// <summary>An IPv6 address has a port only if it is in brackets.</summary>
    private static int? PortSeparatorOf(string entry)
    {
        int colon = entry.LastIndexOf(':');
        if (colon <= 0)
        {
            return null;
        }

        bool isOnlyColon = entry.IndexOf(':', StringComparison.Ordinal) == colon;
        return isOnlyColon || entry[colon - 1] == ']' ? colon : null;
    }

    private static bool IsInDomain(string name, string domain)
    {
        if (domain.StartsWith("*.", StringComparison.Ordinal))
        {
            domain = domain[1..];
        }

        if (domain.StartsWith('.'))
        {
            return name.EndsWith(domain, StringComparison.OrdinalIgnoreCase);
        }

        return domain.Length > 0 && ("." + name).EndsWith("." + domain, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The network may have host bits set, as in <c>10.1.2.3/8</c>.</summary>
    private static bool IsInNetwork(IPAddress address, string network, string length)
    {
        if (!IPAddress.TryParse(network, out IPAddress? first) || first.AddressFamily != address.AddressFamily)
        {
            return false;
        }

        byte[] expected = first.GetAddressBytes();
        byte[] actual = address.GetAddressBytes();
        if (
            !int.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out int bits)
            || bits > expected.Length * 8
        )
        {
            return false;
        }

        return Enumerable.Range(0, bits).All(bit => BitOf(expected, bit) == BitOf(actual, bit));
    }

    private static int BitOf(byte[] bytes, int bit) => (bytes[bit / 8] >> (7 - (bit % 8))) & 1;
}
