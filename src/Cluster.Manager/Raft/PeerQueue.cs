using System.Threading.Channels;
using Cluster.Raft;
using Cluster.Raft.Messages;

namespace Cluster.Manager.Raft;

/// <summary>
/// The outgoing messages for one member, bounded in bytes. A message that does not fit is dropped, and Raft resends it.
/// The queue is closed while the member is unreachable, because its messages would be stale after a reconnect. Raft's
/// iteration adds to it, and the owner of the right to write reads it.
/// </summary>
internal sealed class PeerQueue
{
    /// <summary>Twice the amount that Raft sends without an acknowledgement.</summary>
    private const long MaxBytes = 32L << 20;

    /// <summary>The size charged for a message in addition to its entries.</summary>
    private const int MessageBytes = 128;

    // The channel is unbounded because the byte count is the limit.
    private readonly Channel<(RaftMessage Message, long Bytes)> _messages =
        Channel.CreateUnbounded<(RaftMessage, long)>(new UnboundedChannelOptions { SingleReader = true, SingleWriter = true });

    private long _bytes;
    private volatile bool _isOpen = true;

    public void Add(RaftMessage message)
    {
        if (!_isOpen) return;
        long bytes = SizeOf(message);
        if (Interlocked.Add(ref _bytes, bytes) > MaxBytes)
        {
            Interlocked.Add(ref _bytes, -bytes);
            return;
        }

        _messages.Writer.TryWrite((message, bytes));
    }

    public bool IsEmpty => Bytes == 0;

    public long Bytes => Volatile.Read(ref _bytes);

    public bool TryTake([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out RaftMessage? message)
    {
        bool isTaken = _messages.Reader.TryRead(out (RaftMessage Message, long Bytes) item);
        if (isTaken) Interlocked.Add(ref _bytes, -item.Bytes);
        message = item.Message;
        return isTaken;
    }

    public void Open() => _isOpen = true;

    public void CloseAndDrop()
    {
        _isOpen = false;
        while (TryTake(out _))
        {
        }
    }

    private static long SizeOf(RaftMessage message)
    {
        long bytes = MessageBytes;
        if (message is not AppendRequest append) return bytes;
        IReadOnlyList<LogEntry> entries = append.Entries;
        for (int i = 0; i < entries.Count; i++) bytes += entries[i].Size;
        return bytes;
    }
}
