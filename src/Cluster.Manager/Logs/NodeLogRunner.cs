using System.Threading.Channels;
using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Manager.EventLoop;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>
/// Streams the logs of one node's tasks to one reader. With follow, it resumes at its position after the node's session
/// ends or the manager with that session is gone, so no line is lost or duplicated.
/// </summary>
internal sealed class NodeLogRunner(
    NodeLogs logs, Observed<StoreSnapshot> committed, TimeProvider timeProvider, SubscribeLogsRequest request, long tail, NodeId nodeId,
    ChannelWriter<LogBatch> batches)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(0.5), LongestPause = TimeSpan.FromSeconds(8);

    private readonly LogPositions _positions = LogPositions.From(request.Positions);
    private bool _isNews;

    /// <summary>Completes when no more logs will come or the reader has gone.</summary>
    public async Task RunAsync(IReadOnlyList<TaskId> tasks, CancellationToken ct)
    {
        try
        {
            TimeSpan pause = FirstPause;
            while (tasks.Count > 0)
            {
                // For tasks that have already terminated, this read gets all their logs.
                TaskId[] unfinished = request.Follow ? [.. tasks.Where(IsLive)] : [];
                _isNews = false;
                await Task.WhenAll(tasks.GroupBy(task => _positions.LastOf(task.ToString()) is not null).Select(group => ReadAsync([.. group], ct)));
                if (unfinished.Length == 0) return;
                pause = _isNews ? FirstPause : pause.DoubledUpTo(LongestPause);
                await Task.Delay(pause, timeProvider, ct);
                tasks = [.. unfinished.Where(id => committed.Current.GetTask(id) is not null)];
                _positions.BeginAgain();
            }
        }
        catch (OperationCanceledException)
        {
            // The reader has gone.
        }
    }

    private bool IsLive(TaskId id) => committed.Current.GetTask(id) is { } task && !task.Status.State.IsTerminal();

    /// <param name="tasks">The tasks to read. Either all or none of them have already delivered lines.</param>
    private async Task ReadAsync(IReadOnlyList<TaskId> tasks, CancellationToken ct)
    {
        ReadNodeLogsRequest read =
            new() { NodeId = nodeId.ToString(), Follow = request.Follow, Tail = tail, SinceTicks = request.SinceTicks };
        read.TaskIds.Add(tasks.Select(task => task.ToString()));
        if (read.TaskIds.Min(_positions.LastOf) is { } last) (read.Tail, read.SinceTicks) = (-1, last);
        try
        {
            await foreach (LogBatch batch in logs.ReadAsync(read, ct)) await GiveAsync(batch, ct);
        }
        catch (RpcException e) when (!ct.IsCancellationRequested)
        {
            string node = committed.Current.GetNode(nodeId)?.Name ?? "(removed)";
            await GiveAsync(new LogBatch { Notes = { $"the logs of node {node} were interrupted: {e.Status.Detail}" } }, ct);
        }
        catch (RpcException)
        {
            // The reader has gone.
        }
    }

    private async Task GiveAsync(LogBatch batch, CancellationToken ct)
    {
        if (!_positions.Take(batch)) return;
        _isNews = true;
        await batches.WriteAsync(batch, ct);
    }
}
