using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Cluster.Model.Addresses;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Parses the addresses that a user gives to init and join, and picks the obvious one if none is given.
/// </summary>
internal static class NodeAddresses
{
    private const string DefaultListen = "0.0.0.0:2377";

    /// <summary>Normalizes host, host:port, or IPv6 with or without brackets, to host:port.</summary>
    /// <remarks><paramref name="port"/> is used if the text has none.</remarks>
    public static Result<string> WithPort(string text, string field, int port = ClusterPorts.Managers)
    {
        string host = text.Trim();
        if (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? bare)) return Format(bare.ToString(), port);

        int colon = host.LastIndexOf(':');
        if (colon >= 0)
        {
            if (!int.TryParse(host.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port) || port is < 1 or > 65535)
            {
                return ClusterError.Invalid($"{field}: '{text}' has no valid port; write HOST:PORT with a port of 1-65535");
            }

            host = host[..colon].Trim('[', ']');
        }

        return Uri.CheckHostName(host) == UriHostNameType.Unknown
            ? ClusterError.Invalid($"{field}: '{text}' is neither an address nor a host name")
            : Format(host, port);
    }

    /// <summary>Returns the address that a manager listens on, or the default if none is given.</summary>
    public static Result<string> Listen(string given) => OwnWithPort(given.Length > 0 ? given : DefaultListen, "listen-addr");

    /// <summary>Returns the address at which other nodes reach this one. Its port is the listen port unless it is given.</summary>
    public static Result<string> Advertise(string given, string listenAddress)
    {
        if (given.Length > 0) return OwnWithPort(given, "advertise-addr", PortOf(listenAddress));
        string listenHost = listenAddress[..listenAddress.LastIndexOf(':')].Trim('[', ']');
        if (IPAddress.TryParse(listenHost, out IPAddress? listen) && !listen.Equals(IPAddress.Any) && !listen.Equals(IPAddress.IPv6Any))
            return listenAddress;

        IReadOnlyList<IPAddress> candidates = OwnDevices.ListAddresses();
        return candidates.Count switch
        {
            1 => Format(candidates[0].ToString(), PortOf(listenAddress)),
            0 => ClusterError.FailedPrecondition("this machine has no address besides loopback and link-local ones: give --advertise-addr"),
            _ => ClusterError.Invalid($"this machine has several addresses ({string.Join(", ", candidates)}): choose one with --advertise-addr"),
        };
    }

    /// <summary>Returns the listen address, widened from 0.0.0.0 to IPv6 if the node is advertised there.</summary>
    public static string ListenFor(string listenAddress, string advertised) =>
        HostOf(listenAddress) == "0.0.0.0" && IsIpv6(advertised) ? Format("::", PortOf(listenAddress)) : listenAddress;

    /// <summary>
    /// Whether other nodes reach this one over IPv6 at the advertised HOST:PORT. For a name, that holds if the name or
    /// the machine has only IPv6 addresses.
    /// </summary>
    public static bool IsIpv6(string advertised)
    {
        if (advertised.Length == 0) return false;
        if (IPAddress.TryParse(HostOf(advertised), out IPAddress? address)) return AreIpv6([address]);
        try
        {
            return AreIpv6(OwnDevices.ListAddresses()) || AreIpv6(Dns.GetHostAddresses(HostOf(advertised)));
        }
        catch (SocketException)
        {
            return false;
        }

        static bool AreIpv6(IReadOnlyList<IPAddress> addresses) =>
            addresses.Count > 0 && addresses.All(static one => one.AddressFamily == AddressFamily.InterNetworkV6);
    }

    public static string HostOf(string endpoint) => endpoint[..endpoint.LastIndexOf(':')].Trim('[', ']');

    /// <summary>
    /// Like <see cref="Advertise"/>, for a node that has both addresses already. The advertised port follows the listen
    /// port, unless the two differed before: then it is a forwarded port, and stays.
    /// </summary>
    public static Result<string> AdvertiseAgain(string given, string listenAddress, string advertisedBefore, string listenedBefore)
    {
        if (advertisedBefore.Length == 0) return Advertise(given, listenAddress);
        bool isForwarded = PortOf(advertisedBefore) != PortOf(listenedBefore);
        string host = given.Length > 0 ? given : advertisedBefore[..advertisedBefore.LastIndexOf(':')];
        return OwnWithPort(host, "advertise-addr", PortOf(isForwarded ? advertisedBefore : listenAddress));
    }

    /// <summary>
    /// Like <see cref="Advertise"/>, for a node that knows a manager: the default is the source address of connections
    /// to that manager.
    /// </summary>
    public static async Task<Result<string>> AdvertiseTowardsAsync(string given, string listenAddress, string manager, CancellationToken ct)
    {
        if (given.Length > 0) return Advertise(given, listenAddress);
        try
        {
            int colon = manager.LastIndexOf(':');
            IPAddress[] targets = await Dns.GetHostAddressesAsync(manager[..colon].Trim('[', ']'), ct);

            // A manager whose name has both kinds of addresses listens only on IPv4 by default.
            AddressFamily preferred = OwnDevices.ListAddresses() is [var own, ..] ? own.AddressFamily : AddressFamily.InterNetwork;
            if (targets.OrderBy(target => target.AddressFamily != preferred).FirstOrDefault() is { } chosen)
                return Format(OwnDevices.FindAddressTowards(chosen).ToString(), PortOf(listenAddress));
        }
        catch (SocketException)
        {
            // The fallback below finds the address, or asks the user for it.
        }

        return Advertise(given, listenAddress);
    }

    /// <summary>
    /// A local address may also be given as a device name, which takes precedence over a host of that name.
    /// </summary>
    private static Result<string> OwnWithPort(string text, string field, int port = ClusterPorts.Managers)
    {
        Result<string> address = WithPort(text, field, port);
        if (!address.IsOk) return address;
        int colon = address.Value.LastIndexOf(':');
        if (OwnDevices.FindAddress(address.Value[..colon], field) is not { } device) return address;
        return device.Error is { } without ? without : Format(device.Value.ToString(), PortOf(address.Value));
    }

    private static int PortOf(string address) =>
        int.TryParse(address.AsSpan(address.LastIndexOf(':') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int port)
            ? port
            : ClusterPorts.Managers;

    private static string Format(string host, int port) =>
        host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : string.Create(CultureInfo.InvariantCulture, $"{host}:{port}");
}

/// <summary>Looks up this machine's network devices, whose names users may give in place of addresses.</summary>
internal static class OwnDevices
{
    /// <summary>Returns the machine's IPv4 addresses or, without any, its IPv6 addresses.</summary>
    public static IReadOnlyList<IPAddress> ListAddresses() => AddressesOf(NetworkInterface.GetAllNetworkInterfaces()
        .Where(static device => device.OperationalStatus == OperationalStatus.Up && device.NetworkInterfaceType != NetworkInterfaceType.Loopback
            && !device.Name.StartsWith("cluster", StringComparison.Ordinal)));

    /// <summary>Returns the device's first address, preferably of IPv4, or null if no device has that name.</summary>
    public static Result<IPAddress>? FindAddress(string name, string option)
    {
        NetworkInterface? device = Array.Find(NetworkInterface.GetAllNetworkInterfaces(), device => device.Name == name);
        if (device is null) return null;
        return AddressesOf([device]) is [var first, ..] ? first : ClusterError.FailedPrecondition($"{option}: the device {name} has no address");
    }

    /// <summary>
    /// Returns the source address for traffic to the target, preferably not a temporary one. Connecting a datagram
    /// socket sends nothing; it only selects the route.
    /// </summary>
    /// <exception cref="SocketException">There is no route.</exception>
    public static IPAddress FindAddressTowards(IPAddress target)
    {
        using Socket probe = new(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        PassingAddresses.Avoid(probe);
        probe.Connect(target, ClusterPorts.Managers);
        return ((IPEndPoint)probe.LocalEndPoint!).Address;
    }

    private static IPAddress[] AddressesOf(IEnumerable<NetworkInterface> devices)
    {
        IPAddress[] all = [.. devices.SelectMany(static device => device.GetIPProperties().UnicastAddresses).Select(static own => own.Address)];
        IPAddress[] ipv4 = Array.FindAll(all, static own => own.AddressFamily == AddressFamily.InterNetwork);
        if (ipv4.Length > 0) return ipv4;
        IPAddress[] ipv6 = Array.FindAll(all, static own => !own.IsIPv6LinkLocal);
        IPAddress[] lasting = [.. ipv6.Except(PassingAddresses.Read())];
        return lasting.Length > 0 ? lasting : ipv6;
    }
}
