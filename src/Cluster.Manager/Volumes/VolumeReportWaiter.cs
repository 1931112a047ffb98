using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Volumes;

/// <summary>
/// Waits until the committed state agrees with nodes on whether they have a volume. A node reports a new or removed
/// volume a moment after the change, and until then the scheduler and the volume commands decide without it.
/// </summary>
/// <param name="committed">This manager's state, which is never ahead of the leader's.</param>
/// <param name="askAsync">Asks a node for the volumes that it has now.</param>
/// <param name="timeProvider">Limits the wait.</param>
internal sealed class VolumeReportWaiter(
    Observed<StoreSnapshot> committed,
    Func<NodeRecord, V1.ListNodeVolumesRequest, CancellationToken, Task<V1.NodeVolumes>> askAsync,
    TimeProvider timeProvider
)
{
    /// <summary>Well below the deadline of a client's call.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private const int MaxNodesAtOnce = 64;

    /// <summary>Waits for the report of a volume that a node has just filled. Returns false if it does not come.</summary>
    public async Task<bool> WaitForNewAsync(NodeRecord node, string volume, CancellationToken ct)
    {
        return Agrees(committed.Current, node.Id, volume, exists: true) || await EndsInTimeAsync(WaitAsync, ct);

        async Task WaitAsync(CancellationToken token)
        {
            bool exists = await WillReportAsync(node, volume, token) ?? true;
            await committed.WhenAsync(view => Agrees(view, node.Id, volume, exists), token);
        }
    }

    /// <summary>Waits for all nodes that respond. Returns whether the volume is on other nodes than in the view.</summary>
    public async Task<bool> WasOutdatedAsync(StoreSnapshot view, string volume, CancellationToken ct)
    {
        if (!VolumeValidator.IsName(volume))
        {
            return false;
        }

        await EndsInTimeAsync(WaitForAllAsync, ct);
        return !NodesWith(view, volume).SequenceEqual(NodesWith(committed.Current, volume));

        Task WaitForAllAsync(CancellationToken token) =>
            Parallel.ForEachAsync(
                view.Nodes.Where(static node => node.Status.State == NodeState.Ready),
                new ParallelOptions { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = token },
                WaitAsync
            );

        async ValueTask WaitAsync(NodeRecord node, CancellationToken token)
        {
            if (await WillReportAsync(node, volume, token) is { } exists)
            {
                await committed.WhenAsync(current => Agrees(current, node.Id, volume, exists), token);
            }
        }
    }

    private static IEnumerable<NodeId> NodesWith(StoreSnapshot view, string volume) =>
        view.Nodes.Where(node => node.Description.Inventory.Has(volume)).Select(static node => node.Id);

    private static bool Agrees(StoreSnapshot view, NodeId node, string volume, bool exists)
    {
        if (view.GetNode(node)?.Description is not { } reported)
        {
            return true;
        }

        if (reported.Inventory.Has(volume))
        {
            return exists;
        }

        // No report will name a volume beyond the end of a truncated list.
        return !exists || reported.MayHaveUnlisted(volume);
    }

    /// <summary>Nodes report the volumes that they have, except anonymous ones. Null if the node does not respond.</summary>
    private async Task<bool?> WillReportAsync(NodeRecord node, string volume, CancellationToken ct)
    {
        V1.NodeVolumes found = await askAsync(node, new() { Volume = volume }, ct);
        return found.Error.Length > 0
            ? null
            : found.Volumes.Any(static one => !one.Labels.ContainsKey(AnonymousVolume.Label));
    }

    private async Task<bool> EndsInTimeAsync(Func<CancellationToken, Task> waitAsync, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            await waitAsync(either.Token);
            return true;
        }
        catch (Exception e) when (timeout.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            return false;
        }
    }
}
