using Cluster.Model.Addresses;
using Cluster.Model.Encryption;
using Cluster.Model.Templates;
using Cluster.Model.Validation;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Builds the assignment items for networks and their endpoints from the records. Each builder returns null if there is
/// no item.
/// </summary>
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
            Encryption = view.Cluster?.Encryption ?? EncryptionStage.Off,
            IsDown = view.Cluster is { Encryption: not EncryptionStage.Off } && node.Status.State == NodeState.Down,
            AnswersProbes = node.Description.FeatureLevel >= FeatureLevels.Fourth,
            HasFirewalls = Teams.TeamRights.HasFirewalls(view),
            Addresses = Teams.TeamRights.HasFirewalls(view) ? node.Description.Addresses : [],
        })
        : null;

    public static AssignmentItem? Of(StoreView view, ServiceId id) =>
        EndpointOf(view.GetService(id)) is { } endpoint ? AssignmentItem.Of(endpoint) : null;

    public static AssignmentItem? Of(StoreView view, TaskId id) =>
        EndpointOf(view, view.GetTask(id)) is { } endpoint ? AssignmentItem.Of(endpoint) : null;

    /// <summary>
    /// Whether the service's endpoint has changed. Other changes, such as update progress, do not matter to other
    /// nodes.
    /// </summary>
    public static bool IsFoundOtherwise(ServiceRecord? before, ServiceRecord? after) => EndpointOf(before) != EndpointOf(after);

    /// <summary>Whether the service's tasks may have other roles now, or other values for the placeholders in their host names.</summary>
    public static bool MayChangeTasks(ServiceRecord? before, ServiceRecord? after) =>
        before?.Spec.Name != after?.Spec.Name || before?.Spec.Labels != after?.Spec.Labels
        || before?.Spec.HasMembers() != after?.Spec.HasMembers();

    /// <summary>
    /// Whether the task's endpoint has changed, assuming that its node has not. Most status updates do not change it.
    /// </summary>
    public static bool IsFoundOtherwise(StoreView view, TaskRecord? before, TaskRecord? after) => EndpointOf(view, before) != EndpointOf(view, after);

    /// <summary>Whether the endpoints of the node or its tasks have changed.</summary>
    public static bool IsFoundOtherwise(NodeRecord? before, NodeRecord? after) =>
        before is null || after is null || before.DataPathAddress != after.DataPathAddress
            || before.Status.Address != after.Status.Address || before.Spec.Name != after.Spec.Name
            || before.Description.Os != after.Description.Os || before.Description.FeatureLevel != after.Description.FeatureLevel
            || before.Description.Architecture != after.Description.Architecture || before.Description.Addresses != after.Description.Addresses
            || before.Status.State == NodeState.Down != (after.Status.State == NodeState.Down)
            || before.Description.TunnelKeys != after.Description.TunnelKeys || before.Description.Attachments != after.Description.Attachments;

    /// <summary>
    /// A standalone container is discovered by its name and aliases, like a service with one task and no virtual IP.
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
                Absence = node.Status.State == NodeState.Down ? EndpointAbsence.ServesIfReachable : EndpointAbsence.None,
            }));
    }

    private static ServiceEndpoint? EndpointOf(ServiceRecord? service)
    {
        if (service is null) return null;

        // Nodes end the connections of a removed port, and let those of a removed service finish.
        bool hadPorts = service.PreviousSpec is { Ports.IsEmpty: false };
        if (service.Spec.Networks.IsEmpty && service.PublishedPorts.IsEmpty && !hadPorts) return null;
        return new()
        {
            Id = service.Id,
            Name = service.Spec.Name,
            Networks = service.Spec.Networks,
            PrivateNameOn = service.PrivateNameOn,
            Addresses = service.Addresses,

            // In the order in which agents decode them.
            PublishedPorts = [.. service.PublishedPorts.OrderBy(static port => (port.Restriction is not null, !port.IsPublic))],
        };
    }

    /// <summary>
    /// A task has an endpoint from its assignment to a node until it terminates, which releases its addresses.
    /// </summary>
    private static TaskEndpoint? EndpointOf(StoreView view, TaskRecord? task)
    {
        if (task is not { NodeId.IsNone: false, Addresses.IsEmpty: false } || task.Status.State < TaskState.Assigned || !task.IsLive()) return null;
        NodeRecord? node = view.GetNode(task.NodeId);
        bool isUp = node is { Status.State: not NodeState.Down };
        ServiceRecord? service = view.GetService(task.ServiceId);
        TaskTraffic traffic = task.AssignedState == TaskState.Running ? TaskTraffic.Of(service, task) : TaskTraffic.None;
        bool works = task.Status.IsReady || task is { UnhealthyAction: UnhealthyAction.Serve, Status.Cause: TaskCause.AwaitingRestart };
        MemberRole role = RoleOf(view, service, task, isUp);
        works &= role != MemberRole.Standby;
        EndpointAbsence absence = isUp ? EndpointAbsence.None : AbsenceOf(view, task, node, works && traffic.TakesConnections);
        bool mayServe = isUp || absence == EndpointAbsence.ServesIfReachable;
        return new()
        {
            Id = task.Id,
            ServiceId = task.ServiceId,
            Slot = task.SlotNode.IsNone ? task.Slot : 0,
            NodeId = task.NodeId,
            NodeAddress = node is null ? default : node.DataPathAddress,
            Addresses = task.Addresses,
            TakesConnections = isUp && works && traffic.TakesConnections,
            Absence = absence,
            IsOnlyRouted = isUp && works && traffic is { TakesConnections: false, TakesRequests: true },
            CanaryShare = works && mayServe ? traffic.CanaryShare : 0,
            IsOpening = isUp && traffic.TakesConnections && (role == MemberRole.None ? task.Status.IsOpening : !works),
            Role = role,
            Hostname = HostnameOf(view, task, node),
        };
    }

    /// <summary>The last report of a node that is down counts only until a task on another node is the primary.</summary>
    private static MemberRole RoleOf(StoreView view, ServiceRecord? service, TaskRecord task, bool isUp)
    {
        if (view.GetTemplate(task.Template)?.Container.PrimaryCheck is null)
            return service?.Spec.HasMembers() == true && Members.MemberSet.AreKnown(view) ? MemberRole.Peer : MemberRole.None;
        if (!task.Status.IsPrimary || task.AssignedState != TaskState.Running) return MemberRole.Standby;
        bool isSuperseded = !isUp && TasksOfSet(view, service).Any(other =>
            other.Status.IsPrimary && view.GetNode(other.NodeId) is { Status.State: not NodeState.Down });
        return isSuperseded ? MemberRole.Standby : MemberRole.Primary;
    }

    /// <summary>Returns the tasks of the service's set of members. The role of each may depend on the others.</summary>
    public static IEnumerable<TaskRecord> TasksOfSet(StoreView view, ServiceRecord? service) =>
        service is null ? [] : Members.MemberSet.ServicesOf(view, service).SelectMany(one => view.TasksOfService(one.Id));

    /// <summary>A task serves from the change that marks its node as down, before any loop has made it a stand-in.</summary>
    private static EndpointAbsence AbsenceOf(StoreView view, TaskRecord task, NodeRecord? node, bool tookConnections)
    {
        if (node is null || task.AssignedState > TaskState.Running) return EndpointAbsence.Replaced;
        bool mayServe = tookConnections && !Orchestrator.StandInRules.HasCsiVolume(view.GetTemplate(task.Template));
        return mayServe ? EndpointAbsence.ServesIfReachable : EndpointAbsence.None;
    }

    private static string HostnameOf(StoreView view, TaskRecord task, NodeRecord? node)
    {
        if (view.GetTemplate(task.Template)?.Container.Hostname is not { } hostname) return "";
        if (!hostname.Contains(TextRules.Placeholder, StringComparison.Ordinal)) return hostname;
        if (node is null || view.GetService(task.ServiceId) is not { } service) return "";
        PlaceholderValues values = new(
            task.Id, task.SlotNode.IsNone ? task.Slot : 0, service.Id, service.Spec.Name, service.Spec.Labels,
            node.Id, node.Spec.Name, node.Description.Os, node.Description.Architecture);
        return values.ExpandHostname(hostname);
    }
}
