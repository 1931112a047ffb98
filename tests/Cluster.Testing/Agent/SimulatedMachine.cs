using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Testing.Agent;

/// <summary>
/// What one node's kernel and container runtime hold, without time and without faults: the common heart of the in-memory runtime and
/// network plane and of <see cref="SimulatedAgent"/>. It survives the agent. Not safe for several threads at once.
/// </summary>
public sealed class SimulatedMachine
{
    /// <summary>Preparing with this image fails for good; every other image exists.</summary>
    public const string MissingImage = "missing";

    private readonly SortedDictionary<TaskId, SimulatedContainer> _containers = [];
    private readonly SortedDictionary<TaskId, NetworkRequest> _networks = [];
    private readonly SortedDictionary<TaskId, List<ContainerLogLine>> _logs = [];
    private readonly SortedDictionary<TaskId, int> _starts = [];
    private int _lastPid = 1000;

    /// <summary>Told when a container's process has ended.</summary>
    public event Action<TaskId, ContainerExit>? Ended;

    /// <summary>Raised when a container was created.</summary>
    public event Action<TaskId>? Prepared;

    /// <summary>Told when a process was started.</summary>
    public event Action<TaskId>? Started;

    /// <summary>Told when a line was logged.</summary>
    public event Action<TaskId>? Logged;

    /// <summary>Returns the identity of a local volume, or null if the machine lacks it.</summary>
    public Func<string, VolumeIdentity?> FindVolume { get; set; } = static _ => null;

    /// <summary>Whether the machine has an image, or can get it.</summary>
    public Func<string, bool> CanGetImage { get; set; } = static image => image != MissingImage;

    public IReadOnlyDictionary<TaskId, SimulatedContainer> Containers => _containers;

    public IReadOnlyDictionary<TaskId, NetworkRequest> Networks => _networks;

    /// <summary>What the agent applied last.</summary>
    public NetworkTable Table { get; private set; } = NetworkTable.Empty;

    /// <summary>Of the machine's own networks.</summary>
    public NetworkTable LocalTable { get; private set; } = NetworkTable.Empty;

    public IReadOnlyCollection<TaskId> TasksWithLogs => _logs.Keys;

    /// <summary>How often a process was started for each task, ever.</summary>
    public IReadOnlyDictionary<TaskId, int> Starts => _starts;

    public bool IsEmpty => _containers.Count == 0 && _networks.Count == 0 && _logs.Count == 0;

    public void Apply(NetworkTable table) => Table = table;

    public void ApplyLocal(NetworkTable table) => LocalTable = table;

    /// <exception cref="RuntimeException">Another task holds one of the host ports, or one of its networks is not known.</exception>
    public NetworkSandbox Attach(NetworkRequest request)
    {
        foreach (AttachedAddress address in request.Addresses)
        {
            if (Table.Networks.Concat(LocalTable.Networks).All(network => network.Id != address.NetworkId))
                throw new RuntimeException($"network {address.NetworkId} is not known here", IsTemporary: true);
        }

        foreach ((TaskId other, NetworkRequest held) in _networks)
        {
            foreach (HostPort port in held.HostPorts)
            {
                if (other == request.TaskId || !request.HostPorts.Any(p => p.Protocol == port.Protocol && p.PublishedPort == port.PublishedPort))
                    continue;
                throw new RuntimeException($"port {port.PublishedPort}/{port.Protocol} is in use by task {other}", IsTemporary: true);
            }
        }

        _networks[request.TaskId] = request;
        return new NetworkSandbox(request.Mode, request.Mode == NetworkMode.Host ? null : $"/netns/{request.TaskId}", [], []);
    }

    public void Close(TaskId taskId)
    {
        if (_containers.TryGetValue(taskId, out SimulatedContainer? container)) container.IsClosed = true;
    }

    /// <summary>That others have to it.</summary>
    public int CountConnections(TaskId taskId) => _containers.GetValueOrDefault(taskId)?.OpenConnections ?? 0;

    public TaskClients ListClients(TaskId taskId) => _containers.GetValueOrDefault(taskId)?.Clients ?? TaskClients.None;

    public void Detach(TaskId taskId) => _networks.Remove(taskId);

    public void Reconcile(IReadOnlyCollection<NetworkRequest> wanted)
    {
        foreach (TaskId taskId in _networks.Keys.ToArray())
        {
            if (!wanted.Any(request => request.TaskId == taskId)) _networks.Remove(taskId);
        }

        foreach (NetworkRequest request in wanted) Attach(request);
    }

    public HealthCheckConfig? Prepare(ContainerPlan plan)
    {
        if (!CanGetImage(plan.Container.Image)) throw new RuntimeException($"no such image: {plan.Container.Image}", IsTemporary: false);
        if (_containers.TryGetValue(plan.TaskId, out SimulatedContainer? known) && known.State != RuntimeTaskState.Absent) return known.Health;
        foreach (ExpectedVolume expected in plan.ExpectedVolumes)
        {
            if (VolumeProblems.Find(expected, FindVolume(expected.Name)) is { } problem) throw new RuntimeException(problem, IsTemporary: true);
        }

        SimulatedContainer container = _containers[plan.TaskId] = new SimulatedContainer(plan);
        _logs.TryAdd(plan.TaskId, []);
        Prepared?.Invoke(plan.TaskId);
        return container.Health;
    }

    public IEnumerable<HeldVolume> FindVolumes(IEnumerable<string> names) =>
        names.Select(name => FindVolume(name) is { } identity ? new HeldVolume(name, identity) : null).OfType<HeldVolume>();

    public int Start(TaskId taskId)
    {
        SimulatedContainer container = Required(taskId);
        if (container.State == RuntimeTaskState.Running) return container.Pid;
        if (container.State == RuntimeTaskState.Stopped) throw new RuntimeException("the container has ended already", IsTemporary: false);
        _starts[taskId] = _starts.GetValueOrDefault(taskId) + 1;
        container.State = RuntimeTaskState.Running;
        container.Pid = ++_lastPid;
        Started?.Invoke(taskId);
        return container.Pid;
    }

    public bool IsOpen(TaskId taskId) => Required(taskId).LooksUntilOpen-- <= 0;

    public HealthResult CheckHealth(TaskId taskId, string kind = "health")
    {
        if (!_containers.TryGetValue(taskId, out SimulatedContainer? container) || container.State != RuntimeTaskState.Running)
        {
            throw new RuntimeException($"the container of task {taskId} does not run", IsTemporary: true);
        }

        container.Checks++;
        if (kind == "primary") return container.IsPrimary ? HealthResult.Healthy : new(1, "standby");
        return kind == "readiness" ? container.Readiness ?? container.Condition : container.Condition;
    }

    /// <summary>A container that is gone needs nothing.</summary>
    public void RefreshFiles(TaskId taskId, ValueList<ContainerSecret> files)
    {
        if (_containers.TryGetValue(taskId, out SimulatedContainer? container)) container.Plan = container.Plan with { Secrets = files };
    }

    /// <summary>Null while it runs, or before it was started.</summary>
    public ContainerExit? ExitOf(TaskId taskId) => Required(taskId).Exit;

    /// <summary>The process ends; nothing happens when none runs.</summary>
    public void End(TaskId taskId, ContainerExit exit)
    {
        if (!_containers.TryGetValue(taskId, out SimulatedContainer? container) || container.State != RuntimeTaskState.Running) return;
        container.State = RuntimeTaskState.Stopped;
        container.Pid = 0;
        container.Exit = exit;
        Ended?.Invoke(taskId, exit);
    }

    public void Log(TaskId taskId, ContainerLogLine line)
    {
        if (_logs.TryGetValue(taskId, out List<ContainerLogLine>? lines)) lines.Add(line);
        Logged?.Invoke(taskId);
    }

    public IReadOnlyList<ContainerLogLine> LogOf(TaskId taskId) => _logs.GetValueOrDefault(taskId) ?? [];

    /// <summary>It is there, and may print more.</summary>
    public bool HasContainer(TaskId taskId) =>
        _containers.TryGetValue(taskId, out SimulatedContainer? found) && found.State != RuntimeTaskState.Absent;

    /// <summary>The container can be prepared again.</summary>
    public void Finish(TaskId taskId, DateTimeOffset now)
    {
        End(taskId, new ContainerExit(137, now, OutOfMemory: false));
        if (_containers.TryGetValue(taskId, out SimulatedContainer? container)) container.State = RuntimeTaskState.Absent;
        Logged?.Invoke(taskId);
    }

    public void Remove(TaskId taskId, DateTimeOffset now)
    {
        End(taskId, new ContainerExit(137, now, OutOfMemory: false));
        _containers.Remove(taskId);
        Logged?.Invoke(taskId);
    }

    public void RemoveLogs(TaskId taskId) => _logs.Remove(taskId);

    /// <summary>The machine loses power: processes and networks are gone, containers and logs are on its disk.</summary>
    public void Restart()
    {
        _networks.Clear();
        Table = LocalTable = NetworkTable.Empty;
        foreach (SimulatedContainer container in _containers.Values)
        {
            container.Pid = 0;
            container.State = RuntimeTaskState.Absent;
        }
    }

    public IReadOnlyList<RuntimeTask> List() =>
    [
        .. _containers.Keys.Union(_logs.Keys).Order().Select(taskId => _containers.TryGetValue(taskId, out SimulatedContainer? c)
            ? new RuntimeTask(taskId, c.State, c.Pid, c.Exit?.ExitCode) { Health = c.Health }
            : new RuntimeTask(taskId, RuntimeTaskState.Absent, 0, null)),
    ];

    private SimulatedContainer Required(TaskId taskId) =>
        _containers.TryGetValue(taskId, out SimulatedContainer? container) && container.State != RuntimeTaskState.Absent
            ? container
            : throw new RuntimeException($"there is no container of task {taskId}", IsTemporary: false);
}
