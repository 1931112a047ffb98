using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.EventLoop;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Manager.NodeRelay;

/// <summary>Queries the nodes in parallel for their containers' resource usage, and relays each response.</summary>
internal sealed class UsageService(
    NodeExec nodes, ManagerEventLoop control, TimeProvider timeProvider) : V1.Usage.UsageBase
{
    private const int MaxNodesAtOnce = 64, MaxBytes = 2 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public override async Task ReadUsage(ReadUsageRequest request, IServerStreamWriter<NodeUsage> responseStream, ServerCallContext context)
    {
        StoreSnapshot view = control.Committed.Current;
        var tasks = request.Service.Length == 0 ? view.Tasks : view.TasksOfService(Lookup.Service(view, request.Service).OrThrow().Id);
        ILookup<NodeId, string> running = tasks.Where(task => task.Status.State == TaskState.Running && !task.NodeId.IsNone)
            .ToLookup(task => task.NodeId, task => task.Id.ToString());
        IEnumerable<NodeId> asked = running.Select(node => node.Key);
        if (request.Machines) asked = asked.Union(view.Nodes.Where(node => node.Status.State == NodeState.Ready).Select(node => node.Id));
        using SemaphoreSlim writing = new(1, 1);
        ParallelOptions options = new() { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = context.CancellationToken };
        await Parallel.ForEachAsync(asked, options, async (node, ct) =>
        {
            NodeUsage usage = await AskAsync(node, running[node].ToHashSet(StringComparer.Ordinal), ct);
            await writing.WaitAsync(ct);
            try
            {
                await responseStream.WriteAsync(usage, ct);
            }
            finally
            {
                writing.Release();
            }
        });
    }

    public override async Task<ExplainScalingResponse> ExplainScaling(
        ExplainScalingRequest request, ServerCallContext context)
    {
        Control.Scaling.ScalingExplanation found =
            (await control.AskAsync(() => control.Core.ExplainScaling(request.Service), context.CancellationToken))
                .OrThrow();
        return new()
        {
            Figures = { found.Figures },
            Replicas = found.Replicas,
            Reason = found.Reason,
            NextAtTicks = found.NextAt.Ticks,
        };
    }

    private async Task<NodeUsage> AskAsync(NodeId node, HashSet<string> wanted, CancellationToken ct)
    {
        NodeUsage answer = new() { NodeId = node.ToString() };
        TaskUsages all = new();
        int bytes = 0;
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            ExecStart start = new() { NodeId = node.ToString(), ReadUsage = true };
            answer.Error = await nodes.ReadAsync(start, (part, _) => Take(part), either.Token) ?? "";
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            answer.Error = "it does not respond";
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidDataException)
        {
            answer.Error = "its response is invalid";
        }

        answer.Machine = all.Machine;
        answer.Tasks.Add(all.Tasks.Where(task => wanted.Remove(task.TaskId)));
        return answer;

        Task Take(ByteString part)
        {
            if ((bytes += part.Length) > MaxBytes) throw new InvalidDataException("more than a node can run");
            all.MergeFrom(part);
            return Task.CompletedTask;
        }
    }
}
