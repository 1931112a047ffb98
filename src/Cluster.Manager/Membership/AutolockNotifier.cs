using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Membership;

/// <summary>
/// Notifies this manager's daemon whenever the committed autolock setting, which decides how managers' keys are
/// encrypted, changes. Runs on the event loop.
/// </summary>
internal sealed class AutolockNotifier(Action<ClusterLock> tell)
{
    private ClusterLock? _told;

    public void Follow(StoreView state)
    {
        if (state.Cluster is not { } cluster || cluster.Lock == _told) return;
        _told = cluster.Lock;
        tell(cluster.Lock);
    }

    public void Follow(StoreSnapshot state, IReadOnlyList<Change> changes)
    {
        if (changes.Any(static change => change.Table == Table.Cluster)) Follow(state);
    }
}
