namespace Cluster.Manager.Raft;

/// <summary>
/// Remembers that other managers reject this one as a former member. A manager that was removed while it was down
/// never hears from a leader again, and would otherwise tell its users that the cluster has none. Thread-safe.
/// </summary>
internal sealed class PeerRejection
{
    /// <summary>Part of a refusal. Refusals are only text, and released managers send these words.</summary>
    public const string LeftGroup = "has left the Raft group permanently";

    /// <inheritdoc cref="LeftGroup"/>
    public const string NotAManager = "is not a manager of this cluster";

    private volatile string? _rejectedBy;

    /// <summary>Null unless a manager has rejected this one since it last connected to any.</summary>
    public string? Explanation =>
        _rejectedBy is { } address
            ? $"this node was removed from the cluster's managers, according to the manager at {address}: use another "
                + "manager; if 'cluster node ls' there does not list this node, run 'cluster node leave --force' here "
                + "and join again"
            : null;

    public void Note(string? address, string reason)
    {
        if (
            reason.Contains(LeftGroup, StringComparison.Ordinal)
            || reason.Contains(NotAManager, StringComparison.Ordinal)
        )
        {
            _rejectedBy = address;
        }
    }

    public void Clear() => _rejectedBy = null;
}
