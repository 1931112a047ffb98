using Cluster.Api.V1;
using Cluster.DockerApi.Tasks;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>Containers that people run on this machine: root's alone, and known whether it is in a cluster or not.</summary>
internal sealed class OwnContainers(NodeConnection node)
{
    private readonly TaskContainers _tasks = new(node);

    /// <summary>The answer; false where people with certificates get none.</summary>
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

    /// <summary>With the tasks that the cluster runs here. While no manager answers, a machine still shows its own.</summary>
    public async Task<IReadOnlyList<ListedContainer>> ListWithTasksAsync(CancellationToken ct)
    {
        IReadOnlyList<LocalContainer>? own = await ListAsync(ct);
        List<ListedContainer> all = [.. (own ?? []).Select(static container => new ListedContainer(container, IsTask: false))];
        try
        {
            all.AddRange((await _tasks.ListAsync(ct)).Select(static container => new ListedContainer(container, IsTask: true)));
        }
        catch (RpcException e) when (own is not null && e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // What runs here by the cluster is not known now.
        }

        return all;
    }

    /// <summary>Null: people with certificates see none.</summary>
    public async Task<IReadOnlyList<LocalContainer>?> ListAsync(CancellationToken ct)
    {
        try
        {
            return (await node.Containers.ListContainersAsync(new ListContainersRequest(), node.Soon(ct))).Containers;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented)
        {
            return null;
        }
    }

    /// <summary>Null: there is none.</summary>
    public async Task<LocalContainer?> FindAsync(string name, CancellationToken ct)
    {
        try
        {
            return (await node.Containers.ListContainersAsync(new ListContainersRequest { Container = name }, node.Soon(ct))).Containers[0];
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.PermissionDenied or StatusCode.Unimplemented or StatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Tasks that run here have containers, too; the machine knows them by their ids alone.</summary>
    public async Task<string> IdOfAsync(string name, CancellationToken ct) =>
        (await FindAsync(name, ct))?.Id ?? (await _tasks.FindAsync(name, ct))?.Id.ToString() ?? name;

    /// <summary>
    /// What a machine refuses has other reasons than that there is no manager, and Docker's statuses for them. One that it does not know may be
    /// a task of the cluster: nobody else changes that.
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
            if (await _tasks.FindAsync(call["id"], call.Ct) is null) throw;
            throw new ApiException(409, $"container {call["id"]} is a task of the cluster, which keeps it as its service says: change the service");
        }
    };
}
