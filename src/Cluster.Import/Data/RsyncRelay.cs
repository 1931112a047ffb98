using Cluster.Api.V1;
using Cluster.Client.Ssh;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Import.Data;

/// <summary>
/// Connects one run of rsync at the source with a node's receiver, so that the two hosts need not reach each other.
/// Both processes end when their connection to this one does.
/// </summary>
/// <param name="source">Runs rsync.</param>
/// <param name="call">A new call of RunOnVolume.</param>
/// <param name="sent">Gets the length of each part that is sent.</param>
/// <param name="time">The clock.</param>
internal sealed class RsyncRelay(
    ScriptProcess source,
    AsyncDuplexStreamingCall<ExecInput, ExecOutput> call,
    Action<int> sent,
    TimeProvider time
)
{
    private const int PartBytes = 64 << 10;

    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(5);

    /// <exception cref="CliException">The node has refused the request, or has given it up.</exception>
    public async Task<RsyncOutcome> RunAsync(ExecStart start, IEnumerable<SyncFile> files, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task sending = SendAsync(start, files, ending.Token);
        SyncEnd end;
        try
        {
            end = await ReceiveAsync(ct);
        }
        catch (RpcException) when (ct.IsCancellationRequested)
        {
            throw new OperationCanceledException(ct);
        }
        catch (CliException e) when (source.Errors.Trim().Length > 0)
        {
            throw new CliException($"{e.Message} ({ShellText.LastLines(source.Errors, 2)})");
        }
        finally
        {
            await ending.CancelAsync();
            await sending;
        }

        // After a failure, the source may still be writing.
        await source.Input.DisposeAsync();
        await source.Output.CopyToAsync(Stream.Null, ct);
        return new RsyncOutcome(new ScriptResult(await source.WaitAsync(ct), "", source.Errors), end);
    }

    private async Task SendAsync(ExecStart start, IEnumerable<SyncFile> files, CancellationToken ct)
    {
        try
        {
            await call.RequestStream.WriteAsync(new ExecInput { Start = start }, ct);
            await SendFilesAsync(files, ct);
            byte[] part = new byte[PartBytes];
            while (await ReadWithHeartbeatsAsync(part, ct) is > 0 and var count)
            {
                await WriteAsync(new SyncInput { Rsync = ByteString.CopyFrom(part, 0, count) }, ct);
                sent(count);
            }

            await call.RequestStream.WriteAsync(new ExecInput { End = true }, ct);
        }
        catch (Exception e)
            when (e is OperationCanceledException or IOException or InvalidOperationException or RpcException)
        {
            // The response has the reason.
        }
    }

    private async Task SendFilesAsync(IEnumerable<SyncFile> files, CancellationToken ct)
    {
        SyncInput batch = new();
        int batchBytes = 0;
        foreach (SyncFile file in files)
        {
            batch.Files.Add(file);
            batchBytes += file.CalculateSize();
            if (batchBytes >= PartBytes)
            {
                await WriteAsync(batch, ct);
                batch.Files.Clear();
                batchBytes = 0;
            }
        }

        await WriteAsync(batch, ct);
    }

    private async Task<int> ReadWithHeartbeatsAsync(byte[] part, CancellationToken ct)
    {
        Task<int> reading = source.Output.ReadAsync(part, ct).AsTask();
        while (true)
        {
            try
            {
                return await reading.WaitAsync(HeartbeatPeriod, time, ct);
            }
            catch (TimeoutException)
            {
                await WriteAsync(new SyncInput(), ct);
            }
        }
    }

    private Task WriteAsync(SyncInput input, CancellationToken ct) =>
        call.RequestStream.WriteAsync(new ExecInput { Data = input.ToByteString() }, ct);

    private async Task<SyncEnd> ReceiveAsync(CancellationToken ct)
    {
        SyncEnd? end = null;
        await foreach (ExecOutput response in call.ResponseStream.ReadAllAsync(ct))
        {
            // A manager warns if it does not know the volume yet. The service could then start on another node.
            string error = response.Error + response.Stderr.ToStringUtf8();
            if (error.Length > 0)
            {
                throw new CliException(error);
            }

            if (response.HasExitCode && end is not null)
            {
                return end;
            }

            SyncOutput output = SyncOutput.Parser.ParseFrom(response.Stdout);
            end = output.End;
            try
            {
                await source.Input.WriteAsync(output.Rsync.Memory, ct);
                await source.Input.FlushAsync(ct);
            }
            catch (IOException)
            {
                // The script has ended, and its exit code says why.
            }
        }

        throw new CliException("the connection to the node was lost");
    }
}
