using System.Threading.Channels;
using Cluster.Api.V1;
using Cluster.Manager.EventLoop;
using Cluster.Model.Logs;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>
/// One reader's search of the cluster's logs. No record says which nodes retain the logs of removed tasks, so all are
/// asked. Their lines are merged by time until all have caught up; later lines are passed on as they arrive.
/// </summary>
internal sealed class ClusterLogSearch(
    LogSelection selection,
    NodeLogClient nodes,
    Observed<StoreSnapshot> committed,
    TimeProvider time
)
{
    private const int MaxOpenings = 64;
    private const int MaxQueuedBatches = 16;

    /// <summary>The time for the lines just before the end of a range to arrive.</summary>
    private static readonly TimeSpan LastLines = TimeSpan.FromSeconds(2);

    private readonly Channel<LogBatch> _live = Channel.CreateBounded<LogBatch>(MaxQueuedBatches);
    private readonly MissingNodes _missing = new();
    private readonly HashSet<TaskId> _known = [];
    private readonly List<Task> _running = [];

    public async Task RunAsync(IAsyncStreamWriter<LogBatch> responses, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using SemaphoreSlim openings = new(MaxOpenings);
        LogSearchContext context = new(selection, nodes, committed, time, _missing, _live.Writer, openings);
        Task following = Task.CompletedTask;
        try
        {
            await WriteAsync(new LogBatch());
            List<NodeLogSearch> searches = Plan(context, committed.Current);
            _running.AddRange(searches.Select(search => search.RunAsync(ending.Token)));
            await new LogMerger(WriteAsync).RunAsync(searches.Select(static search => search.History), ct);
            if (_missing.ToWarnings() is { Length: > 0 } warnings)
            {
                await WriteAsync(new LogBatch { Warnings = { warnings } });
            }

            if (!selection.Query.Follow)
            {
                return;
            }

            _known.UnionWith(searches.SelectMany(static search => search.Selected));
            following = FollowAsync(context, ending.Token);
            await foreach (LogBatch batch in _live.Reader.ReadAllAsync(ct))
            {
                await WriteAsync(batch);
            }
        }
        finally
        {
            await ending.CancelAsync();
            await following;
            await Task.WhenAll(_running);
        }

        Task WriteAsync(LogBatch batch)
        {
            batch.Searched = true;
            return responses.WriteAsync(batch, ct);
        }
    }

    private List<NodeLogSearch> Plan(LogSearchContext context, StoreSnapshot view)
    {
        ILookup<NodeId, LogSource> listed = TakeNewTasks(view);
        List<NodeLogSearch> searches =
        [
            .. listed.Select(tasks => new NodeLogSearch(context, tasks.Key, [.. tasks], isLater: false)),
        ];
        LogRetention retention = view.Cluster?.Spec.LogRetention ?? default;
        if (selection.Selector.IsEmpty)
        {
            return searches;
        }

        ClusterTime beginning = selection.FindBeginning(view);
        foreach (NodeRecord node in view.Nodes.Where(node => !retention.IsOff && !listed.Contains(node.Id)))
        {
            if (node.Status.State != NodeState.Down)
            {
                searches.Add(new NodeLogSearch(context, node.Id, [], isLater: false));
            }
            else if (node.Status.Since >= beginning)
            {
                _missing.Add(node.Name, node.Status.HasLeft ? MissingNodes.Removed : MissingNodes.Down);
            }
        }

        ClusterTime now = ClusterTime.FromUtc(time.GetUtcNow());
        foreach (
            RemovedNode removed in view.RemovedNodes.Where(node =>
                node.DownSince >= beginning && now - node.RemovedAt < retention.MaxAge
            )
        )
        {
            _missing.Add(removed.Name, MissingNodes.Removed);
        }

        return searches;
    }

    private ILookup<NodeId, LogSource> TakeNewTasks(StoreSnapshot view) =>
        selection
            .TasksIn(view)
            .Where(found => LogsService.HasLogs(found.Task) && _known.Add(found.Task.Id))
            .Select(static found => LogSource.Of(found.Task, found.Service.Spec))
            .ToLookup(static source => source.NodeId);

    /// <summary>Completes the live channel when no more lines will come. Never throws.</summary>
    private async Task FollowAsync(LogSearchContext context, CancellationToken ct)
    {
        using CancellationTokenSource watching = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task following =
            selection.Selector.Services.Count > 0
                ? FollowNewTasksAsync(context, watching.Token)
                : Task.WhenAll(_running);
        Task first = await Task.WhenAny(following, WaitForEndOfRangeAsync(watching.Token));
        _live.Writer.TryComplete(first.Exception?.InnerException);
        await watching.CancelAsync();
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task FollowNewTasksAsync(LogSearchContext context, CancellationToken ct)
    {
        while (true)
        {
            Task next = committed.Next;
            _running.RemoveAll(static search => search.IsCompleted);
            foreach (IGrouping<NodeId, LogSource> tasks in TakeNewTasks(committed.Current))
            {
                _running.Add(new NodeLogSearch(context, tasks.Key, [.. tasks], isLater: true).RunAsync(ct));
            }

            await next.WaitAsync(ct);
        }
    }

    private async Task WaitForEndOfRangeAsync(CancellationToken ct)
    {
        long until = selection.Query.Search.UntilTicks;
        if (until == 0)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, ct);
        }

        // One timer cannot wait for months.
        while (until - time.GetUtcNow().UtcTicks is > 0 and var left)
        {
            await Task.Delay(TimeSpan.FromTicks(Math.Min(left, TimeSpan.TicksPerDay)), time, ct);
        }

        await Task.Delay(LastLines, time, ct);
    }
}
