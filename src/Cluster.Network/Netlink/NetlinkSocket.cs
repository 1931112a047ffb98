using System.Buffers;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Netlink;

/// <summary>
/// A netlink socket for the network namespace of the thread that created it, wherever it is used later. Each request is
/// answered before the next is sent. For one thread at a time.
/// </summary>
internal abstract class NetlinkSocket(NetlinkProtocol protocol) : IDisposable
{
    protected delegate T? Parser<T>(ReadOnlySpan<byte> payload);

    private const int Attempts = 20, BufferBytes = 64 * 1024;

    private readonly SafeFileHandle _socket = Interop.OpenNetlinkSocket((int)protocol);
    private uint _sequence;

    public void Dispose() => _socket.Dispose();

    /// <summary>Each request has its own sequence number, which identifies its responses.</summary>
    protected uint NextSequence() => ++_sequence;

    protected void Change(string operation, byte[] request, int acceptedError = 0)
    {
        try
        {
            Ask(operation, request, NetlinkType.Error);
        }
        catch (NetlinkException e) when (e.Error == acceptedError)
        {
            // The kernel is already in the desired state.
        }
    }

    /// <summary>Returns a list's entries, except those for which <paramref name="parse"/> returns null.</summary>
    protected IReadOnlyList<T> List<T>(string operation, byte[] request, NetlinkType wanted, Parser<T> parse)
    {
        List<T> items = [];
        foreach (ReadOnlyMemory<byte> payload in Ask(operation, request, wanted))
        {
            if (parse(payload.Span) is { } item) items.Add(item);
        }

        return items;
    }

    /// <summary>Repeats the request if the list changed during the dump.</summary>
    protected List<ReadOnlyMemory<byte>> Ask(string operation, byte[] request, NetlinkType wanted)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(BufferBytes); // a node has a socket for each task
        try
        {
            for (int attempt = 0; attempt < Attempts; attempt++)
            {
                Interop.Send(_socket, request);
                NetlinkAnswer answer = new(_sequence, wanted);
                while (!answer.IsCompleteWith(buffer.AsSpan(0, Interop.Receive(_socket, buffer)).ToArray())) { }
                if (answer.Error != 0) throw new NetlinkException(operation, answer.Error);
                if (!answer.IsInterrupted) return answer.Payloads;
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }

        throw new NetlinkException(operation, NetlinkException.TryAgain);
    }
}
