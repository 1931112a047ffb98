namespace Cluster.Control.Scheduler;

/// <summary>Assigns small numbers to nodes for use as array indexes. The numbers affect no decision.</summary>
internal sealed class NodeOrdinals
{
    private readonly Dictionary<NodeId, int> _ordinals = [];
    private readonly Stack<int> _free = new();
    private int _next;

    public bool IsEmpty => _ordinals.Count == 0;

    public int GetOrAdd(NodeId id)
    {
        if (_ordinals.TryGetValue(id, out int ordinal)) return ordinal;
        return _ordinals[id] = _free.TryPop(out ordinal) ? ordinal : _next++;
    }

    public bool TryGet(NodeId id, out int ordinal) => _ordinals.TryGetValue(id, out ordinal);

    /// <summary>Frees the node's number for reuse. The caller has cleared the data at that index.</summary>
    public void Remove(NodeId id)
    {
        if (_ordinals.Remove(id, out int ordinal)) _free.Push(ordinal);
    }

    public void Clear()
    {
        _ordinals.Clear();
        _free.Clear();
        _next = 0;
    }
}
