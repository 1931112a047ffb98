using System.Globalization;
using Cluster.Network.Rules;

namespace Cluster.Network;

/// <summary>
/// Reads and writes device settings under <c>/proc/sys/net</c>, in the calling thread's network namespace.
/// </summary>
internal static class DeviceSettings
{
    private const string Ipv6 = "/proc/sys/net/ipv6/conf", Bridges = "/proc/sys/net/bridge", BridgeFilter = $"{Bridges}/bridge-nf-call-ip6tables";

    /// <summary>Whether the IPv6 rules also see bridged packets.</summary>
    public static bool FiltersBridges => File.Exists(BridgeFilter) && Is(BridgeFilter, "1");

    /// <summary>
    /// Keeps bridged packets out of the rules for routed packets, which would slow down each of them.
    /// </summary>
    public static void LetBridgesPass()
    {
        if (!Directory.Exists(Bridges)) return;
        foreach (string path in Directory.EnumerateFiles(Bridges, "bridge-nf-call-*")) Write(path, "0");
    }

    /// <summary>Whether IP forwarding is enabled.</summary>
    public static bool IsForwarding(IpVersion ip) => Is(ForwardingOf(ip), "1");

    /// <summary>Returns the name that sysctl has for the setting.</summary>
    public static string ForwardingName(IpVersion ip) => ForwardingOf(ip)["/proc/sys/".Length..].Replace('/', '.');

    public static void SetForwarding(IpVersion ip, bool isOn)
    {
        if (ip == IpVersion.V6 && isOn && !IsForwarding(ip)) KeepRouters();
        Write(ForwardingOf(ip), isOn ? "1" : "0");
    }

    public static void Set(string device, string name, string value) => Write($"/proc/sys/net/ipv4/conf/{device}/{name}", value);

    /// <summary>Whether the kernel has IPv6, which can be disabled at boot. Its module can be loaded later, but never unloaded.</summary>
    public static bool HasIpv6 => field = field || Directory.Exists(Ipv6);

    /// <summary>Does nothing if the kernel has no IPv6.</summary>
    /// <param name="device">A device, or <c>default</c> for devices created from now on.</param>
    public static void SetIpv6(string device, string name, string value)
    {
        if (HasIpv6) Write($"{Ipv6}/{device}/{name}", value);
    }

    /// <summary>Enables IPv6 on the device, whatever the default for new devices is.</summary>
    public static void EnableIpv6(string device) => SetIpv6(device, "disable_ipv6", "0");

    /// <summary>
    /// Enlarges the neighbour table. All namespaces share one, and each container uses an entry per peer, so the
    /// default of 1,024 would suffice for only 50 containers with 20 peers each.
    /// </summary>
    public static void MakeRoomForNeighbours()
    {
        foreach (string path in ((string[])["ipv4", "ipv6"]).Select(static ip => $"/proc/sys/net/{ip}/neigh/default").Where(Directory.Exists))
        {
            foreach ((string name, int least) in ((string, int)[])[("gc_thresh3", 65_536), ("gc_thresh2", 49_152), ("gc_thresh1", 8192)])
            {
                string file = Path.Combine(path, name);
                if (int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture) < least)
                    File.WriteAllText(file, least.ToString(CultureInfo.InvariantCulture));
            }
        }
    }

    /// <summary>
    /// The kernel tracks each connection to a published port, and drops packets when its table is full: at 65,536
    /// connections on a machine with up to 4 GB. The limit is only ever raised.
    /// </summary>
    public static void MakeRoomForConnections()
    {
        const string file = "/proc/sys/net/netfilter/nf_conntrack_max";
        int least = Math.Clamp(32_768 * Environment.ProcessorCount, 131_072, 1_048_576);
        try
        {
            long limit = long.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture);
            if (limit > 0 && limit < least) File.WriteAllText(file, least.ToString(CultureInfo.InvariantCulture));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Only the machine's first network namespace may change it, and only once the module is loaded.
        }
    }

    public static void SetIpvs(string name, string value) => Write($"/proc/sys/net/ipv4/vs/{name}", value);

    /// <summary>
    /// A machine that forwards ignores router advertisements and forgets the routers that it knows, unless a device's
    /// setting overrides that.
    /// </summary>
    private static void KeepRouters()
    {
        foreach (string device in Directory.EnumerateDirectories(Ipv6))
        {
            string path = Path.Combine(device, "accept_ra");
            if (Is(path, "1")) Write(path, "2");
        }
    }

    private static string ForwardingOf(IpVersion ip) => ip == IpVersion.V6 ? $"{Ipv6}/all/forwarding" : "/proc/sys/net/ipv4/ip_forward";

    private static bool Is(string path, string value) => File.ReadAllText(path).AsSpan().Trim().SequenceEqual(value);

    private static void Write(string path, string value)
    {
        if (!Is(path, value)) File.WriteAllText(path, value);
    }
}
