using System.Security.Authentication;
using Cluster.Api.V1;
using Cluster.Model.Hashing;
using Cluster.Raft.Messages;
using Cluster.Raft.Storage;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Raft;

/// <summary>
/// Sends one snapshot to one member, over a separate connection so that heartbeats do not wait behind it. An
/// interrupted transfer resumes at the receiver's offset. After several attempts in a row without progress it is
/// abandoned, and Raft starts over with the newest snapshot.
/// </summary>
internal sealed partial class SnapshotSender(
    InstallSnapshot install, PeerOptions options, PeerBook book, IRaftStorage storage, RaftHost raft, ILogger<SnapshotSender> logger)
{
    public const int ChunkBytes = 256 << 10;

    private const int MaxFruitlessAttempts = 10;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    private readonly Random _jitter = new(options.Random.Next());
    private int _failures;
    private volatile TaskCompletionSource _nudge = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _reached = -1;
    private string? _toldReason;

    /// <summary>Ends the retry delay, because the member has made contact or moved. Safe on any thread.</summary>
    public void Nudge() => _nudge.TrySetResult();

    /// <summary>
    /// Reports the outcome to Raft at the end, unless it is cancelled: Raft has then dropped the transfer or started
    /// another.
    /// </summary>
    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            bool succeeded = await TransferAsync(ct);
            if (succeeded) LogSent(logger, install.Snapshot.Index, install.To.ToString());
            await raft.PostAsync(core => core.ReportSnapshot(install.To, succeeded), ct);
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // Nothing to report.
        }
        catch (Exception e)
        {
            // Raft sends nothing else to the member until it knows the outcome.
            LogFailed(logger, install.Snapshot.Index, install.To.ToString(), e);
            await raft.PostAsync(core => core.ReportSnapshot(install.To, succeeded: false), CancellationToken.None);
        }
    }

    private async Task<bool> TransferAsync(CancellationToken ct)
    {
        try
        {
            // Keep the file open, because a later snapshot may replace it during the transfer.
            await using Stream content = storage.OpenSnapshot(install.Snapshot);
            for (int fruitless = 0; fruitless < MaxFruitlessAttempts;)
            {
                _nudge = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                long before = _reached;
                if (await TryAsync(content, ct)) return true;
                if (_reached > before)
                {
                    fruitless = 0;
                    _failures = 0;
                }
                else
                {
                    fruitless++;
                }

                await PauseAsync(ct);
            }
        }
        catch (RaftStorageException e)
        {
            TellOfCut(e.Message);
        }

        return false;
    }

    private async Task<bool> TryAsync(Stream content, CancellationToken ct)
    {
        if (book.AddressOf(install.To) is not { } address) return false;
        using CancellationTokenSource attempt = CancellationTokenSource.CreateLinkedTokenSource(ct);
        try
        {
            await using RpcChannel channel = PeerChannels.Open(options, address);
            using AsyncDuplexStreamingCall<SnapshotPart, SnapshotProgress> call = new RaftPeers.RaftPeersClient(channel)
                .SendSnapshot(cancellationToken: attempt.Token);
            SnapshotOffer offer = new()
            {
                Header = PeerHeaders.Of(options, install.To),
                Message = ByteString.CopyFrom(RaftMessageCodec.Encode(install)),
                Length = (ulong)content.Length,
            };
            await call.RequestStream.WriteAsync(new SnapshotPart { Offer = offer }, attempt.Token);
            SnapshotProgress first = await NextAsync(call, attempt.Token);
            if (first.Offset > (ulong)content.Length) throw new InvalidDataException($"it has {first.Offset} of {content.Length} bytes");
            content.Position = _reached = (long)first.Offset;

            // If the receiver has ended the transfer, a write may block forever.
            Task<bool> ended = call.ResponseStream.MoveNext(attempt.Token);
            Task sent = SendChunksAsync(call.RequestStream, content, attempt.Token);
            await RequestParts.WriteUnlessAnsweredAsync(sent, ended);
            return await ended.WaitAsync(AnswerTimeout, options.TimeProvider, attempt.Token)
                ? call.ResponseStream.Current.Installed
                : throw new InvalidDataException("it has ended the transfer");
        }
        catch (Exception e) when (IsEnvironmental(e))
        {
            ct.ThrowIfCancellationRequested();
            TellOfCut(e is RpcException rpc ? rpc.Status.Detail : e.Message);
            return false;
        }
        finally
        {
            await attempt.CancelAsync();
        }
    }

    /// <summary>Logs a failure only once, since every attempt may fail for the same reason.</summary>
    private void TellOfCut(string reason)
    {
        if (reason == _toldReason) return;
        _toldReason = reason;
        LogCut(logger, install.Snapshot.Index, install.To.ToString(), reason);
    }

    private static bool IsEnvironmental(Exception e) =>
        e is RpcException or OperationCanceledException or TimeoutException or IOException or AuthenticationException or FormatException
            or InvalidDataException;

    private static async Task SendChunksAsync(IClientStreamWriter<SnapshotPart> stream, Stream content, CancellationToken ct)
    {
        byte[] buffer = new byte[ChunkBytes];
        while (content.Position < content.Length)
        {
            ulong offset = (ulong)content.Position;
            int count = await content.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, ct);
            SnapshotChunk chunk = new()
            {
                Offset = offset,
                Data = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, count)),
                Checksum = Crc32C.Of(buffer.AsSpan(0, count)),
            };
            await stream.WriteAsync(new SnapshotPart { Chunk = chunk }, ct);
        }

        await stream.CompleteAsync();
    }

    private async Task<SnapshotProgress> NextAsync(AsyncDuplexStreamingCall<SnapshotPart, SnapshotProgress> call, CancellationToken ct)
    {
        bool isThere = await call.ResponseStream.MoveNext(ct).WaitAsync(AnswerTimeout, options.TimeProvider, ct);
        return isThere ? call.ResponseStream.Current : throw new InvalidDataException("it has ended the transfer");
    }

    private async Task PauseAsync(CancellationToken ct)
    {
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(ct);
        TimeSpan delay = PeerOptions.ReconnectDelay(++_failures, _jitter);
        await Task.WhenAny(Task.Delay(delay, options.TimeProvider, waiting.Token), _nudge.Task);
        await waiting.CancelAsync();
        ct.ThrowIfCancellationRequested();
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Sent the snapshot at index {Index} to manager {Member}")]
    private static partial void LogSent(ILogger logger, ulong index, string member);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The snapshot at index {Index} could not be sent to manager {Member} yet: {Reason}")]
    private static partial void LogCut(ILogger logger, ulong index, string member, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Sending the snapshot at index {Index} to manager {Member} failed unexpectedly")]
    private static partial void LogFailed(ILogger logger, ulong index, string member, Exception error);
}
