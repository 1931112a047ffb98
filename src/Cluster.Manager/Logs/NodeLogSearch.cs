using System.Threading.Channels;
using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Manager.EventLoop;
using Cluster.Model.Logs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>What the searches of all nodes for one reader share.</summary>
/// <param name="Live">Takes the lines that come after a node has caught up.</param>
/// <param name="Openings">Limits the nodes that have been asked and have not answered yet.</param>
internal sealed record LogSearchContext(
    LogSelection Selection,
    NodeLogClient Nodes,
    Observed<StoreSnapshot> Committed,
    TimeProvider Time,
    MissingNodes Missing,
    ChannelWriter<LogBatch> Live,
    SemaphoreSlim Openings
);

/// <summary>
/// One node's part of a search. The lines that exist go to <see cref="History"/>, and later ones to the live channel.
/// With follow, it resumes after an interruption without losing or repeating a line.
/// </summary>
/// <param name="listed">The node's selected tasks that have a record.</param>
/// <param name="isLater">The tasks started after the search, so all their lines are new.</param>
internal sealed class NodeLogSearch(
    LogSearchContext context,
    NodeId nodeId,
    IReadOnlyList<LogSource> listed,
    bool isLater
)
{
    private const int MaxNoteLength = 300;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(8);

    private readonly Channel<LogBatch> _history = Channel.CreateBounded<LogBatch>(1);
    private readonly NodeLogGuard _guard = new(nodeId, listed, context.Selection);
    private readonly LogPositions _positions = new();
    private readonly long _beganAt = context.Time.GetUtcNow().UtcTicks;
    private bool _isHistoryOver;
    private bool _hasCaughtUp;
    private bool _hasNews;
    private bool _isOpening;

    /// <summary>Ordered by time. It completes when the node has caught up or failed.</summary>
    public ChannelReader<LogBatch> History => _history.Reader;

    /// <summary>The further tasks whose lines the history has. Read it only after the history has completed.</summary>
    public IReadOnlyList<TaskId> Selected => _guard.Selected;

    private bool IsLive => isLater || _isHistoryOver;

    private string Name => context.Committed.Current.GetNode(nodeId)?.Name ?? "(removed)";

    /// <summary>Completes when no more lines will come, or the reader has gone.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            TaskId[] tasks = [.. listed.Select(static source => source.TaskId)];
            TimeSpan pause = FirstPause;
            while (true)
            {
                // For tasks that have already terminated, this read gets all their lines.
                TaskId[] unfinished = context.Selection.Query.Follow ? [.. tasks.Where(IsUnfinished)] : [];
                _hasNews = false;
                bool mayResume = await ReadAsync(QueryFor(tasks), ct);
                EndHistory();
                if (!mayResume || unfinished.Length == 0)
                {
                    return;
                }

                pause = _hasNews ? FirstPause : pause.DoubledUpTo(MaxPause);
                await Task.Delay(pause, context.Time, ct);
                tasks = unfinished;
                _positions.BeginAgain();
            }
        }
        catch (OperationCanceledException) when (ct.IsCancellationRequested)
        {
            // The reader has gone.
        }
        catch (ChannelClosedException)
        {
            // The time range is over.
        }
        catch (Exception e) // the edge: the reader must not wait for this node for ever
        {
            _history.Writer.TryComplete(e);
            context.Live.TryComplete(e);
        }
    }

    private bool IsUnfinished(TaskId id) =>
        context.Committed.Current.GetTask(id) is { } task && !task.Status.State.IsTerminal();

    private NodeLogQuery QueryFor(TaskId[] tasks)
    {
        NodeLogQuery query = context.Selection.Query.Clone();
        query.TaskIds.Add(tasks.Select(static task => task.ToString()));
        foreach (string task in query.TaskIds)
        {
            long position = _positions.LastOf(task) ?? context.Selection.Positions.GetValueOrDefault(task);
            if (position > 0)
            {
                query.Positions.Add(new TaskLogPosition { TaskId = task, AtTicks = position });
            }
        }

        if (IsLive)
        {
            query.Search.ServiceIds.Clear();
            query.Search.Names.Clear();
            query.Search.Stack = "";
        }

        // All lines of a task that has shown none so far are new, unless the reader wanted no old ones.
        if (_hasCaughtUp && !isLater && query.Tail == 0)
        {
            query.SinceTicks = Math.Max(query.SinceTicks, _beganAt);
        }

        if (_hasCaughtUp || isLater)
        {
            query.Tail = -1;
        }

        return query;
    }

    /// <summary>Returns false if there is nothing to resume.</summary>
    private async Task<bool> ReadAsync(NodeLogQuery query, CancellationToken ct)
    {
        NodeLogOutcome outcome = await SearchAsync(query, ct);
        if (outcome != NodeLogOutcome.TooOld)
        {
            await ReportAsync(outcome, query.TaskIds.Count, ct);
            return true;
        }

        context.Missing.Add(Name, MissingNodes.TooOld);
        if (query.Follow)
        {
            EndHistory(); // such a node does not say when it has caught up
        }

        LogBatchFilter filter = new(query.Search, context.Selection.Filter);
        if (!await context.Nodes.ReadOlderAsync(nodeId, query, filter, batch => TakeOlderAsync(batch, ct), ct))
        {
            await ReportAsync(NodeLogOutcome.Silent, query.TaskIds.Count, ct);
        }

        return false;
    }

    private async Task<NodeLogOutcome> SearchAsync(NodeLogQuery query, CancellationToken ct)
    {
        await context.Openings.WaitAsync(ct);
        _isOpening = true;
        try
        {
            return await context.Nodes.SearchAsync(nodeId, query, batch => TakeAsync(batch, ct), ct);
        }
        finally
        {
            EndOpening();
        }
    }

    private async Task TakeAsync(LogBatch answer, CancellationToken ct)
    {
        EndOpening();
        if (!IsLive)
        {
            _guard.Admit(answer.Sources, context.Committed.Current);
        }

        await GiveAsync(_guard.Accept(answer), ct);
        if (answer.Notes is [var failure, ..])
        {
            await ReportAsync(
                $"cannot read its logs ({failure[..Math.Min(failure.Length, MaxNoteLength)]})",
                listed.Count,
                ct
            );
        }

        if (answer.CaughtUp)
        {
            _hasCaughtUp = true;
            EndHistory();
        }
    }

    private Task TakeOlderAsync(LogBatch answer, CancellationToken ct)
    {
        LogBatch batch = _guard.Accept(answer);
        batch.Notes.Add(answer.Notes);
        return GiveAsync(batch, ct);
    }

    private Task ReportAsync(NodeLogOutcome outcome, int tasks, CancellationToken ct) =>
        outcome switch
        {
            NodeLogOutcome.NotConnected => ReportAsync("is not connected", tasks, ct),
            NodeLogOutcome.Disconnected => ReportAsync("disconnected while sending its logs", tasks, ct),
            NodeLogOutcome.Silent => ReportAsync("does not respond", tasks, ct),
            _ => Task.CompletedTask,
        };

    /// <summary>Logs that are known to be missing get a note, and those that may be missing a warning.</summary>
    private Task ReportAsync(string failure, int tasks, CancellationToken ct)
    {
        if (tasks > 0)
        {
            return GiveAsync(
                new LogBatch { Notes = { $"node {Name} {failure}: the logs of {tasks} of its tasks are missing" } },
                ct
            );
        }

        context.Missing.Add(Name, $"{failure}, so logs of removed tasks may be missing");
        return Task.CompletedTask;
    }

    private async Task GiveAsync(LogBatch batch, CancellationToken ct)
    {
        if (_positions.Take(batch))
        {
            _hasNews = true;
            await (IsLive ? context.Live : _history.Writer).WriteAsync(batch, ct);
        }
    }

    /// <summary>Must come before any wait for the reader, who may itself wait for a node that has not been asked.</summary>
    private void EndOpening()
    {
        if (_isOpening)
        {
            _isOpening = false;
            context.Openings.Release();
        }
    }

    private void EndHistory()
    {
        _isHistoryOver = true;
        _history.Writer.TryComplete();
    }
}
