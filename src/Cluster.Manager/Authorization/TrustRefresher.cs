using System.Threading.Channels;
using Cluster.Manager.EventLoop;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Authorization;

/// <summary>
/// Keeps the trusted CAs in sync with the store and re-authorizes open calls. It re-authorizes when a node is removed
/// or its role or key changes, when the roots change, and periodically because certificates expire. It is notified on
/// the event loop and re-authorizes on its own loop.
/// </summary>
internal sealed class TrustRefresher(ManagerEventLoop control, ClusterTrust trust, TimeProvider timeProvider)
{
    /// <summary>A stream can outlive its certificate by this long.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private TrustedRoots? _followed;

    /// <summary>Re-authorizes whenever the outcome may have changed.</summary>
    public async Task RunAsync(Action judgeAgain, CancellationToken ct)
    {
        await using ITimer timer = timeProvider.CreateTimer(_ => _changed.Writer.TryWrite(true), null, Period, Period);
        await foreach (bool _ in _changed.Reader.ReadAllAsync(ct)) judgeAgain();
    }

    /// <summary>Stops following the store.</summary>
    public void Stop() => trust.Follow(null, isNewest: false);

    public void Committed(StoreSnapshot state, IReadOnlyList<Change> changes)
    {
        if (changes.Any(ChangesTrust)) Changed(state);
    }

    /// <summary>
    /// Called when any record may have changed, or the leadership has: a leader's records are the newest.
    /// </summary>
    public void Changed(StoreSnapshot state)
    {
        FollowRoots(state);
        _changed.Writer.TryWrite(true);
    }

    private static bool ChangesTrust(Change change) => change switch
    {
        { Before: NodeRecord, IsDeletion: true } => true,
        { Before: NodeRecord before, After: NodeRecord after } =>
            before.Spec.Role != after.Spec.Role || before.Manager?.RaftMemberId != after.Manager?.RaftMemberId
            || !before.Certificate.PublicKeyDigest.AsSpan().SequenceEqual(after.Certificate.PublicKeyDigest.AsSpan()),
        { After: ClusterRecord after } => (change.Before as ClusterRecord)?.RootGeneration != after.RootGeneration,
        _ => false,
    };

    private void FollowRoots(StoreSnapshot state)
    {
        if (state.Cluster is not { } cluster) return;

        // Another instance would have the chain of every open connection checked again, just when a leader changes.
        if (_followed?.AreThoseOf(cluster) != true) _followed = TrustedRoots.Of(cluster);
        trust.Follow(_followed, control.IsLeading);
    }
}
