using Cluster.Api.Codec;

namespace Cluster.Agent.Session;

/// <summary>
/// Reassembles an assignment change that arrived in several messages. The change applies as a whole, with the version
/// and digest of its last part.
/// </summary>
internal sealed class AssignmentParts
{
    /// <summary>More items than any cluster has; a manager that sends more is broken.</summary>
    public const int ItemLimit = 2_000_000;

    private readonly List<ManagerMessage.Assignments> _parts = [];
    private int _items;

    /// <returns>The complete change, or null if more parts follow.</returns>
    public ManagerMessage.Assignments? Add(ManagerMessage.Assignments part, bool isMoreComing)
    {
        _items += part.Put.Count + part.Removed.Count;
        if (_items > ItemLimit) throw new CodecException("assignments", $"more than {ItemLimit} items for one node");
        if (_parts.Count > 0 && part.IsComplete) throw new CodecException("assignments.complete", "is set in the first part only");
        _parts.Add(part);
        if (isMoreComing) return null;
        ManagerMessage.Assignments whole = _parts.Count == 1 ? part : Join(part);
        _parts.Clear();
        _items = 0;
        return whole;
    }

    private ManagerMessage.Assignments Join(ManagerMessage.Assignments last) => last with
    {
        IsComplete = _parts[0].IsComplete,
        Put = [.. _parts.SelectMany(part => part.Put)],
        Removed = [.. _parts.SelectMany(part => part.Removed)],
        Observed = [.. _parts.SelectMany(part => part.Observed)],
    };
}
