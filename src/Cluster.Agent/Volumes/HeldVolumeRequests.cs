using System.Diagnostics.CodeAnalysis;
using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Api.V1;
using Google.Protobuf;
using ExecInput = Cluster.Agent.Runtime.ExecInput;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Serves the requests whose effect lasts as long as their client does. A client that is killed, suspended or cut off
/// therefore leaves neither a partial restore nor a stopped service behind.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore never creates a wait handle.")]
internal sealed class HeldVolumeRequests(IVolumeFiles files, StandaloneContainers? containers, TimeProvider time)
{
    /// <summary>Managers accept 1 MiB from a node in one message.</summary>
    private const int MaxViewsBytes = 1000 << 10;

    /// <summary>A long upload or download should outlast a short suspension of its client.</summary>
    private static readonly TimeSpan StageSilence = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan CloseSilence = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _pauseTurn = new(1, 1);

    public async Task StageAsync(VolumeRequest request, IExecClient client, CancellationToken ct)
    {
        await using IVolumeStage stage = await files.StageAsync(request.Volume, request.SizeBytes, ct);
        await SendAsync(
            client,
            new VolumeStage
            {
                Id = stage.Id,
                Path = stage.Path,
                LeasePath = stage.LeasePath,
                Label = stage.Id,
            },
            ct
        );
        await WhileHeardAsync(client, StageSilence, stage.WatchAsync, ct);
    }

    public Task ViewAsync(VolumeRequest request, IExecClient client, CancellationToken ct) =>
        request.Places.Count > 0
            ? CopyWhileHeardAsync(
                request,
                client,
                StageSilence,
                (shared, heard) => HoldViewsAsync(request.Places, client, shared, heard),
                ct
            )
            : throw new RuntimeException("the request names no volume and no path", IsTemporary: false);

    /// <summary>Runs a copy whose result stays. It needs its client only to meet other nodes.</summary>
    public async Task CopyAsync(
        VolumeRequest request,
        IExecClient client,
        Func<ISharedPause, CancellationToken, Task> copyAsync,
        CancellationToken ct
    )
    {
        if (!request.SharesPause)
        {
            await copyAsync(ISharedPause.None, ct);
            return;
        }

        if (!await CopyWhileHeardAsync(request, client, Timeout.InfiniteTimeSpan, copyAsync, ct))
        {
            throw new RuntimeException("the command ended before the copy was complete", IsTemporary: true);
        }
    }

    public async Task CloseAsync(string volume, IExecClient client, CancellationToken ct)
    {
        // Nothing would start a standalone container again.
        bool hasStandaloneUser =
            containers?.All.Any(one =>
                one.Container.Status.State is LocalState.Starting or LocalState.Running or LocalState.Restarting
                && one.Container.Needs.Volumes.Contains(volume)
            ) == true;
        if (hasStandaloneUser)
        {
            throw new RuntimeException(
                $"volume {volume} is in use by a standalone container: stop it first with 'cluster stop'",
                IsTemporary: false
            );
        }

        using IDisposable closed = files.Close(volume);
        await WhileHeardAsync(client, CloseSilence, heard => ReportUsageAsync(volume, client, heard), ct);
    }

    private static Task SendAsync(IExecClient client, IMessage message, CancellationToken ct) =>
        client.WriteAsync(ContainerStream.Stdout, message.ToByteArray(), ct);

    private static VolumeView ToProto(PlaceView view) =>
        new()
        {
            Place = view.Place,
            Path = view.Path,
            Tags = { view.Tags },
            Error = view.Error,
            IsFile = view.IsFile,
            Entries = view.Entries,
        };

    private async Task HoldViewsAsync(
        IReadOnlyList<string> places,
        IExecClient client,
        ISharedPause shared,
        CancellationToken ct
    )
    {
        await using IPlaceViews held = await files.Places.ViewAsync(places, shared, ct);
        VolumeViews answer = new() { Views = { held.Views.Select(ToProto) } };
        if (answer.CalculateSize() > MaxViewsBytes)
        {
            throw new RuntimeException(
                $"the names and labels of {places.Count} volumes and paths are too long for one snapshot: select fewer",
                IsTemporary: false
            );
        }

        await SendAsync(client, answer, ct);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, ct);
    }

    private async Task ReportUsageAsync(string volume, IExecClient client, CancellationToken ct)
    {
        if (await files.IsInUseAsync(volume, ct))
        {
            await SendAsync(client, new VolumeUsage { State = VolumeUsage.Types.State.InUse }, ct);
            while (await files.IsInUseAsync(volume, ct))
            {
                await Task.Delay(PollPeriod, time, ct);
            }
        }

        await SendAsync(client, new VolumeUsage { State = VolumeUsage.Types.State.Unused }, ct);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, ct);
    }

    private Task<bool> CopyWhileHeardAsync(
        VolumeRequest request,
        IExecClient client,
        TimeSpan maxSilence,
        Func<ISharedPause, CancellationToken, Task> copyAsync,
        CancellationToken ct
    )
    {
        if (!request.SharesPause)
        {
            return WhileHeardAsync(client, maxSilence, heard => copyAsync(ISharedPause.None, heard), ct);
        }

        SharedPauseClient shared = new(client, _pauseTurn);
        return WhileHeardAsync(client, maxSilence, CopyInTurnAsync, ct, shared.Receive);

        async Task CopyInTurnAsync(CancellationToken heard)
        {
            // The copy begins by locking its volumes.
            await shared.WaitForTurnAsync(heard);
            await copyAsync(shared, heard);
        }
    }

    /// <summary>Runs work until it ends, or until the client ends the call or falls silent.</summary>
    /// <returns>False if the client has ended the call first.</returns>
    private async Task<bool> WhileHeardAsync(
        IExecClient client,
        TimeSpan maxSilence,
        Func<CancellationToken, Task> work,
        CancellationToken ct,
        Action<ExecInput>? receive = null
    )
    {
        using CancellationTokenSource silence = new(maxSilence, time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, silence.Token);
        Task working = work(ending.Token);
        Task listening = ListenAsync();
        Task first = await Task.WhenAny(working, listening);
        await ending.CancelAsync();
        await Task.WhenAll(working, listening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (silence.IsCancellationRequested)
        {
            throw new RuntimeException("the node gave up, because the command stopped responding", IsTemporary: true);
        }

        await first;
        return first == working;

        async Task ListenAsync()
        {
            await foreach (ExecInput input in client.ReadAsync(ending.Token))
            {
                silence.CancelAfter(maxSilence);
                receive?.Invoke(input);
            }
        }
    }
}
