namespace Cluster.Network.Discovery;

/// <summary>
/// A service's virtual IP on a network, and the addresses of the active tasks that its connections are balanced over.
/// </summary>
internal sealed record VirtualService(IPAddress Address, ValueList<IPAddress> Tasks)
{
    /// <summary>
    /// Whether a service has lost a task, or has got its first. Other changes need no search for flows, which takes
    /// milliseconds in each task of the node.
    /// </summary>
    public static bool MayHaveStuckFlows(IEnumerable<VirtualService> before, IEnumerable<VirtualService> after)
    {
        ILookup<IPAddress, IPAddress> had = before.SelectMany(static service => service.Tasks, static (service, task) => (service.Address, task))
            .ToLookup(static pair => pair.Address, static pair => pair.task);
        return after.Any(service => had.Contains(service.Address) ? had[service.Address].Except(service.Tasks).Any() : service.Tasks.Count > 0);
    }
}
