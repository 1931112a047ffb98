using System.Threading.Channels;
using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>How a node's answer to a query has ended.</summary>
internal enum NodeLogOutcome
{
    Complete,
    NotConnected,
    Disconnected,
    Silent,
    TooOld,
}

/// <summary>
/// Sends one query to one node. A node that stays silent before it has caught up is given up; the time that the
/// reader takes does not count. Thread-safe.
/// </summary>
/// <param name="run">See <see cref="NodeExec.TryRunAsync"/>.</param>
internal sealed class NodeLogClient(
    Func<ExecStart, IAsyncStreamReader<ExecInput>, IAsyncStreamWriter<ExecOutput>, CancellationToken, Task<bool>> run,
    NodeLogs older,
    Observed<StoreSnapshot> committed,
    TimeProvider time
)
{
    /// <summary>A node that searches reports every second, but it may be very busy.</summary>
    public TimeSpan MaxSilence { get; init; } = TimeSpan.FromSeconds(30);

    public async Task<NodeLogOutcome> SearchAsync(
        NodeId node,
        NodeLogQuery query,
        Func<LogBatch, Task> take,
        CancellationToken ct
    )
    {
        using CancellationTokenSource silence = new(MaxSilence, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, ct);
        bool hasAnswered = false;
        bool isCaughtUp = false;
        NodeReader reader = new(
            async (part, _) =>
            {
                silence.CancelAfter(Timeout.InfiniteTimeSpan);
                LogBatch batch = LogBatch.Parser.ParseFrom(part);
                hasAnswered = true;
                isCaughtUp |= batch.CaughtUp;
                await take(batch);
                silence.CancelAfter(isCaughtUp && query.Follow ? Timeout.InfiniteTimeSpan : MaxSilence);
            }
        );
        try
        {
            ExecStart start = new()
            {
                NodeId = node.ToString(),
                TaskId = NodeExec.NoTask,
                LogQuery = query,
            };
            if (!await run(start, reader, reader, either.Token))
            {
                return NodeLogOutcome.NotConnected;
            }

            if (reader.Error is null)
            {
                return NodeLogOutcome.Complete;
            }

            // An older node takes the query for a command in a task that it does not have.
            return hasAnswered ? NodeLogOutcome.Disconnected : NodeLogOutcome.TooOld;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or IOException)
        {
            ct.ThrowIfCancellationRequested();
            return hasAnswered && !silence.IsCancellationRequested
                ? NodeLogOutcome.Disconnected
                : NodeLogOutcome.Silent;
        }
    }

    /// <summary>Reads the query's tasks from a node that is too old to search, and filters their lines here.</summary>
    /// <returns>False if the node has stayed silent.</returns>
    public async Task<bool> ReadOlderAsync(
        NodeId node,
        NodeLogQuery query,
        LogBatchFilter filter,
        Func<LogBatch, Task> take,
        CancellationToken ct
    )
    {
        TimeSpan patience = query.Follow ? Timeout.InfiniteTimeSpan : MaxSilence;
        using CancellationTokenSource silence = new(patience, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, ct);
        Channel<LogBatch> batches = Channel.CreateBounded<LogBatch>(1);
        Task reading = ReadAllAsync(node, query, batches.Writer, either.Token);
        try
        {
            await foreach (LogBatch batch in batches.Reader.ReadAllAsync(ct))
            {
                silence.CancelAfter(Timeout.InfiniteTimeSpan);
                filter.Apply(batch);
                await take(batch);
                silence.CancelAfter(patience);
            }

            return !silence.IsCancellationRequested;
        }
        finally
        {
            await either.CancelAsync();
            await reading;
        }
    }

    private async Task ReadAllAsync(
        NodeId node,
        NodeLogQuery query,
        ChannelWriter<LogBatch> batches,
        CancellationToken ct
    )
    {
        SubscribeLogsRequest request = new()
        {
            Follow = query.Follow,
            SinceTicks = query.SinceTicks,
            Positions = { query.Positions },
        };
        TaskId[] tasks = [.. query.TaskIds.Select(static id => TaskId.TryParse(id, out TaskId task) ? task : default)];
        try
        {
            await new NodeLogRunner(older, committed, time, request, query.Tail, node, batches).RunAsync(tasks, ct);
        }
        finally
        {
            batches.TryComplete();
        }
    }
}
