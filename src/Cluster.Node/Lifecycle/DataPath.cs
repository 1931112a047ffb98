using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Cluster.Model.Addresses;

namespace Cluster.Node.Lifecycle;

/// <summary>Determines this machine's address for overlay traffic. One agent uses it, on any thread.</summary>
/// <param name="given">An address, or a device whose address may change. Empty means the source address of the node's
/// session, preferably of IPv4. <see cref="OverIpv6"/> prefers IPv6.</param>
/// <param name="advertised">The HOST:PORT at which other nodes, and this node itself, reach it. Empty if it need not be
/// reachable.</param>
/// <param name="managers">The addresses of all known managers. The route to them selects among several local
/// addresses.</param>
internal sealed class DataPath(string given, string advertised, Func<ImmutableArray<string>> managers)
{
    private const string Option = "data-path-addr";

    /// <summary>
    /// Stored for a node that was advertised on IPv6 when it entered the cluster. Nodes of released versions lack it,
    /// and so keep the IPv4 address by which the others know them.
    /// </summary>
    private const string OverIpv6 = "::";

    /// <summary>An unassigned address (RFC 5737, RFC 3849), so the route to it is this machine's default route.</summary>
    private readonly IPAddress _elsewhere = IPAddress.Parse(given == OverIpv6 ? "2001:db8:100::1" : "198.51.100.1");

    private NetworkAddress _last;
    private bool _isSession;

    /// <summary>
    /// Returns none if the session's source address is to be used. If the device has lost its address, returns the last
    /// one, so that traffic does not take another route meanwhile.
    /// </summary>
    public NetworkAddress Find()
    {
        Result<NetworkAddress> found = given is "" or OverIpv6 ? FindBeside() : Resolve(given);
        return _last = found.IsOk ? found.Value : _last;
    }

    /// <summary>Returns what a node stores when it enters a cluster.</summary>
    public static string Choose(string given, string advertised) => given.Length == 0 && NodeAddresses.IsIpv6(advertised) ? OverIpv6 : given;

    /// <summary>Returns none if nothing is given.</summary>
    public static Result<NetworkAddress> Resolve(string given)
    {
        if (given.Length == 0) return default(NetworkAddress);
        if (!IPAddress.TryParse(given, out IPAddress? address))
        {
            if (OwnDevices.FindAddress(given, Option) is not { } found)
                return ClusterError.Invalid($"{Option}: '{given}' is neither an address nor a network device of this machine");
            if (found.Error is { } without) return without;
            address = found.Value;
        }

        return address.Equals(IPAddress.Any) || !OverlayAddress.IsUsable(NetworkAddress.From(address))
            ? ClusterError.Invalid($"{Option}: other nodes cannot reach '{given}': give an address of this machine on the network between the nodes")
            : NetworkAddress.From(address);
    }

    /// <summary>
    /// Debian maps a machine's own name to a loopback address. If a manager advertises that name, its session to itself
    /// comes from an address that other nodes cannot reach. The same applies to the other IP version.
    /// </summary>
    private Result<NetworkAddress> FindBeside()
    {
        try
        {
            if (FindInsteadOfTemporary() is { } lasting) return NetworkAddress.From(lasting);
            if (_isSession || advertised.Length == 0) return default(NetworkAddress);
            _isSession = (IPAddress.TryParse(NodeAddresses.HostOf(advertised), out IPAddress? address) && IPAddress.IsLoopback(address))
                || FindReachable(advertised) is not null;
            if (_isSession) return default(NetworkAddress);
            string? other = managers().FirstOrDefault(manager => manager != advertised);
            return (other is null ? _elsewhere : FindReachable(other)) is { } target
                ? NetworkAddress.From(OwnDevices.FindAddressTowards(target))
                : default(NetworkAddress);
        }
        catch (SocketException e)
        {
            return ClusterError.FailedPrecondition($"{Option}: {advertised}: {e.Message}");
        }
    }

    /// <summary>Returns null unless the session may come from an IPv6 address that will not last.</summary>
    private IPAddress? FindInsteadOfTemporary()
    {
        if (given != OverIpv6 || PassingAddresses.Read().Length == 0) return null;
        string? other = managers().FirstOrDefault(manager => manager != advertised);
        return other is not null && FindReachable(other) is { } target ? OwnDevices.FindAddressTowards(target) : null;
    }

    /// <summary>Returns an address of the endpoint, of the preferred version, that another machine can reach.</summary>
    private IPAddress? FindReachable(string endpoint) => Array.Find(
        Dns.GetHostAddresses(NodeAddresses.HostOf(endpoint)),
        address => address.AddressFamily == _elsewhere.AddressFamily && OverlayAddress.IsUsable(NetworkAddress.From(address)));
}
