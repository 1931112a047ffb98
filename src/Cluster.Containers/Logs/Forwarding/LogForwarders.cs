using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>Runs one log forwarder for each task that has a target in addition to its local log.</summary>
internal sealed class LogForwarders(LogCollector logs, string hostname, TimeProvider timeProvider, ILogger<LogForwarder> logger) : IDisposable
{
    /// <summary>How long to wait for the last lines of a task that is being removed.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<TaskId, Lazy<(Task Running, CancellationTokenSource Life)>> _forwarders = new();

    /// <exception cref="RuntimeException">This node cannot send to the container's log target.</exception>
    public void Check(ContainerPlan plan)
    {
        if (LogTarget.Of(plan, [], hostname) is { } target && SocketReceiver.Missing(target) is { } reason)
            throw new RuntimeException(reason, IsTemporary: false);
    }

    /// <summary>Starts forwarding the task's log, if it has a target.</summary>
    /// <param name="plan">The container's plan.</param>
    /// <param name="environment">The complete environment of its first process.</param>
    /// <param name="isNewRun">This is a new run, not a retry of the same one.</param>
    public void Begin(ContainerPlan plan, IEnumerable<string> environment, bool isNewRun)
    {
        if (LogTarget.Of(plan, environment, hostname) is not { } target) return;
        target.Write(logs.Files(plan.TaskId));
        _ = _forwarders.AddOrUpdate(
            plan.TaskId, id => new(() => Start(id, target)), (id, before) => isNewRun ? new(() => Start(id, target, before.Value)) : before).Value;
    }

    /// <summary>Resumes forwarding after a restart. Call it once all running tasks are being collected again.</summary>
    public void Resume()
    {
        foreach (string name in logs.Names())
            if (TaskId.TryParse(name, out TaskId taskId) && LogTarget.Read(logs.Files(taskId)) is { } target)
                _ = _forwarders.GetOrAdd(taskId, id => new(() => Start(id, target))).Value;
    }

    /// <summary>Stops forwarding. Lines that are not sent within a short timeout are dropped.</summary>
    public async Task EndAsync(TaskId taskId)
    {
        if (!_forwarders.TryRemove(taskId, out Lazy<(Task, CancellationTokenSource)>? forwarder)) return;
        (Task running, CancellationTokenSource life) = forwarder.Value;
        if (logs.Running(taskId) is null) await Task.WhenAny(running, Task.Delay(Timeout, timeProvider));
        await life.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        life.Dispose();
    }

    public void Dispose()
    {
        foreach (Lazy<(Task Running, CancellationTokenSource Life)> forwarder in _forwarders.Values) forwarder.Value.Life.Cancel();
    }

    /// <param name="taskId">The task.</param>
    /// <param name="target">The destination of its lines.</param>
    /// <param name="before">The previous run's forwarder. It may have lines left, and deletes the target file when it
    /// ends.</param>
    private (Task Running, CancellationTokenSource Life) Start(
        TaskId taskId, LogTarget target, (Task Running, CancellationTokenSource Life)? before = null)
    {
        LogForwarder forwarder = new(
            taskId, logs.Files(taskId), target, () => SocketReceiver.Of(target, hostname), () => logs.Running(taskId), timeProvider, logger);
        CancellationTokenSource life = before?.Life ?? new CancellationTokenSource();
        return (Task.Run(RunAsync, life.Token), life);

        async Task RunAsync()
        {
            if (before is { } first)
            {
                await first.Running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                target.Write(logs.Files(taskId));
            }

            await forwarder.RunAsync(life.Token);
        }
    }
}
