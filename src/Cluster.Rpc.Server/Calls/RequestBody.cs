using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Rpc.Server.Calls;

/// <summary>
/// Wraps the body of one call as gRPC reads it. Once a message's length is known, it rejects a message above the
/// method's limit and charges a large one to the caller's quota: in a stream until the handler asks for the next,
/// otherwise until the call ends. Small messages and those of methods with their own limit are free, so that a
/// heartbeat never waits; the number of calls bounds them. All messages of unauthenticated clients are charged. gRPC
/// consumes whole messages, so the remaining bytes always start with one.
/// </summary>
/// <param name="stranger">The network of an unauthenticated client, or null if the caller is authenticated.</param>
internal sealed class RequestBody(
    PipeReader body, string method, bool isStream, int? maxMessageBytes, CallQuota quota, string identity, IPAddress? stranger)
    : PipeReader, IRequestBodyPipeFeature, IDisposable
{
    private const int PrefixBytes = 5, LengthAt = 1;
    private const int SmallBytes = 64 << 10;

    private SequencePosition _start;
    private bool _isMessageKnown;
    private long _heldBytes;

    public PipeReader Reader => this;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (isStream && !_isMessageKnown) Hold(0);
        ReadResult result = await body.ReadAsync(cancellationToken);
        Look(result.Buffer);
        return result;
    }

    public override bool TryRead(out ReadResult result)
    {
        if (!body.TryRead(out result)) return false;
        Look(result.Buffer);
        return true;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (!consumed.Equals(_start)) _isMessageKnown = false;
        body.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => body.CancelPendingRead();

    public override void Complete(Exception? exception = null) => body.Complete(exception);

    public void Dispose() => Hold(0);

    private void Look(ReadOnlySequence<byte> buffer)
    {
        _start = buffer.Start;
        if (_isMessageKnown || buffer.Length < PrefixBytes) return;
        Span<byte> prefix = stackalloc byte[PrefixBytes];
        buffer.Slice(0, PrefixBytes).CopyTo(prefix);
        uint length = BinaryPrimitives.ReadUInt32BigEndian(prefix[LengthAt..]);
        _isMessageKnown = true;
        if (length > maxMessageBytes)
            Refuse(new Status(StatusCode.ResourceExhausted, $"{method} takes messages of at most {maxMessageBytes} bytes, not of {length}."));
        if (stranger is not null) Hold(Math.Min(length, SmallBytes)); // more is not taken from them
        else Hold(maxMessageBytes is null && length > SmallBytes ? length : 0);
    }

    private void Hold(long bytes)
    {
        if (bytes == _heldBytes) return;
        long more = bytes - _heldBytes;
        Status verdict = stranger is null ? quota.Hold(identity, more) : quota.HoldUnauthenticated(stranger, more);
        if (verdict.StatusCode != StatusCode.OK) Refuse(verdict);
        _heldBytes = bytes;
    }

    private void Refuse(Status error)
    {
        body.AdvanceTo(_start);
        throw new RpcException(error);
    }
}
