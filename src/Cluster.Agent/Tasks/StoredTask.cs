using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>How much of a task exists on this machine, as far as the agent knows.</summary>
internal enum ContainerPresence
{
    /// <summary>Nothing was ever created.</summary>
    None,

    /// <summary>Parts of the network, container and mounts may exist.</summary>
    Partial,

    /// <summary>The network and container exist; the process has not been seen running.</summary>
    Prepared,

    /// <summary>The process is running, or has exited with a result that the agent does not know yet.</summary>
    Started,

    /// <summary>The process has exited; the container and network still exist.</summary>
    Ended,

    /// <summary>At most the logs remain.</summary>
    Cleared,
}

/// <summary>
/// The mutable state of one task on this node, which only <see cref="TaskController"/> works on. It exists from the
/// task's assignment (or discovery on the machine) until nothing of the task remains.
/// </summary>
internal sealed class StoredTask(TaskId id, TaskAssignment? assignment, TaskStatus status)
{
    public TaskId Id { get; } = id;

    /// <summary>The last known assignment. Null for a task that was found on the machine without one.</summary>
    public TaskAssignment? Assignment { get; set; } = assignment;

    /// <summary>
    /// The task is no longer assigned here: it is stopped and removed with its logs, and its status is not reported.
    /// </summary>
    public bool IsLeaving { get; set; }

    public TaskStatus Status { get; set; } = status;

    public ContainerPresence Presence { get; set; }

    /// <summary>A process may be alive, so it is stopped gracefully before the container is removed.</summary>
    public bool MayRun { get; set; }

    /// <summary>Set once the task has to end, for whatever reason. Only <see cref="LocalRestarter"/> resets it.</summary>
    public bool IsEnding { get; set; }

    /// <summary>The container was asked to stop, so its exit is attributed to that, whatever the exit code.</summary>
    public bool IsStopped { get; set; }

    public RunningOperation? Operation { get; set; }

    /// <summary>The container's health check. Null if there is none, or it is not known yet.</summary>
    public HealthCheckConfig? HealthPlan
    {
        // The runtime knows the checks that are commands, because they may come from the image.
        get => field ?? HealthCheckConfig.OfNetworkCheck(Assignment?.Template);
        set;
    }

    public HealthCheckConfig? ReadinessPlan => HealthCheckConfig.OfReadiness(Assignment?.Template);

    /// <summary>Set while the container runs and its health is checked.</summary>
    public HealthMonitor? Health { get; set; }

    /// <summary>Set while the container runs and its readiness is checked.</summary>
    public HealthMonitor? Readiness { get; set; }

    /// <summary>Set while the container runs, if it has a primary check.</summary>
    public HealthMonitor? Primary { get; set; }

    public IEnumerable<HealthMonitor> Checks => new[] { Health, Readiness, Primary }.OfType<HealthMonitor>();

    /// <summary>Set while the task's connections are drained before it is stopped.</summary>
    public ConnectionDrain? Drain { get; set; }

    /// <summary>Tracks which versions of hot-reloadable secrets and configs the container has.</summary>
    public SecretWatch Secrets { get; } = new();

    /// <summary>
    /// Why the agent stops the container. That of an unhealthy one is written to the status
    /// before the container is stopped, so that it survives a restart of the agent.
    /// </summary>
    public StopVerdict? Verdict { get; set; } = StopVerdict.Of(status);

    /// <summary>The names of the task's local volumes. Null until <see cref="VolumeController"/> needs them.</summary>
    public string[]? VolumeNames { get; set; }

    /// <summary>The expected volumes that the node was just found to have. Valid for one preparation or start.</summary>
    public ValueList<Model.Volumes.ExpectedVolume> VerifiedVolumes { get; set; } = [];

    /// <summary>The number of consecutive failures of the same operation.</summary>
    public int Failures { get; set; }

    /// <summary>No operation starts before this time.</summary>
    public ClusterTime NotBefore { get; set; }

    /// <summary>The task is queued at an operation gate.</summary>
    public bool IsQueued { get; set; }

    /// <summary>The times at which this node has restarted the container.</summary>
    public ValueList<ClusterTime> RestartTimes { get; set; } = [];

    /// <summary>The delay before the last of those restarts.</summary>
    public TimeSpan RestartDelay { get; set; }

    /// <summary>The task is Running, but its new container has yet to become ready.</summary>
    public bool IsRestarting => Status.Cause == TaskCause.Restarting;

    public bool IsTerminal => Status.State.IsTerminal();

    public bool IsWantedToRun => !IsLeaving && Verdict is null && Assignment is { DesiredState: < TaskState.Shutdown };
}

internal sealed record RunningOperation(long Id, TaskOperation Kind)
{
    public bool IsCancelling { get; init; }
}

/// <summary>
/// Tracks which contents of secrets and configs a container has, by the numbers of
/// <see cref="SecretStore.NewestRefresh"/>.
/// </summary>
internal sealed class SecretWatch
{
    private long _written, _writing;
    private int _failures;

    /// <summary>The id of the running reload operation; 0 if there is none.</summary>
    public long OperationId { get; private set; }

    /// <summary>Records the contents that the container is created with.</summary>
    public void Made(long newest) => _written = newest;

    public bool IsBehind(long newest) => _written < newest;

    public void Begin(long operationId, long newest) => (OperationId, _writing) = (operationId, newest);

    /// <summary>Returns the delay before a retry, or null on success.</summary>
    public TimeSpan? End(bool isDone)
    {
        OperationId = 0;
        if (!isDone) return AgentCoreOptions.RetryDelay(++_failures);
        (_written, _failures) = (_writing, 0);
        return null;
    }
}
