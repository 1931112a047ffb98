using System.Runtime.CompilerServices;
using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Model.Volumes;
using Google.Protobuf;
using V1 = Cluster.Api.V1;

namespace Cluster.Agent.Import;

/// <summary>Serves the volume actions of <c>cluster import</c>, whose messages are in <c>volume_sync.proto</c>.</summary>
internal sealed class SyncRequests(ISyncTargets targets, TimeProvider time)
{
    private const int PartBytes = 128 << 10;

    /// <summary>A client that is suspended or cut off must not block the volume.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromMinutes(1);

    public async Task<V1.SyncTargetState> CheckAsync(string volume, CancellationToken ct)
    {
        RsyncReceiver.RequireInstalled();
        TargetSpace space = await targets.MeasureAsync(volume, ct);
        return new V1.SyncTargetState
        {
            FreeBytes = space.FreeBytes,
            UsedBytes = space.UsedBytes,
            HasFiles = space.HasFiles,
        };
    }

    public async Task<V1.SyncChanges> FindChangesAsync(V1.VolumeRequest request, CancellationToken ct)
    {
        TargetChanges changes = await targets.FindChangesAsync(request.Volume, MarkOf(request), ct);
        return new V1.SyncChanges
        {
            Count = changes.Count,
            SizeBytes = changes.SizeBytes,
            NewestTicks = changes.Newest.UtcTicks,
            Examples = { changes.Examples },
        };
    }

    public async Task ReceiveAsync(V1.VolumeRequest request, IExecClient client, CancellationToken ct)
    {
        RsyncReceiver.RequireInstalled();
        Labels labels = Labels.From(request.Labels);
        if (VolumeValidator.Validate(labels, null) is { } error)
        {
            throw new RuntimeException(error.Message, IsTemporary: false);
        }

        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await using IAsyncEnumerator<V1.SyncInput> inputs = ReadAsync(client, ending.Token)
            .GetAsyncEnumerator(ending.Token);
        SyncPlan plan = new(request.Volume, labels, MarkOf(request), await ReadFilesAsync(inputs));
        V1.SyncEnd end = new();
        end.Mark = (await targets.WriteAsync(plan, RunRsyncAsync, ct)).UtcTicks;
        await SendAsync(client, new V1.SyncOutput { End = end }, ct);

        async Task RunRsyncAsync(SyncTarget target)
        {
            await using RsyncReceiver rsync = new(target, time);
            Task feeding = FeedAsync(inputs, rsync.Input, target, ending.Token);
            Task responding = RespondAsync(rsync.Output, client, ending.Token);
            try
            {
                await await Task.WhenAny(feeding, responding);
                await responding;
                (end.ExitCode, end.Errors) = await rsync.WaitAsync(ct);
            }
            finally
            {
                await ending.CancelAsync();
                await Task.WhenAll(feeding, responding).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static DateTimeOffset MarkOf(V1.VolumeRequest request) =>
        request.SyncMark >= 0 && request.SyncMark <= DateTimeOffset.MaxValue.UtcTicks
            ? new DateTimeOffset(request.SyncMark, TimeSpan.Zero)
            : throw new RuntimeException("sync_mark: it must be 0 or the mark of a pass", IsTemporary: false);

    /// <summary>Stops at the first message for rsync.</summary>
    private static async Task<Dictionary<string, PlannedFile>> ReadFilesAsync(IAsyncEnumerator<V1.SyncInput> inputs)
    {
        Dictionary<string, PlannedFile> files = new(StringComparer.Ordinal);
        long pathBytes = 0;
        while (await inputs.MoveNextAsync())
        {
            if (!inputs.Current.Rsync.IsEmpty)
            {
                return files;
            }

            foreach (V1.SyncFile file in inputs.Current.Files)
            {
                string? former = file.FormerPath.IsEmpty ? null : file.FormerPath.ToString(Encoding.Latin1);
                files[file.Path.ToString(Encoding.Latin1)] = new PlannedFile(file.IsSettled, file.LinkGroup, former);
                pathBytes += Math.Max(file.Path.Length, file.FormerPath.Length);
            }

            if (SyncLimits.Check(files.Count, pathBytes) is { } excess)
            {
                throw new RuntimeException($"the source has {excess}", IsTemporary: false);
            }
        }

        throw new RuntimeException("rsync has not started at the source", IsTemporary: true);
    }

    private static async Task FeedAsync(
        IAsyncEnumerator<V1.SyncInput> inputs,
        Stream rsync,
        SyncTarget target,
        CancellationToken ct
    )
    {
        do
        {
            target.RequireWritable();
            try
            {
                await rsync.WriteAsync(inputs.Current.Rsync.Memory, ct);
            }
            catch (IOException)
            {
                // rsync has ended, and its output says why.
                return;
            }
        } while (await inputs.MoveNextAsync());

        await rsync.DisposeAsync();
    }

    private static async Task RespondAsync(Stream rsync, IExecClient client, CancellationToken ct)
    {
        byte[] part = new byte[PartBytes];
        while (await rsync.ReadAsync(part, ct) is > 0 and var count)
        {
            await SendAsync(client, new V1.SyncOutput { Rsync = ByteString.CopyFrom(part, 0, count) }, ct);
        }
    }

    private static Task SendAsync(IExecClient client, V1.SyncOutput output, CancellationToken ct) =>
        client.WriteAsync(ContainerStream.Stdout, output.ToByteArray(), ct);

    private async IAsyncEnumerable<V1.SyncInput> ReadAsync(
        IExecClient client,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        using CancellationTokenSource silence = new(MaxSilence, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, silence.Token);
        await using IAsyncEnumerator<ExecInput> inputs = client
            .ReadAsync(either.Token)
            .GetAsyncEnumerator(either.Token);
        while (await HasNextAsync() && inputs.Current is ExecInput.Typed typed)
        {
            // The time that this node needs for a message does not count.
            silence.CancelAfter(Timeout.InfiniteTimeSpan);
            yield return V1.SyncInput.Parser.ParseFrom(typed.Data.Span);
            silence.CancelAfter(MaxSilence);
        }

        async Task<bool> HasNextAsync()
        {
            try
            {
                return await inputs.MoveNextAsync();
            }
            catch (OperationCanceledException) when (silence.IsCancellationRequested)
            {
                throw new RuntimeException(
                    "the node gave up, because the command stopped responding",
                    IsTemporary: true
                );
            }
        }
    }
}
