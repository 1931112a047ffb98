using System.Buffers.Binary;
using Cluster.Raft.Messages;

namespace Cluster.Manager.Raft;

/// <summary>
/// Parses messages from one stream's bytes as they arrive. Each gets a buffer of its own, to which its entries
/// refer for as long as the log holds them. Only one thread at a time may use it.
/// </summary>
/// <param name="maxMessageBytes">A longer message is rejected before memory is allocated for it.</param>
internal sealed class MessageReader(int maxMessageBytes)
{
    private readonly byte[] _length = new byte[MessageWriter.LengthBytes];
    private int _lengthFilled;
    private byte[]? _message;
    private int _messageFilled;

    /// <summary>Adds the messages that this chunk completes.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid messages.</exception>
    public void Read(ReadOnlyMemory<byte> piece, List<RaftMessage> messages)
    {
        while (!piece.IsEmpty)
        {
            if (_message is null && !TakeLength(ref piece)) return;
            if (_message is null) (_message, _messageFilled) = (GC.AllocateUninitializedArray<byte>(CheckedLength()), 0);
            Continue(ref piece, messages);
        }
    }

    private bool TakeLength(ref ReadOnlyMemory<byte> piece)
    {
        int taken = Math.Min(_length.Length - _lengthFilled, piece.Length);
        piece.Span[..taken].CopyTo(_length.AsSpan(_lengthFilled));
        _lengthFilled += taken;
        piece = piece[taken..];
        return _lengthFilled == _length.Length;
    }

    private int CheckedLength()
    {
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(_length);
        if (length == 0 || length > (uint)maxMessageBytes)
            throw new InvalidDataException($"a message of {length} bytes is announced; the limit is {maxMessageBytes}");
        return (int)length;
    }

    private void Continue(ref ReadOnlyMemory<byte> piece, List<RaftMessage> messages)
    {
        int taken = Math.Min(_message!.Length - _messageFilled, piece.Length);
        piece.Span[..taken].CopyTo(_message.AsSpan(_messageFilled));
        _messageFilled += taken;
        piece = piece[taken..];
        if (_messageFilled < _message.Length) return;
        messages.Add(RaftMessageCodec.Decode(_message));
        (_message, _lengthFilled) = (null, 0);
    }
}
