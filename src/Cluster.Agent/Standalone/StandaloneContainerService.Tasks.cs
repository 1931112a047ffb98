using System.Runtime.CompilerServices;
using Cluster.Agent.Logs;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.Errors;
using Grpc.Core;

namespace Cluster.Agent.Standalone;

/// <summary>The calls that also accept the container of a task. A task can be ended here, but not changed.</summary>
internal sealed partial class StandaloneContainerService
{
    private static readonly StopOptions Killing = new(KillSignal, TimeSpan.Zero);

    /// <summary>Null: no task has this name, or a container of the machine has it, too.</summary>
    private StandaloneContainer? FindTask(string name) =>
        containers.Find(name).Error?.Kind == ErrorKind.NotFound ? containers.Tasks.Find(name) : null;

    private static RpcException NotForTasks(StandaloneContainer task) => ClusterError.FailedPrecondition(
        $"container {task.Name} is a task managed by a service: update the service, "
        + "or stop the container to get a new one").ToRpcException();

    /// <summary>Answers when the agent has seen the end. The restart policy of the service decides the rest.</summary>
    private async Task<StandaloneContainer> StopTaskAsync(
        StandaloneContainer task, StopOptions options, CancellationToken ct)
    {
        if (!task.IsAlive) return task;
        await containers.Runtime.StopAsync(task.Id, options, ct);
        return await containers.Tasks.UntilAsync(task, static now => !now.IsAlive, ct);
    }

    private async Task<StandaloneContainer> RemoveTaskAsync(
        StandaloneContainer task, bool isForced, CancellationToken ct)
    {
        if (task.IsAlive && !isForced) throw StillRunning(task);
        if (task.Status.State == LocalState.Created)
        {
            throw ClusterError.FailedPrecondition(
                $"container {task.Name} is a service task that has not started yet: update its service")
                .ToRpcException();
        }

        StandaloneContainer ended = await StopTaskAsync(task, Killing, ct);
        containers.Tasks.Remove(task.Id);
        return ended;
    }

    private async IAsyncEnumerable<IReadOnlyList<ContainerLogLine>> ReadTaskLogAsync(
        StandaloneContainer task, LogQuery query, [EnumeratorCancellation] CancellationToken ct)
    {
        bool follows = query.Follow && task.IsAlive && !(query.Until <= containers.TimeProvider.GetUtcNow());
        ManagerMessage.LogRequest request = new("", [task.Id], follows, query.Tail, query.Since)
        {
            Until = query.Until,
        };
        await foreach (TaskLogLines next in new TaskLogMerger(containers.Runtime, request).ReadAsync(ct))
        {
            if (next.Error is { } error) throw new RuntimeException(error, IsTemporary: true);
            if (next.Lines.Count > 0) yield return next.Lines;
        }
    }

    /// <summary>Opens the files of a container of either kind. The files of a task are removed when it ends.</summary>
    private async Task<T> WithFilesAsync<T>(
        string name, Func<StandaloneContainer, IContainerFiles, Task<T>> workAsync, ServerCallContext context)
    {
        if (FindTask(name) is not { } task)
        {
            ContainerController controller = await FindAsync(name, context);
            return await controller.WithFilesAsync(
                files => workAsync(controller.Container, files), context.CancellationToken);
        }

        ContainerPlan plan = task.PlanIn(new NetworkSandbox(NetworkMode.None, null, [], [])) with { MustRun = true };
        using IContainerFiles opened = await containers.Runtime.OpenFilesAsync(plan, context.CancellationToken);
        return await workAsync(task, opened);
    }
}
