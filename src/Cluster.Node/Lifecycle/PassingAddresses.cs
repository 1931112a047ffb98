using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Knows the IPv6 addresses by which other nodes must not know this one: temporary ones (RFC 8981), which the kernel
/// prefers as sources and removes after a few days, and deprecated or duplicate ones.
/// </summary>
internal static class PassingAddresses
{
    private const string List = "/proc/thread-self/net/if_inet6";
    private const int FlagsColumn = 4;

    /// <summary>IFA_F_TEMPORARY, IFA_F_DADFAILED and IFA_F_DEPRECATED.</summary>
    private const int Flags = 0x01 | 0x08 | 0x20;

    // IPV6_ADDR_PREFERENCES with IPV6_PREFER_SRC_PUBLIC (RFC 5014).
    private const int Ipv6Level = 41;
    private const int SourcePreferences = 72;
    private const int PreferPublic = 2;

    public static IPAddress[] Read() => File.Exists(List) ? Parse(File.ReadLines(List)) : [];

    /// <summary>Each line has an address, its device's index, its prefix length, its scope and its flags, in hexadecimal.</summary>
    public static IPAddress[] Parse(IEnumerable<string> lines) =>
        [
            .. from line in lines
            let columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            let flags = int.Parse(columns[FlagsColumn], NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            where (flags & Flags) != 0
            select new IPAddress(Convert.FromHexString(columns[0])),
        ];

    /// <summary>Makes the kernel choose a lasting source address for the socket, if there is one.</summary>
    public static void Avoid(Socket socket)
    {
        if (socket.AddressFamily == AddressFamily.InterNetworkV6 && OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption(Ipv6Level, SourcePreferences, BitConverter.GetBytes(PreferPublic));
        }
    }
}
