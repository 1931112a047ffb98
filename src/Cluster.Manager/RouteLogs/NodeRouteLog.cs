using System.Threading.Channels;
using Cluster.Api.RouteLogs;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Logs;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;

namespace Cluster.Manager.RouteLogs;

/// <summary>One node's part of a search. While following, it reconnects and resumes until the node is removed.</summary>
internal sealed class NodeRouteLog(
    NodeRecord node,
    RouteLogPlan plan,
    NodeRouteLogClient client,
    Observed<StoreSnapshot> committed,
    TimeProvider time
)
{
    private const string Down = "is down, so its entries are missing";

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(8);

    private readonly Channel<V1.RouteLogBatch> _history = Channel.CreateBounded<V1.RouteLogBatch>(1);
    private readonly V1.SubscribeRouteLogsRequest _request = plan.RequestFor(node.Id);
    private readonly RouteLogPositions _positions = new();
    private bool _isLive;
    private bool _isMissing;

    /// <summary>Gets what comes after <see cref="History"/>.</summary>
    public required ChannelWriter<V1.RouteLogBatch> Live { private get; init; }

    /// <summary>Limits the queries that wait for their first response.</summary>
    public required SemaphoreSlim Openings { private get; init; }

    public required long BeganTicks { private get; init; }

    public string Name => node.Name;

    /// <summary>Completes when the node has caught up or failed.</summary>
    public ChannelReader<V1.RouteLogBatch> History => _history.Reader;

    /// <summary>Why <see cref="History"/> has ended early, as the rest of a sentence that begins with the node.</summary>
    public string? Failure { get; private set; }

    public bool HasFailedUnexpectedly => Failure is not (null or Down or NodeRouteLogClient.TooOld);

    /// <param name="hasJoined">The node has joined during the search, so it has no history.</param>
    public async Task RunAsync(bool hasJoined, CancellationToken ct)
    {
        try
        {
            _isLive = hasJoined;
            if (hasJoined)
            {
                _request.ClearTail();
            }

            await ReadUntilDoneAsync(ct);
        }
        catch (Exception e)
        {
            // The reader must not wait for this node, or take the end for a complete log.
            _history.Writer.TryComplete(e);
            Live.TryComplete(e);
        }
    }

    private async Task ReadUntilDoneAsync(CancellationToken ct)
    {
        TimeSpan pause = FirstPause;
        while (await ReadAsync(ct) is { } failure)
        {
            bool isRemoved = failure == MissingNodes.Removed;
            if (!_isLive)
            {
                Failure = failure;
                EndHistory();
            }
            else if (!_isMissing || isRemoved)
            {
                pause = FirstPause;
                await Live.WriteAsync(new() { Warnings = { $"node {Name} {failure}" } }, ct);
            }

            _isMissing = true;
            if (!plan.Follows || isRemoved || time.GetUtcNow().UtcTicks > plan.Filter.UntilTicks)
            {
                return;
            }

            await Task.Delay(pause, time, ct);
            pause = pause.DoubledUpTo(MaxPause);
            _positions.Resume(_request, BeganTicks);
        }

        EndHistory();
    }

    private async Task<string?> ReadAsync(CancellationToken ct)
    {
        StoreSnapshot view = committed.Current;
        if (view.GetNode(node.Id) is not { } present)
        {
            return MissingNodes.Removed;
        }

        if (present.Status.State == NodeState.Down)
        {
            return Down;
        }

        await Openings.WaitAsync(ct);
        bool isOpening = true;
        try
        {
            return await client.ReadAsync(
                present,
                plan.QueryOf(_request, view),
                batch =>
                {
                    EndOpening();
                    return TakeAsync(batch, ct);
                },
                ct
            );
        }
        finally
        {
            EndOpening();
        }

        void EndOpening()
        {
            if (isOpening)
            {
                isOpening = false;
                Openings.Release();
            }
        }
    }

    private async Task TakeAsync(V1.RouteLogBatch batch, CancellationToken ct)
    {
        _positions.Advance(batch);
        bool isCaughtUp = batch.CaughtUp;
        batch.CaughtUp = false;
        if (isCaughtUp && _isMissing)
        {
            _isMissing = false;
            batch.Warnings.Add($"node {Name} is connected again, and has caught up");
        }

        if (batch.Entries.Count + batch.Warnings.Count + batch.Positions.Count > 0)
        {
            await (_isLive ? Live : _history.Writer).WriteAsync(batch, ct);
        }

        if (isCaughtUp)
        {
            EndHistory();
        }
    }

    private void EndHistory()
    {
        _isLive = true;
        _history.Writer.TryComplete();
    }
}
