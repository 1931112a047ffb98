namespace Cluster.Agent.Tasks;

/// <summary>
/// Tracks which task holds each host port and overlay address on this machine. Managers reassign both as soon as their task
/// is terminal, which is before the task's network is removed; the next task waits for that here.
/// </summary>
internal sealed class NetworkHolders
{
    private readonly Dictionary<Resource, TaskId> _holders = [];
    private readonly Dictionary<TaskId, HashSet<Resource>> _held = [];
    private readonly SortedSet<TaskId> _waiting = [];

    /// <summary>Acquires all that the task needs, or nothing. On failure, names what another task holds.</summary>
    public string? TakeOrFindHeld(StoredTask task)
    {
        foreach (Resource resource in ResourcesOf(task))
        {
            if (_holders.TryGetValue(resource, out TaskId holder) && holder != task.Id)
            {
                _waiting.Add(task.Id);
                return resource.Describe();
            }
        }

        Take(task);
        _waiting.Remove(task.Id);
        return null;
    }

    /// <summary>Acquires unconditionally, for an existing container.</summary>
    public void Take(StoredTask task)
    {
        foreach (Resource resource in ResourcesOf(task))
        {
            _holders[resource] = task.Id;
            _held.TryAdd(task.Id, []);
            _held[task.Id].Add(resource);
        }
    }

    public bool Holds(StoredTask task) =>
        ResourcesOf(task).All(resource => _holders.GetValueOrDefault(resource) == task.Id);

    /// <summary>Releases all that the task has, also from an earlier assignment, and returns the tasks that may retry.</summary>
    public IReadOnlyList<TaskId> Release(TaskId taskId)
    {
        _waiting.Remove(taskId);
        if (!_held.Remove(taskId, out HashSet<Resource>? held))
        {
            return [];
        }

        foreach (Resource resource in held.Where(resource => _holders.GetValueOrDefault(resource) == taskId))
        {
            _holders.Remove(resource);
        }

        return [.. _waiting];
    }

    private static IEnumerable<Resource> ResourcesOf(StoredTask task)
    {
        foreach (HostPort port in task.Assignment?.HostPorts ?? [])
        {
            yield return new(port.Protocol, port.PublishedPort, Address: default);
        }

        // An ingress address exists only in the node's rules, and a running task may get one.
        foreach (AttachedAddress address in task.Assignment?.Addresses ?? [])
        {
            if (address.NetworkId != NetworkRecord.IngressId)
            {
                yield return new(Protocol: default, Port: 0, address);
            }
        }
    }

    /// <summary>Either a host port or an address.</summary>
    private readonly record struct Resource(PortProtocol Protocol, int Port, AttachedAddress Address)
    {
        public string Describe() => Address.NetworkId.IsNone ? $"port {Port}/{Protocol}" : $"address {Address.Address}";
    }
}
