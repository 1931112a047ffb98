using Cluster.Model.Addresses;

namespace Cluster.Control.Assignments;

/// <summary>What the rows say of networks and of who is found there; null: nothing.</summary>
internal static class EndpointItems
{
    public static AssignmentItem? Of(StoreView view, NetworkId id) => view.GetNetwork(id) is { } network
        ? AssignmentItem.Of(new NetworkAssignment(network.Id, network.Spec.Name, network.Vni, network.Subnet, network.IsIngress)
        {
            Ipv6Subnet = network.Ipv6Subnet,
            IsEncrypted = network.Spec.IsEncrypted,
            Mtu = network.Spec.Mtu,
            IsInternal = network.Spec.IsInternal,
        })
        : null;

    public static AssignmentItem? Of(StoreView view, NodeId id) => view.GetNode(id) is { } node
        ? AssignmentItem.Of(new NodeEndpoint(id, node.DataPathAddress)
        {
            TunnelKeys = node.Description.TunnelKeys,
            SessionAddress = node.Status.NetworkAddress,
        })
        : null;

    public static AssignmentItem? Of(StoreView view, ServiceId id) =>
        EndpointOf(view.GetService(id)) is { } endpoint ? AssignmentItem.Of(endpoint) : null;

    public static AssignmentItem? Of(StoreView view, TaskId id) =>
        EndpointOf(view, view.GetTask(id)) is { } endpoint ? AssignmentItem.Of(endpoint) : null;

    /// <summary>Whether the service is found otherwise: how far its update is, say, concerns nobody else.</summary>
    public static bool IsFoundOtherwise(ServiceRecord? before, ServiceRecord? after) => EndpointOf(before) != EndpointOf(after);

    /// <summary>Whether the task is found otherwise, on a node that is as it was. Most reports of a task change nothing for others.</summary>
    public static bool IsFoundOtherwise(StoreView view, TaskRecord? before, TaskRecord? after) => EndpointOf(view, before) != EndpointOf(view, after);

    /// <summary>Whether the node or its tasks are found otherwise.</summary>
    public static bool IsFoundOtherwise(NodeRecord? before, NodeRecord? after) =>
        before is null || after is null || before.DataPathAddress != after.DataPathAddress
            || before.Status.Address != after.Status.Address
            || before.Status.State == NodeState.Down != (after.Status.State == NodeState.Down)
            || before.Description.TunnelKeys != after.Description.TunnelKeys || before.Description.Attachments != after.Description.Attachments;

    /// <summary>
    /// A container that somebody runs on the node is found like a service with one task and without an address of its own: by its name and aliases.
    /// </summary>
    public static (AssignmentItem Service, AssignmentItem Task)? Of(StoreView view, NodeId id, TaskId container)
    {
        if (view.GetNode(id) is not { } node || node.Description.Attachments.FirstOrDefault(one => one.Id == container) is not { } attached
            || attached.Addresses.IsEmpty) return null;
        ServiceId service = new(container.Value);
        return (
            AssignmentItem.Of(new ServiceEndpoint
            {
                Id = service,
                Name = attached.Name,
                Networks = attached.Networks.Where(static network => !network.Id.IsNone).ToValueList(),
            }),
            AssignmentItem.Of(new TaskEndpoint
            {
                Id = container,
                ServiceId = service,
                NodeId = id,
                NodeAddress = node.DataPathAddress,
                Addresses = attached.Addresses,
                TakesConnections = node.Status.State != NodeState.Down,
            }));
    }

    private static ServiceEndpoint? EndpointOf(ServiceRecord? service)
    {
        if (service is null || (service.Spec.Networks.IsEmpty && service.PublishedPorts.IsEmpty)) return null;
        return new()
        {
            Id = service.Id,
            Name = service.Spec.Name,
            Networks = service.Spec.Networks,
            Addresses = service.Addresses,
            PublishedPorts = service.PublishedPorts,
        };
    }

    /// <summary>A task is found from when it has a node until it has ended, which gives back its addresses.</summary>
    private static TaskEndpoint? EndpointOf(StoreView view, TaskRecord? task)
    {
        if (task is not { NodeId.IsNone: false, Addresses.IsEmpty: false } || task.Status.State < TaskState.Assigned || !task.IsLive()) return null;
        NodeRecord? node = view.GetNode(task.NodeId);
        return new()
        {
            Id = task.Id,
            ServiceId = task.ServiceId,
            Slot = task.SlotNode.IsNone ? task.Slot : 0,
            NodeId = task.NodeId,
            NodeAddress = node is null ? default : node.DataPathAddress,
            Addresses = task.Addresses,
            TakesConnections = task is { Status: { State: TaskState.Running, IsUnhealthy: false }, DesiredState: TaskState.Running }
                && node is { Status.State: not NodeState.Down },
            IsOpening = task is { Status.IsOpening: true, DesiredState: TaskState.Running } && node is { Status.State: not NodeState.Down },
        };
    }
}
