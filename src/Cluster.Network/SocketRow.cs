using System.Globalization;

namespace Cluster.Network;

/// <summary>TCP_*: the kernel's states of a socket. A UDP socket is established if it is connected, and closed otherwise.</summary>
internal enum SocketState : byte
{
    Established = 1,
    SynSent = 2,
    SynReceived = 3,
    FinWait1 = 4,
    Closed = 7,
    CloseWait = 8,
    LastAck = 9,
    Listening = 10,
    Closing = 11,
}

/// <summary>One socket in the kernel's TCP or UDP table.</summary>
/// <param name="Address">The local address; an IPv4 address also if the socket is one of IPv6.</param>
/// <param name="Retransmissions">How often in a row the peer has not answered.</param>
internal sealed record SocketRow(IPAddress Address, int Port, SocketState State, int Retransmissions)
{
    private const int WordDigits = 8;

    /// <summary>Null if the row is from /proc/net, which has none.</summary>
    public Agent.Networking.ClientConnection? Counters { get; init; }

    /// <summary>Parses a table in /proc/net.</summary>
    public static IEnumerable<SocketRow> Parse(IEnumerable<string> lines)
    {
        foreach (string line in lines.Skip(1))
        {
            // Number, local address, remote address, state, queues, timer, retransmissions, and more.
            string[] words = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries);
            if (words.Length < 5 || words[1].Split(':') is not [var address, var port]) continue;
            // The address is written as 32-bit words, each in host byte order.
            byte[] bytes = [.. address.Chunk(WordDigits).SelectMany(static word => BitConverter.GetBytes(Hex(word)))];
            yield return new SocketRow(AddressOf(bytes), Hex(port), (SocketState)Hex(words[3]), Hex(words.ElementAtOrDefault(6) ?? "0"));
        }
    }

    public static IPAddress AddressOf(ReadOnlySpan<byte> bytes)
    {
        IPAddress address = new(bytes);
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    private static int Hex(ReadOnlySpan<char> digits) => int.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
