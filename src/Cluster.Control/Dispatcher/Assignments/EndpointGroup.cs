namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// The endpoints of a service and its tasks. They are sent to every node if the service publishes ports, and otherwise
/// to the nodes on its networks.
/// </summary>
internal sealed class EndpointGroup
{
    public static readonly EndpointGroup Empty = new(ItemGroup.Empty);

    private readonly List<NetworkId> _networks = [];

    /// <param name="items">The items of the service and of its tasks; either may be missing.</param>
    public EndpointGroup(ItemGroup items)
    {
        Items = items;
        foreach (AssignmentItem item in items.Items)
        {
            switch (item.Content)
            {
                case ServiceEndpoint service:
                    IsPublished |= !service.PublishedPorts.IsEmpty;
                    foreach (NetworkAttachment network in service.Networks) Add(network.Id);
                    break;
                case TaskEndpoint task:
                    foreach (AttachedAddress address in task.Addresses) Add(address.NetworkId);
                    IsPublished |= task.Addresses.Any(static address => address.NetworkId == NetworkRecord.IngressId);
                    break;
            }
        }

        // A service has few networks, and perhaps thousands of tasks.
        void Add(NetworkId network)
        {
            if (!_networks.Contains(network)) _networks.Add(network);
        }
    }

    public ItemGroup Items { get; }

    /// <summary>
    /// Whether the service publishes ports, or did so and nodes may still have connections to its remaining tasks.
    /// </summary>
    public bool IsPublished { get; }

    /// <summary>The service's networks, including those of tasks with an earlier spec.</summary>
    public IReadOnlyList<NetworkId> Networks => _networks;
}
