namespace Cluster.Control.Api;

/// <summary>Counts the slots of a service that have a running task. A start-first update briefly has two in a slot.</summary>
internal sealed class RunningSlots
{
    private int[] _tasks = [];

    public int Count { get; private set; }

    /// <summary>Each task without a slot counts.</summary>
    public void Add(int slot)
    {
        if (slot >= _tasks.Length) Array.Resize(ref _tasks, Math.Max(slot + 1, 2 * _tasks.Length));
        if (_tasks[slot]++ == 0 || slot == 0) Count++;
    }

    public void Remove(int slot)
    {
        if (--_tasks[slot] == 0 || slot == 0) Count--;
    }
}
