using System.Collections.Concurrent;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;
using Google.Protobuf;

namespace Cluster.Manager.Routes;

/// <summary>Asks the ready nodes about their proxies. Safe on any thread.</summary>
internal sealed class NodeProxies(NodeExec nodes, Observed<StoreSnapshot> committed, TimeProvider time)
{
    private const int MaxNodesAtOnce = 64, MaxBytes = 64 << 10, MaxLooks = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3), Pause = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// Returns the status of each ready node, by its name. A node that does not answer has that as its problem.
    /// </summary>
    public async Task<IReadOnlyDictionary<string, V1.ProxyStatus>> AskAsync(CancellationToken ct)
    {
        ConcurrentDictionary<string, V1.ProxyStatus> answers = new(StringComparer.Ordinal);
        await Parallel.ForEachAsync(
            committed.Current.Nodes.Where(static node => node.Status.State == NodeState.Ready),
            new ParallelOptions { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = ct },
            async (node, token) => answers[node.Spec.Name] = await AskAsync(node, token));
        return answers;
    }

    /// <summary>
    /// An ACME server may call any node. A node that stays behind holds the order up only for a while.
    /// </summary>
    /// <returns>Whether all nodes have the challenge.</returns>
    public async Task<bool> WaitForChallengeAsync(string token, CancellationToken ct)
    {
        for (int look = 0; look < MaxLooks; look++)
        {
            if ((await AskAsync(ct)).Values.All(status => status.Challenge == token || status.Challenges.Contains(token))) return true;
            await Task.Delay(Pause, time, ct);
        }

        return false;
    }

    private async Task<V1.ProxyStatus> AskAsync(NodeRecord node, CancellationToken ct)
    {
        V1.ProxyStatus status = new();
        int bytes = 0;
        using CancellationTokenSource timeout = new(Timeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            if (await nodes.ReadAsync(
                new() { NodeId = node.Id.ToString(), ReadProxy = true }, Take, either.Token) is { } error)
                status.Problems.Add(
                    $"it did not report its proxy status; its clusterd may be too old to support routes ({error})");
        }
        catch (Exception e) when (!ct.IsCancellationRequested
            && e is OperationCanceledException or Grpc.Core.RpcException or InvalidProtocolBufferException)
        {
            status.Problems.Add("it does not respond");
        }

        return status;

        Task Take(ByteString part, CancellationToken token)
        {
            if ((bytes += part.Length) <= MaxBytes) status.MergeFrom(part);
            return Task.CompletedTask;
        }
    }
}
