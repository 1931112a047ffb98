using System.Globalization;

namespace Cluster.Network;

/// <summary>
/// Raises the connection-tracking timeouts. The kernel forgets a NAT mapping after a period without packets, which
/// breaks the connection. Linux waits five days, but tuned machines may wait only minutes. For a
/// half-closed connection Linux waits only one minute.
/// </summary>
internal static class ConnectionTimeouts
{
    /// <summary>
    /// Longer than the two hours after which the kernel sends keepalives, for programs that enable them (RFC 5382,
    /// REQ-5).
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2 * 60 + 4);

    /// <summary>
    /// The timeout for UDP flows that have had a reply. IPVS, and therefore Swarm, waits as long (RFC 4787, REQ-5).
    /// </summary>
    private static readonly TimeSpan DatagramTimeout = TimeSpan.FromMinutes(5);

    private static readonly (string Path, TimeSpan Patience)[] Settings =
    [
        ("/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established", Timeout),
        ("/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait", Timeout),
        ("/proc/sys/net/netfilter/nf_conntrack_udp_timeout_stream", DatagramTimeout),
    ];

    /// <summary>Whether the timeouts are long enough in the calling thread's network namespace.</summary>
    public static bool AreKept => Settings.All(static setting => Read(setting.Path) >= setting.Patience);

    /// <summary>
    /// Raises the timeouts, and leaves longer ones alone. Call it once NAT rules exist, because the kernel may lack
    /// these settings until then.
    /// </summary>
    public static void Keep()
    {
        foreach ((string path, TimeSpan timeout) in Settings)
        {
            if (File.Exists(path) && Read(path) < timeout)
                File.WriteAllText(path, ((int)timeout.TotalSeconds).ToString(CultureInfo.InvariantCulture));
        }
    }

    private static TimeSpan Read(string path) => TimeSpan.FromSeconds(int.Parse(File.ReadAllText(path), CultureInfo.InvariantCulture));
}
