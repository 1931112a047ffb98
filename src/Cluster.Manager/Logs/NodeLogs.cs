using System.Runtime.CompilerServices;
using Cluster.Api.V1;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>
/// Reads the logs of one node's tasks from its agent, over a session on this manager or through the manager that has
/// the session. Safe on any thread.
/// </summary>
internal sealed class NodeLogs(LogBroker broker, Observed<StoreSnapshot> committed, ManagerChannels channels, NodeId self)
{
    /// <summary>Ends with a note if no manager has a session with the node.</summary>
    public async IAsyncEnumerable<LogBatch> ReadAsync(ReadNodeLogsRequest request, [EnumeratorCancellation] CancellationToken ct)
    {
        if (await OpenAsync(request, ct) is { } here)
        {
            await foreach (LogBatch batch in ReadAsync(here, ct)) yield return batch;
            yield break;
        }

        StoreSnapshot view = committed.Current;
        foreach (NodeRecord manager in view.Managers.Where(node => node.Id != self))
        {
            using AsyncServerStreamingCall<LogBatch> call = new Managers.ManagersClient(channels.To(manager.Manager!.Address))
                .ReadNodeLogs(request, cancellationToken: ct);
            bool isThere = false;
            while (await NextAsync(call, isThere, ct) is { } batch)
            {
                isThere = true;
                yield return batch;
            }

            if (isThere) yield break;
        }

        NodeId id = NodeId.TryParse(request.NodeId, out NodeId parsed) ? parsed : default;
        yield return new LogBatch
        {
            Notes = { $"node {NameOf(id)} is not connected: the logs of {request.TaskIds.Count} of its tasks are missing" },
        };
    }

    /// <summary>
    /// Serves another manager, using only a session on this manager. An empty first batch confirms that the session
    /// exists.
    /// </summary>
    public async Task ServeAsync(ReadNodeLogsRequest request, IServerStreamWriter<LogBatch> responses, CancellationToken ct)
    {
        LogSubscription subscription = await OpenAsync(request, ct)
            ?? throw new RpcException(new Status(StatusCode.NotFound, "the node has no session here"));
        try
        {
            await responses.WriteAsync(new LogBatch(), ct);
            await foreach (LogBatch batch in ReadAsync(subscription, ct)) await responses.WriteAsync(batch, ct);
        }
        finally
        {
            broker.Close(subscription);
        }
    }

    private async Task<LogSubscription?> OpenAsync(ReadNodeLogsRequest request, CancellationToken ct)
    {
        if (!NodeId.TryParse(request.NodeId, out NodeId node))
            throw Replies.Refused(Model.ErrorKind.Invalid, $"node_id: '{request.NodeId}' is not an id");
        List<TaskId> tasks = [];
        foreach (string text in request.TaskIds)
            tasks.Add(
                TaskId.TryParse(text, out TaskId task) ? task : throw Replies.Refused(Model.ErrorKind.Invalid, $"task_ids: '{text}' is not an id"));
        return await broker.OpenAsync(node, tasks, request.Follow, request.Tail, request.SinceTicks, ct);
    }

    private async IAsyncEnumerable<LogBatch> ReadAsync(LogSubscription subscription, [EnumeratorCancellation] CancellationToken ct)
    {
        try
        {
            await foreach (LogPublication publication in subscription.Publications.Reader.ReadAllAsync(ct))
            {
                LogBatch batch = new() { Lines = { publication.Lines } };
                if (publication.Error.Length > 0) batch.Notes.Add(publication.Error);
                yield return batch;
            }

            if (subscription.IsBroken)
                yield return new LogBatch { Notes = { $"node {NameOf(subscription.NodeId)} disconnected while sending its logs" } };
        }
        finally
        {
            broker.Close(subscription);
        }
    }

    private string NameOf(NodeId node) => committed.Current.GetNode(node)?.Name ?? "(removed)";

    /// <summary>
    /// Returns null at the end of the stream, or if the called manager has nothing to send or does not answer.
    /// </summary>
    private static async Task<LogBatch?> NextAsync(AsyncServerStreamingCall<LogBatch> call, bool hasBegun, CancellationToken ct)
    {
        try
        {
            return await call.ResponseStream.MoveNext(ct) ? call.ResponseStream.Current : null;
        }
        catch (RpcException) when (!hasBegun && !ct.IsCancellationRequested)
        {
            return null;
        }
    }
}
