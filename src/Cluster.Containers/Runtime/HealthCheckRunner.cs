using Cluster.Containers.Containerd;
using Cluster.Containers.Files;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Tasks;
using Grpc.Core;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Runs a health check as an additional process in a container. The process has the name of its kind, so a crash can
/// leave at most one of each per container, which the next check finds and terminates.
/// </summary>
internal sealed class HealthCheckRunner(
    ContainerdClient client, TaskCalls tasks, EtcFiles files, Cgroups cgroups, AppArmor appArmor, int parallelStarts, TimeProvider timeProvider)
    : IDisposable
{
    /// <summary>
    /// The timeout for creating the process, which does not count towards the check's own timeout. Creation never
    /// returns if the shim or a file server hangs.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How often a running check is polled.</summary>
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _starts = new(parallelStarts, parallelStarts);

    public async Task<HealthResult> CheckAsync(TaskId taskId, HealthCheckConfig plan, CancellationToken ct)
    {
        ExtraProcess process = new(client, tasks, cgroups, timeProvider, taskId, plan.Kind);
        (OciProcess first, _) = await process.FirstAsync(ct) ?? throw NotRunning(taskId);
        await appArmor.RestoreAsync(first.ApparmorProfile, ct);
        using CheckOutput output = new(files.CheckOutput(taskId, plan.Kind));
        int pid;
        try
        {
            pid = await StartAsync(process, first with { Args = plan.Command, Terminal = false }, output, ct);
        }
        catch (RpcException e) when (!ct.IsCancellationRequested && !ContainerdFailure.IsUnavailable(e))
        {
            await process.EndAsync(mayRun: true);
            await RequireRunningAsync(taskId, ct);
            return new HealthResult(HealthResult.NotRun, ContainerdFailure.Essence(e.Status.Detail));
        }

        int? exitCode = null;
        try
        {
            exitCode = await WaitAsync(process, plan.Timeout, output, ct);
        }
        finally
        {
            if (exitCode is null) process.SignalFamily(pid, TaskCalls.KillSignal);
            await process.EndAsync(mayRun: exitCode is null);
        }

        if (exitCode != 0) await RequireRunningAsync(taskId, ct);
        return new HealthResult(exitCode, output.LastPart());
    }

    public void Dispose() => _starts.Dispose();

    private async Task<int> StartAsync(ExtraProcess process, OciProcess check, CheckOutput output, CancellationToken ct)
    {
        await _starts.WaitAsync(ct);
        using CancellationTokenSource timeout = new(StartTimeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            return await process.StartAsync(check, "", output.Path, output.ErrorPath, either.Token);
        }
        finally
        {
            _starts.Release();
        }
    }

    /// <summary>
    /// Returns the exit code, or null on timeout. The timeout counts from the process's start, not from its creation.
    /// </summary>
    private async Task<int?> WaitAsync(ExtraProcess process, TimeSpan timeout, CheckOutput output, CancellationToken ct)
    {
        using CancellationTokenSource leaving = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task<int> ended = process.WaitAsync(leaving.Token);
        long beganAt = timeProvider.GetTimestamp();
        try
        {
            for (TimeSpan left = timeout; left > TimeSpan.Zero; left = timeout - timeProvider.GetElapsedTime(beganAt))
            {
                if (await Task.WhenAny(ended, Task.Delay(left < LookPeriod ? left : LookPeriod, timeProvider, leaving.Token)) == ended)
                    return await ended;
                ct.ThrowIfCancellationRequested();
                output.Trim();
            }

            return null;
        }
        finally
        {
            await leaving.CancelAsync();
        }
    }

    /// <summary>
    /// A failed check is meaningless if the container has exited meanwhile. A container whose shim does not answer
    /// counts as running.
    /// </summary>
    private async Task RequireRunningAsync(TaskId taskId, CancellationToken ct)
    {
        if (await tasks.GetAsync(taskId.ToString(), ct) is not { Status: Status.Running or Status.Unknown }) throw NotRunning(taskId);
    }

    private static RuntimeException NotRunning(TaskId taskId) =>
        new($"check a container's health: the container of task {taskId} is not running", IsTemporary: true);
}
