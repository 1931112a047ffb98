namespace Cluster.Network.Discovery;

/// <summary>
/// The changes to the maps of <see cref="TaskRuleset"/> when services change. Each task on a node has these maps for
/// all services on its networks, and updating a few elements takes a hundredth of the time of loading a new ruleset.
/// Pure.
/// </summary>
internal sealed record ServiceMapChange(IReadOnlyList<MapElement> Removed, IReadOnlyList<MapElement> Added)
{
    public bool IsEmpty => Removed.Count == 0 && Added.Count == 0;

    public static ServiceMapChange Between(IReadOnlyList<VirtualService> before, IReadOnlyList<VirtualService> after)
    {
        List<MapElement> removed = [], added = [];
        Dictionary<IPAddress, VirtualService> gone = before.ToDictionary(static service => service.Address);
        foreach (VirtualService service in after)
        {
            gone.Remove(service.Address, out VirtualService? known);
            if (service == known) continue;
            Compare(service.Address, known?.Tasks, service.Tasks, removed, added);
        }

        foreach (VirtualService service in gone.Values) Compare(service.Address, service.Tasks, null, removed, added);
        return new ServiceMapChange(removed, added);
    }

    /// <summary>Null means that the service does not exist.</summary>
    private static void Compare(
        IPAddress address, ValueList<IPAddress>? before, ValueList<IPAddress>? after, List<MapElement> removed, List<MapElement> added)
    {
        if (before?.Count != after?.Count)
        {
            if (before is { } tasks) removed.Add(Choice(address, tasks.Count));
            if (after is { } newTasks) added.Add(Choice(address, newTasks.Count));
        }

        for (int number = 0; number < Math.Max(before?.Count ?? 0, after?.Count ?? 0); number++)
        {
            IPAddress? old = TaskAt(before, number), current = TaskAt(after, number);
            if (Equals(old, current)) continue;
            if (old is not null) removed.Add(Task(address, number, old));
            if (current is not null) added.Add(Task(address, number, current));
        }
    }

    private static IPAddress? TaskAt(ValueList<IPAddress>? tasks, int number) => tasks is { } some && number < some.Count ? some[number] : null;

    private static MapElement Choice(IPAddress address, int tasks) =>
        new(NetlinkFamily.Of(address), TaskRuleset.Services, address.GetAddressBytes(), null, TaskRuleset.ChainFor(tasks));

    /// <summary>Numbers that rules compute with are in host byte order.</summary>
    private static MapElement Task(IPAddress address, int number, IPAddress task) =>
        new(NetlinkFamily.Of(address), TaskRuleset.Tasks, [.. address.GetAddressBytes(), .. BitConverter.GetBytes(number)], task.GetAddressBytes());
}
