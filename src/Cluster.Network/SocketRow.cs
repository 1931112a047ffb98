namespace Cluster.Network;

/// <summary>One raw line of the kernel's TCP or UDP socket table.</summary>
/// <param name="Address">32-bit words in hexadecimal, each in host byte order.</param>
/// <param name="Attempts">The number of consecutive retransmissions, in hexadecimal. Empty in a truncated line.</param>
internal readonly record struct SocketRow(string Address, string Port, string State, string Attempts)
{
    public static IEnumerable<SocketRow> Parse(IEnumerable<string> lines)
    {
        foreach (string line in lines.Skip(1))
        {
            // Number, local address, remote address, state, queues, timer, attempts, and more.
            string[] words = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length >= 5 && words[1].Split(':') is [var address, var port])
                yield return new SocketRow(address, port, words[3], words.ElementAtOrDefault(6) ?? "");
        }
    }
}
