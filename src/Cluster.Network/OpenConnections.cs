using System.Globalization;

namespace Cluster.Network;

/// <summary>
/// Finds the incoming TCP connections in a network namespace that would lose data if its programs exited now. The
/// kernel's socket table shows exactly that, whereas conntrack also lists connections that closed minutes ago, for all
/// tasks on the node.
/// </summary>
internal static class OpenConnections
{
    /// <summary>
    /// ESTABLISHED, SYN_RECV, FIN_WAIT1, CLOSE_WAIT, LAST_ACK, CLOSING. In the other states all sent data has arrived.
    /// </summary>
    private static readonly string[] Open = ["01", "03", "04", "08", "09", "0B"];

    /// <summary>FIN_WAIT1, LAST_ACK, CLOSING: closed locally, and the peer has not yet acknowledged all data.</summary>
    private static readonly string[] Unsent = ["04", "09", "0B"];

    private const string Listening = "0A";

    private static readonly string[] Tables = ["/proc/thread-self/net/tcp", "/proc/thread-self/net/tcp6"];

    /// <summary>Counts the connections in the calling thread's namespace.</summary>
    public static int Count() => Tables.Where(File.Exists).Sum(path => Count(File.ReadLines(path)));

    /// <summary>Whether a program listens on one of these ports.</summary>
    public static bool IsOneOpen(IReadOnlySet<int> ports) => Tables.Where(File.Exists).Any(path => SocketRow.Parse(File.ReadLines(path)).Any(
        socket => socket.State == Listening && ports.Contains(int.Parse(socket.Port, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture))));

    /// <summary>
    /// Whether a peer still waits for data from a program that has closed its socket or exited. A peer that has ignored
    /// several retransmissions counts as gone.
    /// </summary>
    public static bool HaveUnsent() => Tables.Where(File.Exists).Any(static path =>
        SocketRow.Parse(File.ReadLines(path)).Any(static socket => Unsent.Contains(socket.State) && !IsLoopback(socket.Address)
            && string.CompareOrdinal(socket.Attempts, "00000001") <= 0));

    /// <summary>
    /// Parses a socket table, which lists the listening sockets first. Connections to their ports are incoming.
    /// </summary>
    public static int Count(IEnumerable<string> lines)
    {
        HashSet<string> ports = new(StringComparer.Ordinal);
        int count = 0;
        foreach (SocketRow socket in SocketRow.Parse(lines))
        {
            if (socket.State == Listening) ports.Add(socket.Port);
            else if (Open.Contains(socket.State) && ports.Contains(socket.Port) && !IsLoopback(socket.Address)) count++;
        }

        return count;
    }

    /// <summary>
    /// Numbers are in host byte order, so an IPv4 address ends with its first byte, and ::1 with its last.
    /// </summary>
    private static bool IsLoopback(string address) =>
        address.Length == 8
            ? address.EndsWith("7F", StringComparison.Ordinal)
            : address == "00000000000000000000000001000000" || address.StartsWith("0000000000000000FFFF0000", StringComparison.Ordinal)
                && address.EndsWith("7F", StringComparison.Ordinal);
}
