using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.DockerApi.Tasks;

/// <summary>The tasks of this node as containers, to look at. Their ids are those of the tasks.</summary>
internal sealed class TaskContainers(NodeConnection node)
{
    /// <summary>Only managers know of tasks: elsewhere there are none.</summary>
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

    /// <summary>Null: there is no such task, or nobody here knows.</summary>
    public async Task<TaskRecord?> FindAsync(string name, CancellationToken ct)
    {
        try
        {
            return (await node.Control.GetTaskAsync(new GetTaskRequest { Task = name }, node.Soon(ct))).Task.ToModel();
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Null: it has gone meanwhile.</summary>
    public async Task<LocalContainer?> ShowAsync(TaskRecord task, CancellationToken ct) =>
        await ShowAsync(task, await TaskView.ReadAsync(node, services: null, ct), ct);

    private static async Task<LocalContainer?> ShowAsync(TaskRecord task, TaskView view, CancellationToken ct) =>
        view.Services.GetValueOrDefault(task.ServiceId) is { } service && await view.TemplateOfAsync(task, ct) is { } template
            ? TaskAsContainer.Of(task, template, service)
            : null;
}
