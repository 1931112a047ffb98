using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.DockerApi.Tasks;

/// <summary>Serves <c>/tasks</c>.</summary>
internal sealed class TaskRoutes(NodeConnection node)
{
    /// <summary>
    /// Selects tasks that match their service's current spec. The Docker CLI uses it to wait for convergence.
    /// </summary>
    private const string UpToDate = "_up-to-date";

    public void AddTo(Router router)
    {
        router.Get("/tasks", ListAsync);
        router.Get("/tasks/{id}", InspectAsync);
    }

    private async Task ListAsync(ApiCall call)
    {
        ListFilters filters = call.Filters(UpToDate, "desired-state", "id", "label", "name", "node", "runtime", "service");
        TaskView view = await TaskView.ReadAsync(node, filters.Of("service"), call.Ct);
        IReadOnlyList<Node> nodes = filters.Of("node") is null ? [] : await node.ListNodesAsync(call.Ct);
        string self = filters.Of("node")?.Contains("self") == true ? (await node.StatusAsync(call.Ct)).NodeId : "";
        LongList list = new();
        foreach (TaskRecord task in await TasksAsync(filters, view, call.Ct))
        {
            if (!view.Services.TryGetValue(task.ServiceId, out ServiceRecord? service) || !IsWanted(task, service, filters)) continue;
            if (!filters.Allows("node", name => IsOn(task, name == "self" ? self : name, nodes))) continue;
            if (await view.ShowAsync(task, call.Version, call.Ct) is { } json) list.Add(json);
        }

        await call.ReplyAsync(list);
    }

    /// <summary>If only a few services are selected, their tasks are fetched per service.</summary>
    private async Task<IReadOnlyList<TaskRecord>> TasksAsync(ListFilters filters, TaskView view, CancellationToken ct)
    {
        if (filters.Of("service") is null) return await node.ListTasksAsync("", "", ct);
        List<TaskRecord> tasks = [];
        foreach (ServiceRecord service in view.Services.Values.Where(
            service => filters.AllowsPrefix("service", service.Id.ToString()) || filters.Allows("service", name => name == service.Spec.Name)))
            tasks.AddRange(await node.ListTasksAsync(service.Id.ToString(), "", ct));
        return tasks;
    }

    private static bool IsWanted(TaskRecord task, ServiceRecord service, ListFilters filters) =>
        filters.AllowsPrefix("id", task.Id.ToString())
        && filters.AllowsPrefix("name", TaskName.Of(service.Spec.Name, task))
        && filters.AllowsLabels("label", service.Spec.Labels)
        && filters.AllowsFlag(UpToDate, task.Template == service.Template)
        && filters.Allows("runtime", runtime => runtime == "container")
        && filters.Allows("desired-state", state => state.ToLowerInvariant() switch
        {
            "running" => task.DesiredState == TaskState.Running,
            "shutdown" => task.DesiredState >= TaskState.Shutdown,
            "accepted" => task.DesiredState is TaskState.Accepted or TaskState.Ready,
            _ => throw ApiException.Invalid($"invalid filter 'desired-state={state}': running, shutdown or accepted"),
        });

    private static bool IsOn(TaskRecord task, string name, IReadOnlyList<Node> nodes)
    {
        NodeId place = task.NodeId.IsNone ? task.SlotNode : task.NodeId;
        return !place.IsNone && (place.ToString().StartsWith(name, StringComparison.Ordinal)
            || nodes.Any(one => one.Id == place.ToString() && one.Spec.Name == name));
    }

    private async Task InspectAsync(ApiCall call)
    {
        TaskRecord task = (await node.Control.GetTaskAsync(new GetTaskRequest { Task = call["id"] }, node.Soon(call.Ct))).Task.ToModel();
        TaskView view = await TaskView.ReadAsync(node, services: null, call.Ct);
        await call.ReplyAsync(await view.ShowAsync(task, call.Version, call.Ct) ?? throw ApiException.NotFound($"no such task: {call["id"]}"));
    }
}
