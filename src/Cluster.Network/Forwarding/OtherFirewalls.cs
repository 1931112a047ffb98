using Cluster.Network.Firewalls;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Detects firewalls, such as ufw and firewalld, that drop traffic which the node needs. Our rules cannot override
/// them. It works in the calling thread's network namespace.
/// </summary>
internal static class OtherFirewalls
{
    private static readonly IPNetwork GlobalIpv6 = IPNetwork.Parse("2000::/3");

    /// <summary>Describes the chains that drop forwarded traffic of these devices, which need not exist yet.</summary>
    public static IReadOnlyList<FirewallObstacle> Find(IReadOnlyCollection<string> devices) => Find(devices, []);

    /// <summary>Describes the chains that drop forwarded traffic of the devices, or the other traffic.</summary>
    public static IReadOnlyList<FirewallObstacle> Find(IReadOnlyCollection<string> devices, IEnumerable<NeededTraffic> others)
    {
        List<FirewallTable> tables = HostFirewalls.Read(devices);
        if (tables.Count == 0) return [];

        using RouteSocket routes = new();
        // A machine that uses no IPv6 may well drop all of it.
        IpVersion[] versions = routes.OwnAddresses().Any(GlobalIpv6.Contains) ? [IpVersion.V4, IpVersion.V6] : [IpVersion.V4];
        NeededTraffic[] needed = [NeededTraffic.OfContainers(devices, OutsideDeviceOf(routes), versions), .. others];
        return [.. needed.SelectMany(traffic => tables.SelectMany(traffic.ObstaclesIn))];
    }

    /// <summary>Describes the chains that close these ports of the machine for everybody.</summary>
    public static IReadOnlyList<FirewallObstacle> FindClosedPorts(IEnumerable<(PortProtocol Protocol, int Port)> ports) =>
        Find([], ports.Select(static port => NeededTraffic.OfPort(port.Protocol, port.Port)));

    /// <summary>Returns the device that leads to clients: that of the default route, or else the first with an address.</summary>
    public static string OutsideDeviceOf(RouteSocket routes)
    {
        HashSet<int> withAddress = [.. routes.Addresses().Select(static address => address.Index)];
        List<Link> candidates = [.. routes.Links().Where(link => withAddress.Contains(link.Index) && link.Name != "lo")
            .Where(static link => !link.Name.StartsWith("cluster", StringComparison.Ordinal))];
        return (candidates.Find(routes.HasDefaultRoute) ?? candidates.FirstOrDefault())?.Name ?? "eth0";
    }
}
