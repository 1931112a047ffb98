using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Control.Volumes;
using Cluster.Model.Specs;
using Cluster.Store;

namespace Cluster.Manager.Dispatcher;

/// <summary>Tells this manager's agents at which paths services keep data, so that they report what they have there.</summary>
internal sealed class PathWatchRelay(AgentSessions sessions)
{
    private ValueList<Model.Volumes.WatchedPath> _paths;
    private volatile ManagerMessage? _watch;

    /// <summary>The message for a session that begins, or null if there are no paths. Safe on any thread.</summary>
    public ManagerMessage? Watch => _watch;

    /// <summary>Runs on the event loop.</summary>
    public void Committed(StoreView state, IReadOnlyList<Change> changes)
    {
        if (changes.Any(PathClaims.ChangesWatched))
        {
            Follow(state);
        }
    }

    /// <summary>Runs on the event loop.</summary>
    public void Follow(StoreView state)
    {
        ValueList<Model.Volumes.WatchedPath> paths = PathClaims.Watched(state);
        if (paths == _paths)
        {
            return;
        }

        ManagerMessage message = new() { PathWatch = new() { Paths = { paths.Select(InventoryCodec.ToProto) } } };
        _paths = paths;
        _watch = paths.IsEmpty ? null : message;
        foreach (Model.Objects.NodeRecord node in state.Nodes)
        {
            (sessions.Find(node.Id)?.Stream as AgentStream)?.TrySend(message);
        }
    }
}
