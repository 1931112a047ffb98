using Cluster.Containers.Containerd;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Finds shims that containerd has lost track of, for example after a cancelled container creation on a busy machine,
/// and kills them with everything they hold. Also removes the remains of shims that were killed with containerd. A
/// task's snapshot exists before and after its shim, so a shim without one is an orphan. That must hold in two sweeps,
/// since a shim that exits normally lingers briefly.
/// </summary>
internal sealed partial class StrayShims(
    ContainerdPaths paths, string containerNamespace, ShimProcesses processes, TaskInventory inventory, Cgroups cgroups, TimeProvider timeProvider,
    ILogger<StrayShims> logger)
{
    private const int KillSignal = 9;
    private const int MaxKills = 100;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(20), PeriodWithoutSuspects = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan KillPeriod = TimeSpan.FromMilliseconds(50);

    /// <summary>For containerd to remove the bundle of an interrupted creation, and then for a shim to exit by itself.</summary>
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(10), ExitTime = TimeSpan.FromMilliseconds(250);

    public async Task RunAsync(CancellationToken ct)
    {
        IReadOnlySet<TaskId> suspects = new HashSet<TaskId>();
        for (TimeSpan pause = Period; ; pause = suspects.Count > 0 ? Period : PeriodWithoutSuspects)
        {
            await Task.Delay(pause, timeProvider, ct);
            try
            {
                suspects = await SweepAsync(suspects, ct);
            }
            catch (RpcException) when (!ct.IsCancellationRequested)
            {
                // containerd is down, so its state is unknown.
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotSwept(e);
            }
        }
    }

    /// <summary>
    /// Sweeps once: kills the strays that were already <paramref name="suspects"/>, and returns the new ones.
    /// </summary>
    internal async Task<IReadOnlySet<TaskId>> SweepAsync(IReadOnlySet<TaskId> suspects, CancellationToken ct)
    {
        // List the shims first: one that is created in between already has its snapshot.
        Dictionary<TaskId, int?> shims = Bundles().ToDictionary(static taskId => taskId, static _ => (int?)null);
        foreach ((TaskId taskId, int pid) in processes.List()) shims[taskId] = pid;
        if (shims.Count == 0) return new HashSet<TaskId>();
        HashSet<string> known = [.. (await inventory.SnapshotsAsync(ct)).Select(snapshot => snapshot.Name)];
        HashSet<TaskId> strays = [];
        foreach ((TaskId taskId, int? pid) in shims.Where(shim => !known.Contains(shim.Key.ToString())))
        {
            if (suspects.Contains(taskId)) await EndAsync(taskId, pid, ct);
            else strays.Add(taskId);
        }

        return strays;
    }

    /// <summary>
    /// Ends the shim of an interrupted creation, before the next attempt. containerd would take that shim for the new
    /// one, since it has the task's socket, and wait forever if it does not answer. The task must be unknown to containerd.
    /// </summary>
    public async Task EndFormerAsync(TaskId taskId, CancellationToken ct)
    {
        string bundle = paths.BundleOf(containerNamespace, taskId.ToString());
        for (long since = timeProvider.GetTimestamp(); Directory.Exists(bundle); await Task.Delay(KillPeriod, timeProvider, ct))
            if (timeProvider.GetElapsedTime(since) > CleanUpTimeout) return; // the attempt fails, and is repeated

        if (!processes.List().Any(shim => shim.TaskId == taskId)) return;
        await Task.Delay(ExitTime, timeProvider, ct);
        foreach ((_, int pid) in processes.List().Where(shim => shim.TaskId == taskId)) await EndAsync(taskId, pid, ct);
    }

    /// <summary>Returns the tasks that have a bundle directory.</summary>
    private IEnumerable<TaskId> Bundles()
    {
        string directory = paths.BundleOf(containerNamespace, "");
        if (!Directory.Exists(directory)) yield break;
        foreach (string bundle in Directory.EnumerateDirectories(directory))
            if (TaskId.TryParse(Path.GetFileName(bundle), out TaskId taskId)) yield return taskId;
    }

    /// <summary>
    /// Kills repeatedly, since a process may be forking at that moment. Processes that no signal ends are left to the
    /// kernel.
    /// </summary>
    /// <param name="taskId">The shim's task.</param>
    /// <param name="shim">The shim's pid. Null if it is no longer running.</param>
    /// <param name="ct">Cancels the operation.</param>
    private async Task EndAsync(TaskId taskId, int? shim, CancellationToken ct)
    {
        if (shim is { } running)
        {
            LogStray(taskId, running);
            Interop.Kill(running, KillSignal);
        }

        for (int i = 0; i < MaxKills && cgroups.Processes(taskId) is { Count: > 0 } left; i++)
        {
            foreach (int pid in left) Interop.Kill(pid, KillSignal);
            await Task.Delay(KillPeriod, timeProvider, ct);
        }

        cgroups.Remove(taskId);
        string id = taskId.ToString(), bundle = paths.BundleOf(containerNamespace, id);
        Interop.Unmount(Path.Combine(bundle, "rootfs"));
        foreach (string directory in (string[])[bundle, Path.Combine(paths.RuncRoot, containerNamespace, id)])
        {
            if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
        }
    }

    [LoggerMessage(LogLevel.Warning, "clusterd killed the shim {Pid} of task {TaskId}, which containerd no longer knew")]
    private partial void LogStray(TaskId taskId, int pid);

    [LoggerMessage(LogLevel.Warning, "clusterd could not remove the leftovers of lost containers and will retry")]
    private partial void LogNotSwept(Exception exception);
}
