using Cluster.Agent.Runtime;
using Cluster.Api.Errors;
using Cluster.Api.V1;

namespace Cluster.Agent.Local;

/// <summary>Commands that were created for containers of this machine. Of those that do not run, the oldest are forgotten. Any thread.</summary>
internal sealed class LocalCommands(LocalContainers containers)
{
    private const int Limit = 500;

    private readonly Lock _lock = new();
    private readonly List<LocalCommand> _commands = [];

    public LocalCommand? Find(string id)
    {
        lock (_lock) return _commands.Find(command => command.Id == id);
    }

    public async Task<LocalCommand> CreateAsync(ExecStart start, CancellationToken ct)
    {
        TaskId container = await FindRunningAsync(start.TaskId, ct);
        if (containers.Find(start.TaskId) is { IsOk: true } own) RefusePaused(own.Value.Container);
        LocalCommand command = new(containers.Ids.Next().ToString("x32"), container, new ExecStart(start) { TaskId = container.ToString() });
        lock (_lock)
        {
            if (_commands.Count >= Limit && !_commands.Remove(_commands.Find(static old => !old.IsRunning)!))
                throw Refusal.FailedPrecondition($"{Limit} commands run in containers here: no more is taken").ToRpcException();
            _commands.Add(command);
        }

        return command;
    }

    /// <summary>A command would wait with the rest.</summary>
    public static void RefusePaused(LocalContainer container)
    {
        if (container.Status.IsPaused)
            throw Refusal.FailedPrecondition($"Container {container.Name} is paused, unpause the container before exec").ToRpcException();
    }

    /// <summary>Also of a task that runs here: its id is known to whoever lists tasks.</summary>
    public async Task<TaskId> FindRunningAsync(string name, CancellationToken ct)
    {
        Result<ContainerKeeper> own = containers.Find(name);
        if (own.IsOk)
        {
            LocalContainer container = own.Value.Container;
            return container.Status.State == LocalState.Running
                ? container.Id
                : throw Refusal.FailedPrecondition($"Container {container.Id} is not running").ToRpcException();
        }

        bool isTask = TaskId.TryParse(name, out TaskId task)
            && (await containers.Runtime.ListAsync(ct)).Any(found => found.TaskId == task && found.State == RuntimeTaskState.Running);
        return isTask ? task : throw own.Refusal!.ToRpcException();
    }
}
