using Cluster.Api.V1;
using Cluster.DockerApi.Tasks;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// Accesses this machine's standalone containers. Only root may use them, and they are available with or without a
/// cluster.
/// </summary>
internal sealed class StandaloneContainerClient(NodeConnection node)
{
    private readonly ClusterTaskContainers _tasks = new(node);

    /// <summary>Returns the call's result, or false if the call is not served to users with certificates.</summary>
    public static async Task<bool> IsServedAsync(Func<Task<bool>> ask)
    {
        try
        {
            return await ask();
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented)
        {
            return false;
        }
    }

    /// <summary>
    /// With the tasks that run here. People with certificates see only those, as the managers know them.
    /// </summary>
    public async Task<IReadOnlyList<LocalContainer>> ListWithTasksAsync(CancellationToken ct) =>
        await ListAsync(ct, withTasks: true) ?? await _tasks.ListAsync(ct);

    /// <summary>Returns null for users with certificates, who see no standalone containers.</summary>
    public async Task<IReadOnlyList<LocalContainer>?> ListAsync(CancellationToken ct, bool withTasks = false)
    {
        try
        {
            return (await node.Containers.ListContainersAsync(
                new ListContainersRequest { Tasks = withTasks }, node.Soon(ct))).Containers;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented)
        {
            return null;
        }
    }

    /// <summary>How large they are, by id.</summary>
    /// <param name="name">Empty: all.</param>
    /// <param name="ct">Gives up.</param>
    public async Task<Dictionary<string, ContainerSize>> MeasureAsync(string name, CancellationToken ct)
    {
        try
        {
            ListContainersRequest request = new() { Container = name, Sizes = true, Tasks = true };
            ListContainersResponse response = await node.Containers.ListContainersAsync(request, node.Soon(ct));
            return response.Containers.Zip(response.Sizes).ToDictionary(static pair => pair.First.Id, static pair => pair.Second);
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented or StatusCode.NotFound)
        {
            return [];
        }
    }

    /// <summary>Returns null if there is none.</summary>
    public async Task<LocalContainer?> FindAsync(string name, CancellationToken ct)
    {
        try
        {
            ListContainersRequest request = new() { Container = name, Tasks = true };
            return (await node.Containers.ListContainersAsync(request, node.Soon(ct))).Containers[0];
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented or StatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Local tasks have containers too, which the machine knows only by id.</summary>
    public async Task<string> IdOfAsync(string name, CancellationToken ct) =>
        (await FindAsync(name, ct))?.Id ?? (await _tasks.FindAsync(name, ct))?.Id.ToString() ?? name;

    /// <summary>
    /// What a machine refuses has other reasons than that there is no manager, and Docker's statuses for them. One that it does not know may be
    /// a task on another node.
    /// </summary>
    public Func<ApiCall, Task> Answer(Func<ApiCall, Task> answer) => async call =>
    {
        try
        {
            await answer(call);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition)
        {
            throw new ApiException(409, e.Status.Detail);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw new ApiException(500, e.Status.Detail);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound && call.Has("id"))
        {
            Model.Objects.TaskRecord? task = await _tasks.FindAsync(call["id"], call.Ct);
            if (task is not { Status.State: <= Model.States.TaskState.Running }
                || task.NodeId.ToString() == (await node.StatusAsync(call.Ct)).NodeId) throw;
            throw new ApiException(
                409, $"container {call["id"]} is a task of the cluster that does not run on this node: "
                + "ask its node, or use 'cluster task exec' and 'cluster task kill'");
        }
    };
}
