using Cluster.Agent.Tasks;
using Cluster.Model.Naming;
using Cluster.Model.Parsing;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Standalone;

/// <summary>
/// The tasks of this node as containers, so that Docker's clients find them on every node without a manager. The
/// agent's loop reports the tasks; any thread reads them. The agent stays their owner: it sees a container that
/// somebody has stopped as one that ended by itself.
/// </summary>
internal sealed class LocalTaskContainers(LocalEvents events)
{
    /// <summary>Ids have all letters, so a short word such as <c>db</c> would hit a task by chance.</summary>
    private const int ShortestPrefix = 4;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<TaskId, Entry> _tasks = [];
    private AgentCoreOptions? _node;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public IReadOnlyList<StandaloneContainer> All
    {
        get
        {
            lock (_lock) return [.. _tasks.Values.Where(static one => !one.IsRemoved).Select(static one => one.Shown)];
        }
    }

    /// <summary>The agent starts with the tasks that it has stored. They cause no events.</summary>
    public void Begin(AgentCoreOptions node, IEnumerable<(TaskAssignment Task, TaskStatus Status)> tasks)
    {
        lock (_lock)
        {
            _node = node;
            foreach ((TaskAssignment task, TaskStatus status) in tasks)
                _tasks[task.TaskId] = new Entry(status, With(Describe(node, task, status.Since), status));
        }
    }

    /// <summary>Takes all tasks of the node, and sends an event for each change.</summary>
    public void Follow(IEnumerable<(TaskAssignment Task, TaskStatus Status)> tasks)
    {
        lock (_lock)
        {
            HashSet<TaskId> present = [];
            foreach ((TaskAssignment task, TaskStatus status) in tasks)
            {
                present.Add(task.TaskId);
                if (!_tasks.TryGetValue(task.TaskId, out Entry? known))
                {
                    known = new Entry(TaskStatus.New, Describe(_node!, task, status.Since));
                    _tasks.Add(task.TaskId, known);
                    events.Tell(LocalAction.Create, known.Shown);
                }

                if (!ReferenceEquals(known.Status, status)) Change(known, status);
            }

            if (present.Count == _tasks.Count) return;
            foreach (TaskId gone in _tasks.Keys.Except(present).ToArray())
            {
                Remove(gone);
                _tasks.Remove(gone);
            }
        }
    }

    /// <summary>The agent has ended.</summary>
    public void End()
    {
        lock (_lock)
        {
            _tasks.Clear();
            Wake();
        }
    }

    /// <summary>Takes a task out of the lists. Its log stays for its service.</summary>
    public void Remove(TaskId id)
    {
        lock (_lock)
        {
            if (_tasks.GetValueOrDefault(id) is not { IsRemoved: false } known) return;
            known.IsRemoved = true;
            events.Tell(LocalAction.Destroy, known.Shown);
            Wake();
        }
    }

    /// <param name="name">The whole name, <c>web.1</c> for the running task of a slot, an id or its start.</param>
    /// <returns>Null: no task fits, or several do.</returns>
    public StandaloneContainer? Find(string name) => All.Where(task => task.Name == name
        || (task.IsAlive && task.Name == $"{name}.{task.Id}")
        || (name.Length >= ShortestPrefix && task.Id.ToString().StartsWith(name, StringComparison.Ordinal)))
        .ToArray() is [var only] ? only : null;

    /// <summary>Completes when the condition holds, or when the task is removed.</summary>
    public async Task<StandaloneContainer> UntilAsync(
        StandaloneContainer task, Func<StandaloneContainer, bool> isSo, CancellationToken ct)
    {
        Entry? known;
        lock (_lock) known = _tasks.GetValueOrDefault(task.Id);
        while (known is not null)
        {
            Task changed;
            lock (_lock)
            {
                if (known.IsRemoved || !_tasks.ContainsKey(task.Id) || isSo(known.Shown)) return known.Shown;
                changed = _changed.Task;
            }

            await changed.WaitAsync(ct);
        }

        return task;
    }

    private void Change(Entry known, TaskStatus status)
    {
        StandaloneContainer next = With(known.Shown, status);
        foreach (LocalAction action in ContainerStateMachine.Between(known.Shown, next)) events.Tell(action, next);
        (known.Status, known.Shown) = (status, next);
        Wake();
    }

    private void Wake()
    {
        _changed.TrySetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private static StandaloneContainer Describe(AgentCoreOptions node, TaskAssignment task, ClusterTime createdAt)
    {
        TaskTemplate template = task.Template;
        string name = new TaskTemplateExpander(node, task).TaskName;
        Result<TaskPlan> plan = TaskPlanner.Plan(node, task);
        ContainerSpec container = plan.IsOk ? plan.Value.Container : template.Container;
        StandaloneSpec spec = new()
        {
            Name = name,
            Container = container with
            {
                Labels = TaskName.ContainerLabels(
                    container.Labels, node.NodeId, task.ServiceId, task.ServiceName, task.TaskId, name),
            },
            Resources = template.Resources,
            LogDriver = template.LogDriver,
            Network = template.Network,
            Networks = template.Networks,
            Ports = [.. TaskPlanner.Network(task).Ports],
            IsInteractive = container.OpenStdin,
        };
        string digest = ImageReference.Parse(container.Image) is { IsOk: true, Value.Digest: { } pinned } ? pinned : "";
        return new StandaloneContainer(task.TaskId, spec, digest, createdAt, new LocalStatus())
        {
            IsTask = true,
            Addresses = task.Addresses,
        };
    }

    /// <summary>A container runs as soon as it has a process, while its task still waits to be healthy.</summary>
    private static StandaloneContainer With(StandaloneContainer task, TaskStatus status)
    {
        bool hasEnded = status.State.IsTerminal();
        bool runs = !hasEnded && (status.State == TaskState.Running || status.Pid > 0);
        LocalHealthState? health = status switch
        {
            { IsUnhealthy: true } => LocalHealthState.Unhealthy,
            { Cause: TaskCause.Healthy } => LocalHealthState.Healthy,
            { Cause: TaskCause.AwaitingHealth or TaskCause.NotReady } => LocalHealthState.Starting,
            _ => task.Status.Health?.State,
        };
        return task with
        {
            Status = new LocalStatus
            {
                State = hasEnded ? LocalState.Exited : runs ? LocalState.Running : LocalState.Created,
                StartedAt = runs && task.Status.StartedAt.IsNone ? status.Since : task.Status.StartedAt,
                FinishedAt = hasEnded ? status.Since : default,
                ExitCode = status.ExitCode ?? 0,
                WasOutOfMemory = status.Cause == TaskCause.OutOfMemory,
                Error = status.Error,
                Pid = status.Pid,
                Health = health is { } state ? LocalHealth.Unknown with { State = state } : null,
            },
        };
    }

    private sealed class Entry(TaskStatus status, StandaloneContainer shown)
    {
        public TaskStatus Status { get; set; } = status;

        public StandaloneContainer Shown { get; set; } = shown;

        public bool IsRemoved { get; set; }
    }
}
