using Cluster.Api.V1;
using Cluster.DockerApi.Streams;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>Relays bytes in both directions between a Docker client's connection and a process.</summary>
internal sealed class AttachedClient(ApiCall call, AsyncDuplexStreamingCall<ExecInput, ExecOutput> process, bool isTty, TimeProvider clock)
{
    public required bool HasInput { get; init; }

    public bool HasOutput { get; init; } = true;

    public bool HasErrors { get; init; } = true;

    /// <summary>The lines that were printed before, which are sent first; null: they are not wanted.</summary>
    public IAsyncStreamReader<LogBatch>? Log { get; init; }

    /// <summary>The connection ends after <see cref="Log"/>.</summary>
    public bool IsOnlyLog { get; init; }

    /// <summary>Whether output is sent without frames. For an exec, the client decides this when it starts it.</summary>
    public required bool IsRaw { get; init; }

    /// <summary>The keys that detach the client from a terminal. Empty means the default.</summary>
    public required byte[] Keys { get; init; }

    /// <summary>Called when the client detaches, before the call to the process ends.</summary>
    public Func<Task>? OnDetachAsync { get; init; }

    /// <summary>Runs until the process exits, or the client detaches or is found to have gone.</summary>
    public async Task ServeAsync()
    {
        try
        {
            using RawConnection client = await call.TakeConnectionAsync(LogAnswer.TypeOf(IsRaw, call.Version), clock);
            await CarryAsync(client);
            await client.EndAsync();
        }
        catch (IOException)
        {
            // The client left before anything was relayed.
        }
    }

    private async Task CarryAsync(RawConnection client)
    {
        using CancellationTokenSource ending = new(), gone = new();
        Task typing = HasInput ? TypeAsync(client, gone, ending.Token) : Task.CompletedTask;
        try
        {
            LogFrames frames = new(serviceId: "", IsRaw, withTimes: false, withDetails: false);
            while (Log is not null && await Log.MoveNext(gone.Token))
            {
                foreach (LogLine line in Log.Current.Lines.Where(
                    line => line.Stream == LogStream.Stderr ? HasErrors : HasOutput))
                    await client.WriteAsync(frames.Of(line), CancellationToken.None);
            }

            while (!IsOnlyLog && await process.ResponseStream.MoveNext(gone.Token))
            {
                ExecOutput printed = process.ResponseStream.Current;
                if (HasOutput) await WriteAsync(client, LogFrames.Output, printed.Stdout);
                if (HasErrors) await WriteAsync(client, LogFrames.Errors, printed.Stderr);
                if (printed.Error.Length > 0) await WriteAsync(client, LogFrames.Errors, ByteString.CopyFromUtf8(printed.Error + "\n"));
                if (printed.HasExitCode || printed.Error.Length > 0) break;
            }
        }
        catch (Exception e) when (e is IOException or RpcException or OperationCanceledException)
        {
            // One side has gone, which ends the stream for the other.
        }

        await ending.CancelAsync();
        await typing;
    }

    private async Task WriteAsync(RawConnection client, byte stream, ByteString data)
    {
        if (data.Length > 0) await client.WriteAsync(IsRaw ? data.Memory : LogFrames.Frame(stream, data.Span), CancellationToken.None);
    }

    /// <summary>
    /// Forwards input, and never throws. A closed terminal is hung up, because its process might otherwise wait for
    /// input forever.
    /// </summary>
    private async Task TypeAsync(RawConnection client, CancellationTokenSource gone, CancellationToken ct)
    {
        try
        {
            // Without a terminal the input is data, in which any bytes may occur.
            DetachKeys? keys = isTty ? new DetachKeys(Keys) : null;
            await foreach (ReadOnlyMemory<byte> typed in client.ReadAsync(ct))
            {
                await SendAsync(keys is null ? typed : keys.Filter(typed.Span), ct);
                if (keys is not { ArePressed: true }) continue;
                await DetachAsync(gone);
                return;
            }

            if (keys is not null) await SendAsync(keys.Held, ct);
            await process.RequestStream.WriteAsync(new ExecInput { End = true }, ct);
            if (!isTty) return;
            await client.WhenGoneAsync(ct);
            await gone.CancelAsync();
        }
        catch (Exception e) when (e is IOException or RpcException or OperationCanceledException or InvalidOperationException)
        {
            // The process has exited.
        }
    }

    private async Task SendAsync(ReadOnlyMemory<byte> typed, CancellationToken ct)
    {
        if (typed.Length > 0) await process.RequestStream.WriteAsync(new ExecInput { Data = ByteString.CopyFrom(typed.Span) }, ct);
    }

    private async Task DetachAsync(CancellationTokenSource gone)
    {
        try
        {
            if (OnDetachAsync is not null) await OnDetachAsync();
        }
        finally
        {
            await gone.CancelAsync();
        }
    }
}
