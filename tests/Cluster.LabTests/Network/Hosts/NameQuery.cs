using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Cluster.Network.Dns;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>Asks the name server at 127.0.0.11 port 53, as a program in a container does, and is one that others ask.</summary>
internal static class NameQuery
{
    private const int DnsPort = 53;

    /// <summary>Addresses, sorted.</summary>
    /// <param name="place">Where the program is.</param>
    /// <param name="name">What it asks for.</param>
    /// <param name="overTcp">Instead of UDP.</param>
    /// <param name="type">Of IPv4 or IPv6.</param>
    /// <param name="meanwhile">Happens after it has asked once, and then it asks again, as programs do that hear nothing.</param>
    public static async Task<string[]> AskAsync(
        SafeFileHandle place, string name, bool overTcp = false, DnsType type = DnsType.Address, Func<Task>? meanwhile = null)
    {
        using Socket socket = await Sockets.OpenAsync(place, overTcp ? SocketType.Stream : SocketType.Dgram);
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(1), TimeProvider.System);
        await socket.ConnectAsync(new IPEndPoint(DnsListener.Address, DnsPort), timeout.Token);
        byte[] query = Build(name, type), answer = new byte[512];
        if (meanwhile is not null)
        {
            await socket.SendAsync(query, timeout.Token);
            await meanwhile();
        }

        await socket.SendAsync(overTcp ? [0, (byte)query.Length, .. query] : query, timeout.Token);
        int count = await socket.ReceiveAsync(answer, timeout.Token);
        int prefix = overTcp ? 2 : 0, length = type == DnsType.Address ? 4 : 16;
        return [.. Addresses(answer.AsSpan(prefix, count - prefix), query.Length, length).Order(StringComparer.Ordinal)];
    }

    /// <summary>A name server at port 53 that answers every question with the address of who asks.</summary>
    public static async Task<IDisposable> ServeAsync(SafeFileHandle place, IPAddress at)
    {
        Socket socket = await Sockets.OpenAsync(place, SocketType.Dgram);
        socket.Bind(new IPEndPoint(at, DnsPort));
        _ = Sockets.AnswerAsync(socket, (query, asker) =>
            DnsQuestion.TryParse(query, out DnsQuestion question) ? DnsAnswer.Addresses(query, question, [asker.Address], 512) : []);
        return socket;
    }

    private static byte[] Build(string name, DnsType type)
    {
        List<byte> query = [0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        foreach (string label in name.Split('.')) query.AddRange([(byte)label.Length, .. label.Select(c => (byte)c)]);
        return [.. query, 0, 0, (byte)type, 0, 1];
    }

    /// <summary>The answers stand behind the question, each with 12 bytes before its address.</summary>
    private static List<string> Addresses(ReadOnlySpan<byte> answer, int at, int length)
    {
        List<string> addresses = [];
        for (int i = 0; i < BinaryPrimitives.ReadUInt16BigEndian(answer[6..]); i++)
            addresses.Add(new IPAddress(answer.Slice(at + i * (12 + length) + 12, length)).ToString());
        return addresses;
    }
}
