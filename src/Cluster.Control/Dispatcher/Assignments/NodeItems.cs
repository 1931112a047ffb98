namespace Cluster.Control.Assignments;

/// <summary>
/// What is for one node alone: its tasks with their templates, the secrets and configs of those that have not ended, and what other containers of it
/// have on networks. A task is there from
/// Assigned on until its row is deleted, or until it is to be removed and has ended: from then on the node may forget it.
/// </summary>
/// <param name="Items">By key.</param>
/// <param name="Networks">That tasks of the node are on, in the order of their ids; without the ingress network, on which every node is.</param>
/// <param name="Version">That it was made at.</param>
internal sealed record NodeItems(ItemGroup Items, ValueList<NetworkId> Networks, ulong Version)
{
    /// <param name="view">Committed state.</param>
    public static NodeItems Build(StoreView view, NodeId id)
    {
        SortedDictionary<TemplateId, AssignmentItem> templates = [];
        List<AssignmentItem> tasks = [];
        SortedDictionary<FileId, AssignmentItem> files = [];
        SortedSet<NetworkId> networks = [];
        foreach (TaskRecord task in view.TasksOfNode(id))
        {
            if (Assign(view, task) is not { } assignment) continue;
            tasks.Add(AssignmentItem.Of(assignment));
            if (!templates.ContainsKey(task.Template)) templates.Add(task.Template, AssignmentItem.Of(assignment.Template));
            if (!task.IsLive()) continue;
            networks.UnionWith(
                task.Addresses.Select(static address => address.NetworkId).Where(static network => network != NetworkRecord.IngressId));
            foreach (FileReference file in assignment.Template.Container.Files)
            {
                if (!files.ContainsKey(file.Id) && view.GetFile(file.Id) is { } row) files.Add(file.Id, AssignmentItem.Of(row));
            }
        }

        ValueList<ContainerAttachment> containers = AttachmentsOf(view.GetNode(id));
        networks.UnionWith(containers.SelectMany(static container => container.Addresses, static (_, own) => own.NetworkId));
        IEnumerable<AssignmentItem> attachments = containers.OrderBy(static container => container.Id).Select(AssignmentItem.Of);
        return new(new([.. templates.Values, .. tasks, .. files.Values, .. attachments]), networks.ToValueList(), view.Version);
    }

    /// <summary>
    /// Adds the nodes to whom the change matters here: those of tasks that changed in more than what their agent reported, those of services of whose
    /// labels some changed that a container is made of, and one that got another name or other networks for its containers.
    /// </summary>
    public static void AddConcerned(StoreView view, Change change, SortedSet<NodeId> nodes)
    {
        switch (change)
        {
            case { Row: TaskRecord { NodeId.IsNone: false } row } when change is not { Before: TaskRecord before, After: TaskRecord after }
                || IsNews(view, before, after):
                nodes.Add(row.NodeId);
                break;
            case { Before: FileRecord before, After: FileRecord after } when before.Revision != after.Revision:
                HashSet<TemplateId> templates = [.. view.TemplatesOf(after.Id).Select(static template => template.Id)];
                foreach (TaskRecord task in view.Tasks) // seldom enough for not keeping tasks by their templates
                {
                    if (!task.NodeId.IsNone && templates.Contains(task.Template)) nodes.Add(task.NodeId);
                }

                break;
            case { Row: NodeRecord node } when AttachmentsOf(change.Before) != AttachmentsOf(change.After)
                || (change is { Before: NodeRecord before, After: NodeRecord after } && before.Spec.Name != after.Spec.Name):
                nodes.Add(node.Id);
                break;
            case { Before: ServiceRecord before, After: ServiceRecord after } when before.Spec.Labels != after.Spec.Labels:
                foreach (TaskRecord task in view.TasksOfService(after.Id))
                {
                    if (!task.NodeId.IsNone && view.GetTemplate(task.Template) is { } template
                        && ServiceLabelReferences.Of(view, before.Spec.Labels, task, template)
                            != ServiceLabelReferences.Of(view, after.Spec.Labels, task, template))
                        nodes.Add(task.NodeId);
                }

                break;
        }
    }

    private static ValueList<ContainerAttachment> AttachmentsOf(object? node) => (node as NodeRecord)?.Description.Attachments ?? [];

    private static bool IsNews(StoreView view, TaskRecord before, TaskRecord after) =>
        before.NodeId != after.NodeId || before.DesiredState != after.DesiredState || IsIn(before) != IsIn(after)
            || (before.IsLive() != after.IsLive() && HasNeeds(view, after));

    /// <summary>Whether the node holds something for the task that it needs no more when the task has ended.</summary>
    private static bool HasNeeds(StoreView view, TaskRecord task) =>
        !task.Addresses.IsEmpty || view.GetTemplate(task.Template) is { Container.Files.IsEmpty: false };

    private static bool IsIn(TaskRecord task) =>
        task.Status.State >= TaskState.Assigned && !(task.DesiredState == TaskState.Remove && !task.IsLive());

    private static TaskAssignment? Assign(StoreView view, TaskRecord task)
    {
        if (!IsIn(task) || view.GetService(task.ServiceId) is not { } service || view.GetTemplate(task.Template) is not { } template) return null;
        return new()
        {
            TaskId = task.Id,
            ServiceId = task.ServiceId,
            ServiceName = service.Spec.Name,
            ServiceLabels = ServiceLabelReferences.Of(view, service.Spec.Labels, task, template),
            Slot = task.SlotNode.IsNone ? task.Slot : 0,
            NodeName = view.GetNode(task.NodeId)?.Spec.Name ?? "",
            Template = template,
            DesiredState = task.DesiredState,
            ObservedState = task.Status.State,
            HostPorts = task.HostPorts,
            Addresses = task.Addresses,
            Generic = task.Generic,
        };
    }
}
