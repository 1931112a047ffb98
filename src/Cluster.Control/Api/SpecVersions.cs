using Cluster.Store;

namespace Cluster.Control.Api;

/// <summary>
/// The version of a node or service also rises with its status, which no client can overwrite. Docker's clients do not
/// retry, so a change is out of sequence only if its author may not have seen the present spec.
/// </summary>
internal static class SpecVersions
{
    /// <param name="view">The state.</param>
    /// <param name="meta">The object's metadata.</param>
    /// <param name="writtenAt">The version at which its spec was last written.</param>
    /// <param name="seen">The version that the client has read.</param>
    public static bool HasSeen(StoreView view, ObjectMeta meta, ulong writtenAt, ulong seen)
    {
        if (seen == meta.Version)
        {
            return true;
        }

        // A restore may bring back another spec than the one that the client read before it.
        ulong earliest = Math.Max(Math.Max(writtenAt, meta.CreatedVersion), view.IncarnationStart);
        return earliest <= seen && seen < meta.Version;
    }
}
