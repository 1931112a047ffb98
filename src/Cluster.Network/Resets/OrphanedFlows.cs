using Cluster.Model.Addresses;

namespace Cluster.Network.Resets;

/// <summary>
/// Finds the connections that wait for a departed task, in the calling thread's network namespace, and deletes their
/// flows. One that the task has closed is left alone, because its other end may still be reading.
/// </summary>
internal static class OrphanedFlows
{
    /// <summary>Takes a node's connections into the mesh: those through published ports, and the proxy's.</summary>
    /// <param name="tasks">The IPv4 ingress addresses of the departed tasks.</param>
    public static List<Connection> TakeFromMesh(IReadOnlyCollection<IPAddress> tasks) =>
        TakeAnsweredBy(tasks, DualStack.Ingress);

    /// <summary>Like <see cref="TakeFromMesh"/>, for tasks of this node, by their bridge addresses.</summary>
    public static List<Connection> TakeFromBridge(IReadOnlyCollection<IPAddress> tasks) =>
        TakeAnsweredBy(tasks, DualStack.Bridge);

    /// <summary>Takes the connections that a task has made to a virtual IP, and that ended at one of these servers.</summary>
    public static List<Connection> TakeThroughVirtualIps(
        IReadOnlyList<NetworkAssignment> networks,
        Predicate<AttachedAddress> isServer
    )
    {
        using NetfilterSocket kernel = new();
        List<Flow> flows = [.. kernel.ListFlows().Where(IsMeant)];
        flows.ForEach(kernel.DeleteUnlessReplaced);
        return flows.ConvertAll(OfClient);

        bool IsMeant(Flow flow) =>
            flow.AwaitsServer
            && !flow.Destination.Equals(flow.AnswersFrom)
            && networks.Any(network => On(network, flow.AnswersFrom) is { } server && isServer(server));
    }

    /// <summary>Takes a task's connections on its overlay networks, as a client and as a server.</summary>
    public static List<Connection> TakeFromTask(
        IReadOnlyList<NetworkAssignment> networks,
        Predicate<AttachedAddress> hasDeparted
    )
    {
        using NetfilterSocket kernel = new();
        List<Connection> connections = [];
        foreach (Flow flow in kernel.ListFlows())
        {
            if (
                networks.Select(network => OrphanOf(flow, network, hasDeparted)).OfType<Connection>().FirstOrDefault()
                is not { } orphan
            )
                continue;
            kernel.DeleteUnlessReplaced(flow);
            connections.Add(orphan);
        }

        return connections;
    }

    private static List<Connection> TakeAnsweredBy(IReadOnlyCollection<IPAddress> tasks, Subnet ipv6)
    {
        using NetfilterSocket kernel = new();
        List<Flow> orphans = kernel.ListAnsweredBy(tasks, ipv6).FindAll(static flow => flow.AwaitsServer);
        orphans.ForEach(kernel.DeleteUnlessReplaced);
        return orphans.ConvertAll(OfClient);
    }

    private static Connection? OrphanOf(Flow flow, NetworkAssignment network, Predicate<AttachedAddress> hasDeparted)
    {
        if (On(network, flow.Client.Address) is not { } client || On(network, flow.AnswersFrom) is not { } server)
            return null;
        if (flow.AwaitsServer && hasDeparted(server))
            return OfClient(flow);
        if (flow.AwaitsClient && hasDeparted(client))
            return new(new IPEndPoint(flow.AnswersFrom, flow.AnswersFromPort), flow.Client);
        return null;
    }

    private static Connection OfClient(Flow flow) => new(flow.Client, new IPEndPoint(flow.Destination, flow.Port));

    /// <summary>Returns the address as the managers know it, or null if it is not on the network.</summary>
    private static AttachedAddress? On(NetworkAssignment network, IPAddress seen)
    {
        NetworkAddress address = NetworkAddress.From(seen);
        Subnet subnet = address.IsV4 ? network.Subnet : network.Ipv6Subnet;
        if (subnet.IsNone || !subnet.Contains(address))
            return null;
        return new AttachedAddress(network.Id, NetworkAddress.FromV4((uint)(address.Value & uint.MaxValue)));
    }
}
