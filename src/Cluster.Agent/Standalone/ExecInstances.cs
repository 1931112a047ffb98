using Cluster.Agent.Runtime;
using Cluster.Api.Errors;
using Cluster.Api.V1;

namespace Cluster.Agent.Standalone;

/// <summary>
/// The execs created for containers on this machine. When the list is full, the oldest one that is not running is
/// evicted. Thread-safe.
/// </summary>
internal sealed class ExecInstances(StandaloneContainers containers)
{
    private const int Limit = 500;

    private readonly Lock _lock = new();
    private readonly List<ExecInstance> _commands = [];

    public ExecInstance? Find(string id)
    {
        lock (_lock) return _commands.Find(command => command.Id == id);
    }

    public async Task<ExecInstance> CreateAsync(ExecStart start, CancellationToken ct)
    {
        TaskId container = await FindRunningAsync(start.TaskId, ct);
        if (containers.Find(start.TaskId) is { IsOk: true } own) RefusePaused(own.Value.Container);
        string id = containers.Ids.Next().ToString("x32");
        StandaloneContainer? shown = containers.Find(start.TaskId) is { IsOk: true } known
            ? known.Value.Container
            : containers.Tasks.Find(start.TaskId);
        ExecInstance command = new(id, container, new ExecStart(start) { TaskId = container.ToString() }, Tell);
        lock (_lock)
        {
            if (_commands.Count >= Limit && !_commands.Remove(_commands.Find(static old => !old.IsRunning)!))
                throw ClusterError.FailedPrecondition(
                    $"{Limit} commands are already running in containers here, which is the limit").ToRpcException();
            _commands.Add(command);
        }

        Tell($"exec_create: {string.Join(' ', start.Command)}", Labels.Empty);
        return command;

        void Tell(string action, Labels details)
        {
            if (shown is not null && !start.ListProcesses)
                containers.Events.Tell(action, shown, details.With("execID", id));
        }
    }

    /// <summary>A command in a paused container would be frozen with it.</summary>
    public static void RefusePaused(StandaloneContainer container)
    {
        if (container.Status.IsPaused)
            throw ClusterError.FailedPrecondition($"Container {container.Name} is paused, unpause the container before exec").ToRpcException();
    }

    /// <summary>Also finds a task that runs on this node, by the id shown in task listings.</summary>
    public async Task<TaskId> FindRunningAsync(string name, CancellationToken ct)
    {
        Result<ContainerController> own = containers.Find(name);
        if (own.IsOk)
        {
            StandaloneContainer container = own.Value.Container;
            return container.Status.State == LocalState.Running
                ? container.Id
                : throw ClusterError.FailedPrecondition($"Container {container.Id} is not running").ToRpcException();
        }

        bool isTask = TaskId.TryParse(name, out TaskId task)
            && (await containers.Runtime.ListAsync(ct)).Any(found => found.TaskId == task && found.State == RuntimeTaskState.Running);
        return isTask ? task : throw own.Error!.ToRpcException();
    }
}
