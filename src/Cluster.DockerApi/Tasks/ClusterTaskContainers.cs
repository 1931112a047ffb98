using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.DockerApi.Tasks;

/// <summary>
/// Tasks as containers, as the managers know them: for people with certificates, and for tasks of other nodes. Root
/// gets the tasks of its own node from the agent.
/// </summary>
internal sealed class ClusterTaskContainers(NodeConnection node)
{
    /// <summary>Only managers know about tasks. On other nodes the list is empty.</summary>
    public async Task<IReadOnlyList<LocalContainer>> ListAsync(CancellationToken ct)
    {
        GetNodeStatusResponse status = await node.StatusAsync(ct);
        if (status is not { State: LocalNodeState.Active, Role: NodeRole.Manager }) return [];
        TaskView view = await TaskView.ReadAsync(node, services: null, ct);
        List<LocalContainer> list = [];
        foreach (TaskRecord task in await node.ListTasksAsync("", status.NodeId, ct))
            if (await ShowAsync(task, view, ct) is { } container) list.Add(container);
        return list;
    }

    /// <summary>Returns null if there is no such task, or if this node cannot find out.</summary>
    public async Task<TaskRecord?> FindAsync(string name, CancellationToken ct)
    {
        try
        {
            return (await node.Control.GetTaskAsync(new GetTaskRequest { Task = WithoutSlot(name) }, node.Soon(ct)))
                .Task.ToModel();
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>The id of a name such as <c>web.1.ID</c>; any other text stays as it is.</summary>
    public static string WithoutSlot(string name) => name.Split('.') is [_, _, .., { Length: > 0 } id] ? id : name;

    /// <summary>Returns null if the task has been deleted in the meantime.</summary>
    public async Task<LocalContainer?> ShowAsync(TaskRecord task, CancellationToken ct) =>
        await ShowAsync(task, await TaskView.ReadAsync(node, services: null, ct), ct);

    private static async Task<LocalContainer?> ShowAsync(TaskRecord task, TaskView view, CancellationToken ct) =>
        view.Services.GetValueOrDefault(task.ServiceId) is { } service && await view.TemplateOfAsync(task, ct) is { } template
            ? TaskAsContainer.Of(task, template, service)
            : null;
}
