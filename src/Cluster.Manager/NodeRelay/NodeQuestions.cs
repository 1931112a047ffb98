using Cluster.Api.V1;
using Cluster.Model.Objects;
using Google.Protobuf;
using Grpc.Core;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.NodeRelay;

/// <summary>
/// Puts questions to nodes. The number of nodes for one call, the number of open questions of all calls, the size of
/// an answer and the time are limited, so that a call costs no more in a big cluster. Thread-safe.
/// </summary>
/// <param name="read">See <see cref="NodeExec.ReadAsync"/>.</param>
internal sealed class NodeQuestions(
    Func<ExecStart, Func<ByteString, CancellationToken, Task>, CancellationToken, Task<string?>> read,
    TimeProvider time)
{
    public const int MaxNodes = 256;

    private const int MaxAtOnce = 64, MaxAtOnceForCall = 32, MaxBytes = 1 << 20;

    /// <summary>Long enough for a busy node. Nodes that are down are not asked, so nobody waits for them.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(20), CallTimeout = TimeSpan.FromSeconds(25);

    private readonly SemaphoreSlim _room = new(MaxAtOnce);

    /// <param name="nodes">The most important ones first.</param>
    /// <param name="ask">Returns the question for a node.</param>
    /// <param name="take">Gets each answer, one at a time.</param>
    /// <param name="ct">Cancels the call.</param>
    public Task<NodeCoverage> AskAsync(
        IEnumerable<NodeRecord> nodes, Func<NodeRecord, NodeQuestion> ask, Action<NodeRecord, NodeAnswer> take,
        CancellationToken ct) => AskAsync(nodes, ask, take, limit: null, ct);

    /// <summary>The same, with a shorter time for all answers.</summary>
    public async Task<NodeCoverage> AskAsync(
        IEnumerable<NodeRecord> nodes, Func<NodeRecord, NodeQuestion> ask, Action<NodeRecord, NodeAnswer> take, TimeSpan? limit,
        CancellationToken ct)
    {
        ILookup<bool, NodeRecord> ready = nodes.ToLookup(static node => node.Status.State == NodeState.Ready);
        List<string> silent = [.. ready[false].Take(MaxNodes).Select(static node => node.Spec.Name)];
        Lock turn = new();
        using CancellationTokenSource timeout = new(limit ?? CallTimeout, time);
        ParallelOptions options = new() { MaxDegreeOfParallelism = MaxAtOnceForCall, CancellationToken = ct };
        await Parallel.ForEachAsync(ready[true].Take(MaxNodes), options, async (node, token) =>
        {
            NodeAnswer? answer = await TryAskAsync(node.Id, ask(node), timeout.Token, token);
            lock (turn)
            {
                if (answer is null) silent.Add(node.Spec.Name);
                else take(node, answer);
            }
        });
        return new NodeCoverage
        {
            Silent = { silent.Order(StringComparer.Ordinal).Take(MaxNodes) },
            NotAsked = Math.Max(0, ready[true].Count() - MaxNodes),
        };
    }

    private async Task<NodeAnswer?> TryAskAsync(
        NodeId node, NodeQuestion question, CancellationToken late, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(NodeTimeout, time);
        using CancellationTokenSource any = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, late, ct);
        using MemoryStream answer = new();
        try
        {
            await _room.WaitAsync(any.Token);
            try
            {
                ExecStart start = new() { NodeId = node.ToString(), Question = question };
                if (await read(start, Take, any.Token) is not null) return null;
                return NodeAnswer.Parser.ParseFrom(answer.GetBuffer(), 0, (int)answer.Length);
            }
            finally
            {
                _room.Release();
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested
            && e is OperationCanceledException or RpcException or InvalidProtocolBufferException
                or InvalidDataException)
        {
            return null;
        }

        Task Take(ByteString part, CancellationToken token)
        {
            if (answer.Length + part.Length > MaxBytes) throw new InvalidDataException("the response is too long");
            part.WriteTo(answer);
            return Task.CompletedTask;
        }
    }
}
