using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// A way to a <see cref="ByteSink"/>, and how much goes by it in a second of processor time: that of both ends, and of the kernel for them. On hosts
/// that are network namespaces nothing else limits it, and other programs of the machine take their time from somebody else's account.
/// </summary>
/// <param name="From">The network namespace of who asks.</param>
/// <param name="To">Where it finds the server.</param>
internal sealed record Way(SafeFileHandle From, IPEndPoint To)
{
    private const long StreamBytes = 64 << 20;
    private const int Questions = 500, Visits = 100;

    /// <summary>What the work is divided by, if not the processor time of this process.</summary>
    public Func<TimeSpan> Clock { get; init; } = static () => Environment.CpuUsage.TotalTime;

    /// <summary>Bytes of one long stream.</summary>
    public Task<double> StreamAsync() => MeasureAsync(StreamBytes, () =>
    {
        using Socket socket = Connect();
        Ask(socket, StreamBytes);
    });

    /// <summary>Small questions and their answers, one after the other on one connection.</summary>
    public Task<double> AskAsync() => MeasureAsync(Questions, () =>
    {
        using Socket socket = Connect();
        for (int i = 0; i < Questions; i++) Ask(socket, 0);
    });

    /// <summary>Connections, one after the other, each with one small question.</summary>
    public Task<double> VisitAsync() => MeasureAsync(Visits, () =>
    {
        for (int i = 0; i < Visits; i++)
        {
            using Socket socket = Connect();
            Ask(socket, 0);
        }
    });

    private Task<double> MeasureAsync(double amount, Action work) => Sockets.InPlaceAsync(From, () =>
    {
        TimeSpan begin = Clock();
        work();
        return amount / (Clock() - begin).TotalSeconds;
    });

    private Socket Connect()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(To);
        return socket;
    }

    private static void Ask(Socket socket, long bytes)
    {
        byte[] buffer = new byte[bytes == 0 ? ByteSink.HeaderBytes : ByteSink.BufferBytes];
        BinaryPrimitives.WriteInt64LittleEndian(buffer, bytes);
        socket.Send(buffer, ByteSink.HeaderBytes, SocketFlags.None);
        for (long left = bytes; left > 0;) left -= socket.Send(buffer, (int)Math.Min(left, buffer.Length), SocketFlags.None);
        if (socket.Receive(buffer, 1, SocketFlags.None) != 1) throw new IOException("the server has closed the connection");
    }
}
