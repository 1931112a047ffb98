namespace Cluster.Control.Scheduler;

/// <summary>
/// One node's share of one service: its active tasks, and the failure times of tasks that are still in the history.
/// It is a struct, because a large cluster has nearly one for each task.
/// </summary>
internal struct ServiceShare
{
    // Sorted. The list is short, because the reaper keeps few terminated tasks per slot. Most shares never need one.
    private List<ClusterTime>? _failures;

    public int Active { get; set; }

    public readonly IReadOnlyList<ClusterTime> Failures => _failures ?? [];

    public readonly bool IsEmpty => Active == 0 && _failures is not { Count: > 0 };

    public void AddFailure(ClusterTime at)
    {
        int index = (_failures ??= []).BinarySearch(at);
        _failures.Insert(index < 0 ? ~index : index, at);
    }

    public readonly void RemoveFailure(ClusterTime at)
    {
        if (_failures?.BinarySearch(at) is >= 0 and int index) _failures.RemoveAt(index);
    }

    public readonly int FailuresSince(ClusterTime time)
    {
        if (_failures is null) return 0;
        int count = 0;
        for (int i = _failures.Count - 1; i >= 0 && _failures[i] >= time; i--) count++;
        return count;
    }
}
