namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Translates record changes into changed service discovery items for nodes, networks, services and tasks. A null item
/// was removed.
/// </summary>
internal sealed class EndpointChanges(StoreView view)
{
    public SortedDictionary<AssignmentKey, AssignmentItem?> Nodes { get; } = [];

    public SortedDictionary<AssignmentKey, AssignmentItem?> Networks { get; } = [];

    public SortedDictionary<ServiceId, SortedDictionary<AssignmentKey, AssignmentItem?>> Services { get; } = [];

    public bool IsEmpty => Nodes.Count == 0 && Networks.Count == 0 && Services.Count == 0;

    public void Add(Change change)
    {
        if (change.Row is ServiceRecord owner
            && (EndpointItems.MayChangeTasks(change.Before as ServiceRecord, change.After as ServiceRecord)
                || TaskTraffic.MayDiffer(change.Before as ServiceRecord, change.After as ServiceRecord)))
            foreach (TaskRecord task in view.TasksOfService(owner.Id)) Add(task);

        AddPrimaries(change);
        if (change is { Before: ClusterRecord former, After: ClusterRecord raised } && former.FeatureLevel != raised.FeatureLevel)
            foreach (TaskRecord task in view.Services.SelectMany(service => EndpointItems.TasksOfSet(view, service))) Add(task);
        switch (change.Row)
        {
            case not null when Teams.TeamRights.MovesFirewall(change):
            case ClusterRecord cluster when cluster.Encryption != ((change.Before as ClusterRecord)?.Encryption ?? default):
                foreach (NodeRecord node in view.Nodes) Nodes[AssignmentKey.Of(node.Id)] = EndpointItems.Of(view, node.Id);
                break;
            case NetworkRecord network:
                Networks[new(AssignmentKind.Network, network.Id.Value)] = EndpointItems.Of(view, network.Id);
                break;
            case ServiceRecord service when EndpointItems.IsFoundOtherwise(change.Before as ServiceRecord, change.After as ServiceRecord):
                Of(service.Id)[new(AssignmentKind.Service, service.Id.Value)] = EndpointItems.Of(view, service.Id);
                break;
            case TaskRecord task when EndpointItems.IsFoundOtherwise(view, change.Before as TaskRecord, change.After as TaskRecord):
                Add(task);
                break;
            case NodeRecord node when EndpointItems.IsFoundOtherwise(change.Before as NodeRecord, change.After as NodeRecord):
                Nodes[AssignmentKey.Of(node.Id)] = EndpointItems.Of(view, node.Id);
                foreach (TaskRecord task in view.TasksOfNode(node.Id)) Add(task);
                foreach (NodeRecord row in new[] { change.Before, change.After }.OfType<NodeRecord>())
                    foreach (ContainerAttachment container in row.Description.Attachments)
                        if (!container.Addresses.IsEmpty) Add(node.Id, container.Id); // else the id may be somebody else's
                break;
        }
    }

    /// <summary>The role of a primary whose node is down depends on the other primaries of its set.</summary>
    private void AddPrimaries(Change change)
    {
        IEnumerable<ServiceRecord?> services = change switch
        {
            { Row: TaskRecord task } when IsPrimary(change.Before) != IsPrimary(change.After) => [view.GetService(task.ServiceId)],
            { Row: NodeRecord node } when IsUp(change.Before) != IsUp(change.After) =>
                view.TasksOfNode(node.Id).Where(IsPrimary).Select(task => view.GetService(task.ServiceId)),
            { Row: ServiceRecord } when IsInSet(change.Before) || IsInSet(change.After) => view.Services.Where(HasPrimaryCheck),
            _ => [],
        };
        foreach (ServiceRecord service in services.OfType<ServiceRecord>())
            foreach (TaskRecord task in EndpointItems.TasksOfSet(view, service).Union(view.TasksOfService(service.Id)).Where(IsPrimary)) Add(task);

        static bool IsPrimary(object? row) => row is TaskRecord { Status.IsPrimary: true };
        static bool IsUp(object? row) => row is NodeRecord { Status.State: not NodeState.Down };
        static bool IsInSet(object? row) => row is ServiceRecord service && (HasPrimaryCheck(service) || service.Spec.Members.IsGiven());
        static bool HasPrimaryCheck(ServiceRecord service) =>
            (service.Spec.Container.PrimaryCheck ?? service.PreviousSpec?.Container.PrimaryCheck) is not null;
    }

    private void Add(TaskRecord task)
    {
        if (!task.Addresses.IsEmpty) Of(task.ServiceId)[new(AssignmentKind.Endpoint, task.Id.Value)] = EndpointItems.Of(view, task.Id);
    }

    /// <summary>
    /// A container is not removed if another node has it by now, because its machine has joined again.
    /// </summary>
    private void Add(NodeId node, TaskId container)
    {
        SortedDictionary<AssignmentKey, AssignmentItem?> items = Of(new ServiceId(container.Value));
        AssignmentKey service = new(AssignmentKind.Service, container.Value), task = new(AssignmentKind.Endpoint, container.Value);
        if (EndpointItems.Of(view, node, container) is { } found) (items[service], items[task]) = (found.Service, found.Task);
        else if (items.TryAdd(service, null)) items[task] = null;
    }

    private SortedDictionary<AssignmentKey, AssignmentItem?> Of(ServiceId id)
    {
        if (!Services.TryGetValue(id, out SortedDictionary<AssignmentKey, AssignmentItem?>? items)) Services[id] = items = [];
        return items;
    }
}
