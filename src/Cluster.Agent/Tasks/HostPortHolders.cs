namespace Cluster.Agent.Tasks;

/// <summary>
/// Tracks which task holds each host port on this machine. Managers reassign a port as soon as its task is terminal,
/// which is before the task's network is removed; the next task waits for that here.
/// </summary>
internal sealed class HostPortHolders
{
    private readonly Dictionary<(PortProtocol, int), TaskId> _holders = [];
    private readonly SortedSet<TaskId> _waiting = [];

    /// <summary>Acquires all the ports or none. On failure, returns the port that another task holds.</summary>
    public HostPort? TakeOrFindHeld(TaskId taskId, ValueList<HostPort> ports)
    {
        foreach (HostPort port in ports)
        {
            if (!_holders.TryGetValue(KeyOf(port), out TaskId holder) || holder == taskId) continue;
            _waiting.Add(taskId);
            return port;
        }

        foreach (HostPort port in ports) _holders[KeyOf(port)] = taskId;
        _waiting.Remove(taskId);
        return null;
    }

    /// <summary>Acquires the ports unconditionally, for an existing container that already has them.</summary>
    public void Take(TaskId taskId, ValueList<HostPort> ports)
    {
        foreach (HostPort port in ports) _holders[KeyOf(port)] = taskId;
    }

    public bool Holds(TaskId taskId, ValueList<HostPort> ports)
    {
        foreach (HostPort port in ports)
        {
            if (!_holders.TryGetValue(KeyOf(port), out TaskId holder) || holder != taskId) return false;
        }

        return true;
    }

    /// <summary>
    /// Releases all the task's ports, including those of an earlier assignment, and returns the tasks that may retry.
    /// </summary>
    public IReadOnlyList<TaskId> Release(TaskId taskId)
    {
        _waiting.Remove(taskId);
        (PortProtocol, int)[] held = [.. _holders.Where(port => port.Value == taskId).Select(port => port.Key)];
        foreach ((PortProtocol, int) port in held) _holders.Remove(port);
        return held.Length > 0 && _waiting.Count > 0 ? [.. _waiting] : [];
    }

    private static (PortProtocol, int) KeyOf(HostPort port) => (port.Protocol, port.PublishedPort);
}
