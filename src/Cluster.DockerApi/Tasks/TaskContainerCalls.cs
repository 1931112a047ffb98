using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;
using RestartCondition = Cluster.Model.States.RestartCondition;
using ServiceMode = Cluster.Model.States.ServiceMode;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.DockerApi.Tasks;

/// <summary>The calls on a task's container that need what only managers know about the task.</summary>
internal sealed class TaskContainerCalls(NodeConnection node)
{
    /// <summary>A container can be inspected while the cluster has no leader.</summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly string[] TaskFields = ["Status", "DesiredState", "ServiceID", "NodeID", "Slot", "Spec"];

    /// <summary>
    /// A task and its container have one id, and <c>docker inspect</c> asks for a container first. So the container
    /// also has the fields that users expect of the task.
    /// </summary>
    public async Task AddTaskFieldsAsync(JsonObject container, string id, CancellationToken ct)
    {
        if (await FindAsync(id, LookupTimeout, ct) is not { } found)
        {
            return;
        }

        JsonObject task = TaskJson.Of(found.Task.ToModel(), found.Template?.ToModel());
        foreach (string name in TaskFields.Where(task.ContainsKey))
        {
            container[name] = task[name]!.DeepClone();
        }
    }

    /// <summary>Stops a task of this node, and returns when its replacement runs.</summary>
    /// <returns>False, with nothing changed, if this node cannot find out whether the service would replace it.</returns>
    public async Task<bool> TryRestartAsync(StopContainerRequest stop, CancellationToken ct)
    {
        if (await FindAsync(stop.Container, LeaderTimeout, ct) is not { } found)
        {
            return false;
        }

        TaskRecord task = found.Task.ToModel();
        ServiceRecord service = (await node.GetServiceAsync(task.ServiceId.ToString(), ct)).Service.ToModel();
        string name = service.Spec.Name;
        if (WhyNotRestartable(task, service) is { } reason)
        {
            throw new ApiException(
                409,
                $"task {task.Id} cannot be restarted, because {reason}: 'docker service update --force {name}' replaces all tasks"
            );
        }

        await node.Containers.StopContainerAsync(stop, cancellationToken: ct);
        long stoppedAt = node.Clock.GetTimestamp();
        while (!await IsReplacedAsync(task, ct))
        {
            if (node.Clock.GetElapsedTime(stoppedAt) - StartTimeout > service.Spec.Restart.Delay)
            {
                throw new ApiException(
                    500,
                    $"task {task.Id} has stopped, but its replacement does not run: 'cluster explain {name}' shows why"
                );
            }

            await Task.Delay(PollPeriod, node.Clock, ct);
        }

        return true;
    }

    private static string? WhyNotRestartable(TaskRecord task, ServiceRecord service)
    {
        if (task is not { DesiredState: TaskState.Running, Status.State: TaskState.Running })
        {
            return "it is not running";
        }

        if (service.Spec.Mode is ServiceMode.ReplicatedJob or ServiceMode.GlobalJob)
        {
            return "it belongs to a job";
        }

        if (service.Spec.Restart is not { Condition: RestartCondition.Any, MaxAttempts: 0 })
        {
            return "the restart policy of its service might not replace it";
        }

        // The end of the task would count as a failure of the update.
        return service.Update is { IsGoingOn: true } ? "its service is being updated" : null;
    }

    private async Task<bool> IsReplacedAsync(TaskRecord old, CancellationToken ct) =>
        (await node.ListTasksAsync(old.ServiceId.ToString(), "", ct)).Exists(task =>
            task.Id != old.Id
            && task.Slot == old.Slot
            && task.SlotNode == old.SlotNode
            && task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }
        );

    /// <summary>Returns null on a worker, and if the managers do not respond or no longer know the task.</summary>
    private async Task<GetTaskResponse?> FindAsync(string id, TimeSpan timeout, CancellationToken ct)
    {
        try
        {
            DateTime deadline = node.Clock.GetUtcNow().UtcDateTime + timeout;
            return await node.Control.GetTaskAsync(
                new GetTaskRequest { Task = id },
                deadline: deadline,
                cancellationToken: ct
            );
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
    }
}
