using System.Buffers.Binary;
using Cluster.Raft.Messages;

namespace Cluster.Manager.Raft;

/// <summary>
/// Parses messages from one stream's bytes as they arrive. A message within one chunk references that chunk; a message
/// that spans several is assembled in its own buffer. Only one thread at a time may use it.
/// </summary>
/// <param name="maxMessageBytes">A longer message is rejected before memory is allocated for it.</param>
internal sealed class MessageReader(int maxMessageBytes)
{
    private readonly byte[] _length = new byte[MessageWriter.LengthBytes];
    private int _lengthFilled;
    private byte[]? _message;
    private int _messageFilled;

    /// <summary>Adds the messages that this chunk completes. The chunk must not change afterwards.</summary>
    /// <exception cref="InvalidDataException">The bytes are not valid messages.</exception>
    public void Read(ReadOnlyMemory<byte> piece, List<RaftMessage> messages)
    {
        while (!piece.IsEmpty)
        {
            if (_message is null && !TakeLength(ref piece)) return;
            if (_message is null)
            {
                int length = CheckedLength();
                if (piece.Length >= length)
                {
                    messages.Add(RaftMessageCodec.Decode(piece[..length]));
                    piece = piece[length..];
                    _lengthFilled = 0;
                    continue;
                }

                (_message, _messageFilled) = (new byte[length], 0);
            }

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
