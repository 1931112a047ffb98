namespace Cluster.Control.Assignments;

/// <summary>A service as others find it, with its tasks, and who is told: every node when it publishes ports, else those on its networks.</summary>
internal sealed class EndpointGroup
{
    public static readonly EndpointGroup Empty = new(ItemGroup.Empty);

    private readonly List<NetworkId> _networks = [];

    /// <param name="items">The service's and its tasks' items; one of them may be missing.</param>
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

    /// <summary>Or was, and connections by every node to its last tasks may go on.</summary>
    public bool IsPublished { get; }

    /// <summary>Also those of tasks of an earlier spec.</summary>
    public IReadOnlyList<NetworkId> Networks => _networks;

    public bool IsOnAnyOf(ValueList<NetworkId> networks)
    {
        foreach (NetworkId network in networks)
        {
            if (_networks.Contains(network)) return true;
        }

        return false;
    }
}
