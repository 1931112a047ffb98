namespace Cluster.Network;

/// <summary>The queues in which new TCP connections wait for a program, in the calling thread's network namespace.</summary>
internal static class AcceptQueues
{
    /// <summary>Whether one of them has ever been too full for a connection.</summary>
    public static bool HaveOverflowed()
    {
        // Each group of counters is a line of names and a line of values.
        string[][] lines =
        [
            .. File.ReadLines("/proc/thread-self/net/netstat")
                .Where(static line => line.StartsWith("TcpExt:", StringComparison.Ordinal))
                .Select(static line => line.Split(' ')),
        ];
        return lines is [var names, var values]
            && names.Zip(values).Any(static counter => counter is ("ListenOverflows", not "0"));
    }
}
