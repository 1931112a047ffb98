using System.Globalization;

namespace Cluster.Network.Forwarding;

/// <summary>A socket on which a program listens.</summary>
/// <param name="Address">The bound address. <see cref="IPAddress.Any"/> means all IPv4 addresses of the machine.
/// <see cref="IPAddress.IPv6Any"/> includes IPv4, because it is unknown whether the socket is IPv6-only.</param>
internal sealed record Listener(PortProtocol Protocol, IPAddress Address, int Port)
{
    private const int WordDigits = 8;
    private const string TcpListening = "0A", UdpUnconnected = "07";

    private static readonly (string File, PortProtocol Protocol)[] Files =
        [("tcp", PortProtocol.Tcp), ("tcp6", PortProtocol.Tcp), ("udp", PortProtocol.Udp), ("udp6", PortProtocol.Udp)];

    /// <summary>Returns the TCP and UDP listeners in the calling thread's network namespace.</summary>
    public static IEnumerable<Listener> ReadAll()
    {
        foreach ((string name, PortProtocol protocol) in Files)
        {
            string path = $"/proc/thread-self/net/{name}";
            if (!File.Exists(path)) continue; // without IPv6
            foreach (Listener listener in Parse(protocol, File.ReadLines(path))) yield return listener;
        }
    }

    /// <summary>
    /// Parses a socket table. The TCP table lists the listening sockets first, possibly followed by many others.
    /// </summary>
    public static IEnumerable<Listener> Parse(PortProtocol protocol, IEnumerable<string> lines)
    {
        foreach (SocketRow socket in SocketRow.Parse(lines))
        {
            bool isListening = socket.State.Equals(protocol == PortProtocol.Tcp ? TcpListening : UdpUnconnected, StringComparison.Ordinal);
            if (!isListening && protocol == PortProtocol.Tcp) yield break;
            if (!isListening) continue;
            int port = int.Parse(socket.Port, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
            yield return new Listener(protocol, ParseAddress(socket.Address), port);
        }
    }

    /// <summary>The address is written as 32-bit words, each in host byte order.</summary>
    private static IPAddress ParseAddress(string hex)
    {
        IEnumerable<byte> bytes = hex.Chunk(WordDigits).SelectMany(
            word => BitConverter.GetBytes(uint.Parse(word, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)));
        IPAddress address = new([.. bytes]);
        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }
}
