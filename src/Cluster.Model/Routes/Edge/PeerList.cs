using System.Buffers;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Model.Routes.Edge;

/// <summary>Checks the addresses of load balancers, and those that they report.</summary>
public static class PeerList
{
    public const int MaxEntries = 1000;

    private const int MaxEntryLength = 49;

    /// <summary>That of fc00::/7, the largest private range. A shorter one is a typo, such as /2 for /24.</summary>
    private const int MinPrefixLength = 7;

    private static readonly SearchValues<char> AddressCharacters = SearchValues.Create("0123456789abcdefABCDEF:.");

    /// <summary>Returns why an entry of a list is refused, or null.</summary>
    public static string? FindProblem(string entry)
    {
        if (entry.Length > MaxEntryLength || entry.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return "an entry is not an IP address or a subnet such as 192.0.2.0/24";
        }

        if (ParseAddress(entry.Split('/')[0]) is not { } address || RouteValidator.ParseSubnet(entry) is not { } subnet)
        {
            return $"'{entry}' is not an IP address or a subnet such as 192.0.2.0/24";
        }

        if (address.IsIPv4MappedToIPv6)
        {
            return $"'{entry}' is an IPv4 address in IPv6 notation: write {address.MapToIPv4()}";
        }

        return subnet.PrefixLength < MinPrefixLength
            ? $"'{entry}' would let every client choose its address: list only your proxies"
            : null;
    }

    /// <summary>Accepts only the usual notation. <see cref="IPAddress"/> also reads "10.1", octal numbers, zones and ports.</summary>
    public static IPAddress? ParseAddress(ReadOnlySpan<char> text)
    {
        if (text.ContainsAnyExcept(AddressCharacters) || !IPAddress.TryParse(text, out IPAddress? address))
        {
            return null;
        }

        return address.AddressFamily == AddressFamily.InterNetworkV6 || text.SequenceEqual(address.ToString())
            ? address
            : null;
    }
}
