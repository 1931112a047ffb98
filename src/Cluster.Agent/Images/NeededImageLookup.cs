using Cluster.Agent.Runtime;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Agent.Images;

/// <summary>
/// Asks a manager which of this node's images the cluster needs. Nothing is stored on the node, so no restart or
/// outage can leave it with an outdated list. Thread-safe.
/// </summary>
public sealed class NeededImageLookup(TimeProvider timeProvider)
{
    private const int KeysPerCall = 400;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether the machine belongs to a cluster, even if it is locked or its agent does not run.</summary>
    public Func<bool> IsInCluster { get; set; } = static () => false;

    /// <summary>Opens a channel to a manager for one call, or returns null. Null without an agent.</summary>
    public Func<ChannelBase?>? OpenChannel { get; set; }

    /// <summary>Returns the needed images among these, the most important first.</summary>
    /// <param name="keys">Digests and fully qualified names.</param>
    /// <param name="ct">Cancels the call.</param>
    /// <exception cref="RuntimeException">
    /// The node is in a cluster, and got no response. The error is permanent if the manager is too old to respond.
    /// </exception>
    public async Task<IReadOnlyList<ImageUser>> FindAsync(IReadOnlyCollection<string> keys, CancellationToken ct)
    {
        if (keys.Count == 0 || !IsInCluster())
        {
            return [];
        }

        ChannelBase channel = OpenChannel?.Invoke()
            ?? throw new RuntimeException("this node has no session with a manager", IsTemporary: true);
        using IDisposable? owned = channel as IDisposable;
        List<NeededImage> needed = [];
        foreach (string[] part in keys.Chunk(KeysPerCall))
        {
            needed.AddRange((await AskAsync(channel, part, ct)).Images);
        }

        return
        [
            .. needed.OrderBy(static image => image.Rank).Select(static image => new ImageUser(image.Key, image.User)),
        ];
    }

    private async Task<FindNeededImagesResponse> AskAsync(ChannelBase channel, string[] keys, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        FindNeededImagesRequest request = new() { Keys = { keys } };
        try
        {
            ImageRelay.ImageRelayClient client = new(channel);
            return await client.FindNeededImagesAsync(request, cancellationToken: either.Token);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new RuntimeException("the manager runs an older version of clusterd", IsTemporary: false, e);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException)
        {
            ct.ThrowIfCancellationRequested();
            string reason =
                e is RpcException failure && !timeout.IsCancellationRequested
                    ? failure.Status.Detail
                    : "the manager does not respond";
            throw new RuntimeException(reason, IsTemporary: true, e);
        }
    }
}
