using Cluster.Api.V1;
using Cluster.Model.Naming;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Cli.Containers;

/// <summary>
/// The target of a name that Docker would treat as a container: either a standalone container or a task.
/// </summary>
/// <param name="IsLocal">Whether it is a standalone container.</param>
/// <param name="Id">The id to use in the call.</param>
internal readonly record struct ExecTarget(bool IsLocal, string Id)
{
    /// <summary>A container takes precedence over a task. A service with one task resolves to that task.</summary>
    /// <exception cref="CliException">The name is a service with several tasks.</exception>
    public static async Task<ExecTarget> FindAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        if (!await IsOfClusterAsync(daemon, name, ct)) return new(IsLocal: true, name);
        if (await daemon.FindServiceAsync(name, daemon.Soon(ct)) is not { } service) return new(IsLocal: false, name);
        string[] tasks =
        [
            .. (await daemon.ListTasksAsync(service.Id, "", ct))
                .Where(static task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running })
                .Select(task => TaskName.Short(service.Spec.Name, task.Slot, task.SlotNode)).Order(StringComparer.Ordinal),
        ];
        return tasks switch
        {
            [var only] => new(IsLocal: false, only),
            [] => throw new CliException($"{name} is a service, and none of its tasks is running: 'cluster explain {name}' shows why"),
            _ => throw new CliException($"{name} is a service with {tasks.Length} tasks: name one of them, such as {tasks[0]}"),
        };
    }

    /// <summary>Whether the name is a service or task rather than a standalone container.</summary>
    public static async Task<bool> IsOfClusterAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        if (daemon.IsRemote) return true;
        try
        {
            await daemon.FindContainerAsync(name, ct);
            return false;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return await daemon.FindServiceAsync(name, daemon.Soon(ct)) is not null || await daemon.FindTaskAsync(name, daemon.Soon(ct)) is not null;
        }
    }
}
