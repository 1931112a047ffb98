using System.Globalization;

namespace Cluster.Network;

/// <summary>
/// What the kernel translates it also forgets after a while without packets, and cuts by that. Linux waits five days, but machines that were tuned
/// may wait minutes, and IPVS does by itself: 15. Where one end has sent all that it had and waits for an answer, Linux waits one minute only.
/// </summary>
internal static class QuietConnections
{
    /// <summary>More than the two hours after which the kernel asks the other end, for programs that care (RFC 5382, REQ-5).</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2 * 60 + 4);

    /// <summary>For datagrams that are answered. IPVS, and so Swarm, waits as long (RFC 4787, REQ-5).</summary>
    private static readonly TimeSpan DatagramPatience = TimeSpan.FromMinutes(5);

    private static readonly (string Path, TimeSpan Patience)[] Settings =
    [
        ("/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established", Patience),
        ("/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait", Patience),
        ("/proc/sys/net/netfilter/nf_conntrack_udp_timeout_stream", DatagramPatience),
    ];

    /// <summary>In the network namespace of the calling thread.</summary>
    public static bool AreKept => Settings.All(static setting => Read(setting.Path) >= setting.Patience);

    /// <summary>Once there are rules that translate: before, the kernel may have no such settings. A longer time stays as it is.</summary>
    public static void Keep()
    {
        foreach ((string path, TimeSpan patience) in Settings)
        {
            if (File.Exists(path) && Read(path) < patience)
                File.WriteAllText(path, ((int)patience.TotalSeconds).ToString(CultureInfo.InvariantCulture));
        }
    }

    private static TimeSpan Read(string path) => TimeSpan.FromSeconds(int.Parse(File.ReadAllText(path), CultureInfo.InvariantCulture));
}
