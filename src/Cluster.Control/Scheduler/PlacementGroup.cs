namespace Cluster.Control.Scheduler;

/// <summary>
/// Equivalent tasks that have no node yet: those still to be tried, and those that fit nowhere. For the latter, each
/// node's filter result is kept, so that a node change costs one check and the explanation is always exact.
/// </summary>
internal sealed class PlacementGroup(GroupKey key)
{
    private readonly SortedDictionary<FilterResult, int> _counts = [];
    private byte[] _results = [];
    private string? _reasons;

    public GroupKey Key { get; } = key;

    public SortedSet<PendingTask> Queue { get; } = [];

    public SortedSet<PendingTask> Waiting { get; } = [];

    /// <summary>Null if the filters must be rebuilt from the current service record.</summary>
    public NodeFilters? Filters { get; set; }

    /// <summary>Replaces the nodes' reasons, if it is set.</summary>
    public Members.SlotWait? SlotWait { get; set; }

    /// <summary>The explanation last written to the waiting tasks.</summary>
    public string Explanation { get; set; } = "";

    public ClusterTime ExplainedAt { get; set; }

    /// <summary>Whether some waiting tasks still lack the explanation.</summary>
    public bool MustTell { get; set; }

    public void ForgetResults()
    {
        _counts.Clear();
        _results = [];
        _reasons = null;
    }

    public void SetResult(int ordinal, FilterResult result)
    {
        if (ordinal >= _results.Length)
        {
            if (result == FilterResult.None) return;
            Array.Resize(ref _results, Math.Max(ordinal + 1, _results.Length * 2));
        }

        FilterResult old = new(_results[ordinal]);
        if (old == result) return;
        _results[ordinal] = result.Code;
        _reasons = null;
        if (old != FilterResult.None && --_counts[old] == 0) _counts.Remove(old);
        if (result != FilterResult.None) _counts[result] = _counts.GetValueOrDefault(result) + 1;
    }

    /// <summary>Tries the waiting tasks again.</summary>
    public void Wake()
    {
        Queue.UnionWith(Waiting);
        Waiting.Clear();
        ForgetResults();
    }

    /// <summary>Explains why no node fits, most frequent reason first.</summary>
    public string Explain(NodeSet load) => _reasons ??= Filters is { Data: { IsBound: true } data, ServiceName: var service }
        ? data.Explain(load, service, string.Join("; ", ReasonsByCount()), Filters.Constraints)
        : Reasons();

    /// <summary>Drops the cached reasons, which also describe the state of a node that the task waits for.</summary>
    public void ForgetReasons() => _reasons = null;

    private string Reasons()
    {
        if (_counts.Count == 0) return "no suitable node (the cluster has no nodes)";
        return $"no suitable node ({string.Join("; ", ReasonsByCount())})";
    }

    private IEnumerable<string> ReasonsByCount() => _counts.Where(static c => c.Key != FilterResult.Fits).OrderByDescending(static c => c.Value)
        .ThenBy(static c => c.Key)
        .Select(c => Filters!.Explain(c.Key, c.Value));
}

/// <summary>
/// Identifies tasks that are equivalent for the scheduler: same service and template, same node for a global service,
/// and same slot if each slot has its own volumes.
/// </summary>
internal readonly record struct GroupKey(ServiceId ServiceId, TemplateId Template, NodeId SlotNode, int Slot = 0) : IComparable<GroupKey>
{
    public int CompareTo(GroupKey other)
    {
        int order = ServiceId.CompareTo(other.ServiceId);
        if (order == 0) order = Template.CompareTo(other.Template);
        if (order == 0) order = SlotNode.CompareTo(other.SlotNode);
        return order == 0 ? Slot.CompareTo(other.Slot) : order;
    }
}

/// <summary>
/// A task without a node. If there is room for only some tasks, those that an update waits for (which have no
/// start-after time) go first, so that neither an added slot nor a crash-looping task takes their place.
/// </summary>
internal readonly record struct PendingTask(ClusterTime StartAfter, TaskId Id) : IComparable<PendingTask>
{
    public int CompareTo(PendingTask other) => StartAfter == other.StartAfter ? Id.CompareTo(other.Id) : StartAfter.CompareTo(other.StartAfter);
}
