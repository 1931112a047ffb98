using Cluster.Agent.Networking;

namespace Cluster.Network.Resets;

/// <summary>
/// Follows the managers' tables, and decides when the connections to an address of a remote task are reset. Pure.
/// </summary>
internal sealed class Departures
{
    /// <summary>How long a replaced task that is still reachable may finish its requests.</summary>
    public const int GraceTicks = 5;

    private readonly Dictionary<AttachedAddress, Departure> _waiting = [];

    /// <summary>Addresses whose node has been down since they last took connections.</summary>
    private readonly HashSet<AttachedAddress> _wereAbsent = [];
    private Dictionary<AttachedAddress, TaskEndpoint> _holders = [];
    private long _tick;

    public bool AreWaiting => _waiting.Count > 0;

    /// <summary>Whether a task has the address, or had it so recently that its grace period lasts.</summary>
    public bool IsKnown(AttachedAddress address) => _holders.ContainsKey(address) || _waiting.ContainsKey(address);

    /// <returns>The addresses that have left the table, and those that cannot wait because a new task has them.</returns>
    public (HashSet<AttachedAddress> Left, HashSet<AttachedAddress> Reused) Follow(NetworkTable table)
    {
        Dictionary<AttachedAddress, TaskEndpoint> before = _holders;
        _holders = new(before.Count);
        HashSet<AttachedAddress> reused = [];
        foreach (TaskEndpoint task in table.Tasks)
        {
            foreach (AttachedAddress address in task.Addresses)
            {
                _holders[address] = task;
                before.Remove(address, out TaskEndpoint? previous);
                if (IsReused(address, previous, task))
                    reused.Add(address);

                if (task.Absence != EndpointAbsence.None)
                    _wereAbsent.Add(address);
                else if (task.TakesConnections)
                    _wereAbsent.Remove(address);

                if (task.Absence != EndpointAbsence.Replaced)
                    _waiting.Remove(address);
                else if (previous?.Absence != EndpointAbsence.Replaced && IsRemote(task))
                    Add(address, task.Id);
            }
        }

        HashSet<AttachedAddress> left = [.. before.Keys.Where(address => IsRemote(before[address]))];
        foreach (AttachedAddress address in left)
        {
            bool wasDrained = !before[address].TakesConnections && !_wereAbsent.Contains(address);
            Add(address, before[address].Id, wasDrained);
        }

        _wereAbsent.ExceptWith(before.Keys);
        return (left, reused);

        // The kernel closes the connections of a local task.
        bool IsRemote(TaskEndpoint task) => task.NodeAddress != table.NodeAddress;
    }

    /// <summary>Begins the grace period of an address, unless it has begun.</summary>
    public void Add(AttachedAddress address, TaskId task, bool wasDrained = false) =>
        _waiting.TryAdd(address, new(task, _tick + GraceTicks, wasDrained));

    /// <summary>Returns the addresses whose grace period ends with this tick, and those of them that were not drained.</summary>
    public (HashSet<AttachedAddress> Due, HashSet<AttachedAddress> Abrupt) Tick()
    {
        _tick++;
        HashSet<AttachedAddress> due = [.. _waiting.Keys.Where(address => _waiting[address].DueTick <= _tick)];
        HashSet<AttachedAddress> abrupt = [.. due.Where(address => !_waiting[address].WasDrained)];
        foreach (AttachedAddress address in due)
            _waiting.Remove(address);
        return (due, abrupt);
    }

    private bool IsReused(AttachedAddress address, TaskEndpoint? previous, TaskEndpoint holder)
    {
        if (previous is null)
            return _waiting.TryGetValue(address, out Departure departure) && departure.Task != holder.Id;

        // On the same node, the new task was reachable before this table came, so some connections may be its own.
        return previous.Id != holder.Id && previous.NodeId != holder.NodeId;
    }

    private readonly record struct Departure(TaskId Task, long DueTick, bool WasDrained);
}
