namespace Cluster.Agent.Runtime;

/// <summary>
/// Runs tasks as containers, one operation per task at a time. Every operation is idempotent, so it can be repeated if
/// the agent restarts in the middle of it. A <see cref="RuntimeException"/> indicates whether the error is the task's
/// fault (the task is rejected) or temporary (the operation is retried). Containers outlive the process that started
/// them.
/// </summary>
public interface IContainerRuntime
{
    /// <summary>
    /// Creates everything needed to start the container: image, mounts, snapshot, log files and task.
    /// </summary>
    /// <returns>The health check, which may come from the image. Null if there is none.</returns>
    Task<HealthCheckConfig?> PrepareAsync(ContainerPlan plan, CancellationToken ct);

    /// <summary>
    /// Starts the prepared container, unless it is already running, and returns the pid of its first process.
    /// </summary>
    Task<int> StartAsync(TaskId taskId, CancellationToken ct);

    /// <summary>Completes when the container's first process has exited, or at once if it already has.</summary>
    Task<ContainerExit> WaitAsync(TaskId taskId, CancellationToken ct);

    /// <summary>
    /// Runs the plan's command once in the running container, with the user, directory and environment of its first
    /// process, and kills the command at its timeout. One check per task may run at a time, concurrently with any other
    /// operation. Throws a temporary <see cref="RuntimeException"/> if the container is not running.
    /// </summary>
    Task<HealthResult> CheckHealthAsync(TaskId taskId, HealthCheckConfig plan, CancellationToken ct);

    /// <summary>
    /// Executes a command in the running container, and returns its exit code once it has exited and
    /// <paramref name="client"/> has received all output. A command that cannot be found or run exits as in a shell:
    /// with 127 or 126 and an error line. Any number may run concurrently with any other operation. Cancellation
    /// terminates the command.
    /// </summary>
    Task<int> ExecAsync(TaskId taskId, ExecPlan plan, IExecClient client, CancellationToken ct);

    /// <summary>
    /// Forwards output and input between a container with pipes and <paramref name="people"/> until the run ends.
    /// Called once per run, concurrently with any other operation. Before the call and after a cancellation, the
    /// container blocks once its output fills the pipe.
    /// </summary>
    Task CarryAsync(TaskId taskId, IExecClient people, CancellationToken ct);

    /// <summary>
    /// Atomically replaces each of the container's secrets and configs that may have changed since its creation, then
    /// sends its first process the signals configured for the changed ones. May run concurrently with any operation
    /// except the container's creation and removal.
    /// </summary>
    /// <param name="taskId">The container's task.</param>
    /// <param name="files">All of its secrets and configs, in the order in which it was created with them.</param>
    /// <param name="ct">Cancels the reload; it is then repeated from the start.</param>
    Task ReloadSecretsAsync(TaskId taskId, ValueList<ContainerSecret> files, CancellationToken ct);

    /// <summary>
    /// Sends the stop signal, then SIGKILL after the grace period, and completes when the process has exited. Succeeds
    /// if there is nothing to stop.
    /// </summary>
    Task StopAsync(TaskId taskId, StopOptions options, CancellationToken ct);

    /// <summary>
    /// Sends a signal to the container's first process, concurrently with any other operation. Does nothing if the
    /// container is not running.
    /// </summary>
    Task SignalAsync(TaskId taskId, string signal, CancellationToken ct);

    /// <summary>
    /// Ends a container's run and kills its remaining processes, but keeps its files, logs and volumes so that it can
    /// be prepared again. Log followers reach the end of the log. Succeeds if there is nothing to end.
    /// </summary>
    Task FinishAsync(TaskId taskId, CancellationToken ct);

    /// <summary>
    /// Removes the container, snapshot, mounts and cgroup, but keeps the logs. Kills any remaining processes. Succeeds
    /// if there is nothing to remove.
    /// </summary>
    Task RemoveAsync(TaskId taskId, CancellationToken ct);

    /// <summary>
    /// Removes the last remains of the task: its logs and anonymous volumes. <see cref="Logs.ILogStore"/> may retain the
    /// log.
    /// </summary>
    Task RemoveLogsAsync(TaskId taskId, CancellationToken ct);

    /// <summary>
    /// Lists every task that has anything on this machine (container, mount, snapshot, logs), for adoption and
    /// clean-up.
    /// </summary>
    Task<IReadOnlyList<RuntimeTask>> ListAsync(CancellationToken ct);

    /// <summary>Returns the current resource usage of running containers.</summary>
    Task<IReadOnlyList<TaskUsage>> ReadUsageAsync(CancellationToken ct);

    /// <summary>
    /// Returns the task's log lines, oldest first. With <see cref="LogQuery.Follow"/>, continues until the task's
    /// container is removed.
    /// </summary>
    IAsyncEnumerable<ContainerLogLine> ReadLogsAsync(TaskId taskId, LogQuery query, CancellationToken ct);
}

/// <summary>The result of one health check.</summary>
/// <param name="ExitCode">0 if healthy; null if the check timed out.</param>
/// <param name="Output">The tail of the check's output as one line, or the reason why it could not run.</param>
public sealed record HealthResult(int? ExitCode, string Output)
{
    /// <summary>The number of output characters kept. The output becomes part of the task's status.</summary>
    public const int LongestOutput = 800;

    /// <summary>The exit code that shells use for a command that could not be run.</summary>
    public const int NotRun = 127;

    public static readonly HealthResult Healthy = new(0, "");

    public bool IsHealthy => ExitCode == 0;
}

/// <summary>
/// The resource usage of a running container, as the kernel has counted it since the container started.
/// </summary>
public sealed record TaskUsage(TaskId TaskId, DateTimeOffset At)
{
    public TimeSpan Cpu { get; init; }

    /// <summary>Memory in use, excluding what the kernel could reclaim at once.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>0 if the container has no limit of its own.</summary>
    public long MemoryLimitBytes { get; init; }

    public long ReceivedBytes { get; init; }

    public long SentBytes { get; init; }

    public long ReadBytes { get; init; }

    public long WrittenBytes { get; init; }

    public int Processes { get; init; }
}
