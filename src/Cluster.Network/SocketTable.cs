using Cluster.Network.Netlink;

namespace Cluster.Network;

/// <summary>Lists the sockets of the calling thread's network namespace, of both IP versions.</summary>
internal static class SocketTable
{
    /// <summary>
    /// Asks the kernel's socket diagnostics, because reading /proc/net/tcp takes milliseconds however few sockets there
    /// are.
    /// </summary>
    public static List<SocketRow> Tcp(params SocketState[] states)
    {
        try
        {
            using DiagnosticsSocket socket = new();
            return [.. socket.ListTcp(NetlinkFamily.Ipv4, states), .. socket.ListTcp(NetlinkFamily.Ipv6, states)];
        }
        catch (IOException)
        {
            return ReadProc("tcp", states); // a kernel without tcp_diag
        }
    }

    public static List<SocketRow> Udp(params SocketState[] states) => ReadProc("udp", states);

    private static List<SocketRow> ReadProc(string protocol, SocketState[] states) =>
    [
        .. new[] { $"/proc/thread-self/net/{protocol}", $"/proc/thread-self/net/{protocol}6" }.Where(File.Exists)
            .SelectMany(static path => SocketRow.Parse(File.ReadLines(path))).Where(socket => states.Contains(socket.State)),
    ];
}
