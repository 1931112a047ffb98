using System.Runtime.CompilerServices;
using Cluster.Containers.Containerd;
using Cluster.Containers.Copies;
using Cluster.Containers.Files;
using Cluster.Containers.Images;
using Cluster.Containers.Logs;
using Cluster.Containers.Logs.Forwarding;
using Cluster.Containers.Spec;
using Cluster.Containers.Volumes;
using Cluster.Containers.Wire.Containers;
using Cluster.Containers.Wire.Leases;
using Cluster.Containers.Wire.Snapshots;
using Cluster.Containers.Wire.Tasks;
using Cluster.Model.Parsing;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Implements <see cref="ILocalRuntime"/> on containerd. It depends on no in-memory state: containers, snapshots,
/// leases and files are found by the task's id. Thread-safe, with one operation per task at a time.
/// </summary>
internal sealed partial class ContainerdRuntime(
    ContainerdClient client, ImageStore images, ContainerMaker maker, MountMaker mountMaker, TaskCalls tasks, HealthCheckRunner checker,
    CommandRunner commands, TaskInventory inventory, VolumeStore volumes, EtcFiles taskFiles, SecretsTmpfs secrets, LogCollector logs,
    LogForwarders forwarders, ContainerStreams streams, OutputRescue rescue, Cgroups cgroups, ContainerRoots roots,
    Action<TaskId> killShim, HostFacts host, int parallelStarts, TimeProvider timeProvider, ILogger<ContainerdRuntime> logger)
    : ILocalRuntime, IDisposable
{
    /// <summary>
    /// Docker's exit code for a process killed by SIGKILL. It is used when the record of the exit is lost.
    /// </summary>
    private const int KilledExitCode = 137;

    private const int TerminateSignal = 15;

    private static readonly TimeSpan HandlerPollInterval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(250), LastWordsTimeout = TimeSpan.FromSeconds(2);

    private readonly UsageReader _usage = new(cgroups, timeProvider, !host.MissingControllers.Contains(Model.Doctor.CgroupControllers.Memory));
    private readonly SemaphoreSlim _starts = new(parallelStarts, parallelStarts), _makes = new(parallelStarts, parallelStarts);

    public required Logs.Retention.RetainedLogs RetainedLogs { private get; init; }

    public required Pressure.NodeGuard Guard { private get; init; }

    public Task<HealthCheckConfig?> PrepareAsync(ContainerPlan plan, CancellationToken ct) => GuardAsync("prepare a container", async () =>
    {
        string id = plan.TaskId.ToString();
        if (await tasks.GetAsync(id, ct) is not null)
        {
            if (await ContainerAsync(id, ct) is not { } made) return null;
            await maker.ProtectAsync(plan.TaskId, made, ct);
            return HealthNote.Read(made);
        }

        bool hasFiles = plan.IsKept && await maker.HasFilesAsync(plan.TaskId, ct);
        foreach (string image in plan.Container.Images().Where(image => !hasFiles || image != plan.Container.Image))
            await images.EnsureAsync(image, ct);
        await mountMaker.WaitForVolumesAsync(plan, ct);
        await _makes.WaitAsync(ct);
        try
        {
            return await maker.MakeAsync(plan, ct);
        }
        finally
        {
            _makes.Release();
        }
    }, ct);

    public Task<int> StartAsync(TaskId taskId, CancellationToken ct) => GuardAsync("start a container", async () =>
    {
        string id = taskId.ToString();

        // While a snapshot of its volume pauses a prepared container, it neither looks prepared nor starts.
        Process process = await cgroups.Gate.StartAsync(id, () => tasks.GetAsync(id, ct), ct)
            ?? throw new RuntimeException("the prepared container is gone: it must be prepared again", IsTemporary: false);
        if (process.Status == Status.Unknown) throw new RuntimeException("the container's shim does not respond", IsTemporary: true);
        if (process.Status != Status.Created) return (int)process.Pid;
        if (mountMaker.Takeovers.AreAny) await CompleteTakeoversAsync(id, ct);
        await _starts.WaitAsync(ct);
        try
        {
            uint pid = await cgroups.Gate.StartAsync(id, () => StartProcessAsync(id, ct), ct);
            streams.Started(taskId);
            cgroups.SumReservations();
            return (int)pid;
        }
        finally
        {
            _starts.Release();
        }
    }, ct);

    private async Task CompleteTakeoversAsync(string id, CancellationToken ct)
    {
        IEnumerable<string> labels = (await ContainerAsync(id, ct))?.Labels.Keys ?? [];
        HashSet<string> running =
            [.. (await tasks.ListAsync(ct)).Where(static process => process.Status != Status.Stopped).Select(static process => process.Id)];
        foreach (string label in labels.Where(static label => label.StartsWith(ContainerLabels.Volume, StringComparison.Ordinal)))
            await Task.Run(() => mountMaker.Takeovers.Complete(label[ContainerLabels.Volume.Length..], task => running.Contains($"{task}")), ct);
    }

    private async Task<uint> StartProcessAsync(string id, CancellationToken ct)
    {
        uint pid = 0;
        await ContainerTimeout.StartAsync(async token =>
        {
            using GraceCancellation lingering = new(timeProvider, token);
            pid = (await client.Tasks.StartAsync(new StartRequest { ContainerId = id }, cancellationToken: lingering.Token)).Pid;
        }, timeProvider, ct);
        return pid;
    }

    /// <summary>Keeps waiting while containerd restarts.</summary>
    public async Task<ContainerExit> WaitAsync(TaskId taskId, CancellationToken ct)
    {
        while (true)
        {
            try
            {
                WaitResponse? ended = await tasks.WaitAsync(taskId.ToString(), ct);
                if (ended is not null)
                {
                    DateTimeOffset at = TaskCalls.TimeOf(ended.ExitedAt, timeProvider);
                    (bool wasKilled, bool wasNodeFull) = cgroups.ReadOutOfMemory(taskId);
                    return Guard.Explain(taskId, new ContainerExit((int)ended.ExitStatus, at, wasKilled, wasNodeFull));
                }

                LogRecordLost(taskId);
                return new ContainerExit(KilledExitCode, timeProvider.GetUtcNow(), OutOfMemory: false);
            }
            catch (RpcException e) when (!ct.IsCancellationRequested && ContainerdFailure.IsUnavailable(e))
            {
                await Task.Delay(RetryPeriod, timeProvider, ct);
            }
            catch (RpcException e)
            {
                ct.ThrowIfCancellationRequested();
                throw ContainerdFailure.Of("wait for a container", e);
            }
        }
    }

    public Task<HealthResult> CheckHealthAsync(TaskId taskId, HealthCheckConfig plan, CancellationToken ct) =>
        GuardAsync("check a container's health", () => checker.CheckAsync(taskId, plan, ct), ct);

    public Task<int> ExecAsync(TaskId taskId, ExecPlan plan, IExecClient client, CancellationToken ct) =>
        GuardAsync("run a command in a container", () => commands.RunAsync(taskId, plan, client, ct), ct);

    public Task CarryAsync(TaskId taskId, IExecClient people, CancellationToken ct) => GuardAsync("reach people", async () =>
    {
        await streams.CarryAsync(taskId, people, ct);
        return true;
    }, ct);

    public Task ReloadSecretsAsync(TaskId taskId, ValueList<ContainerSecret> files, CancellationToken ct) =>
        GuardAsync("update secrets and configs of a container", async () =>
        {
            using SafeFileHandle mounts = await OpenMountsAsync(taskId, ct);
            foreach (string signal in await secrets.ExchangeAsync(taskId, SecretLayout.Of(files, secrets.PathOf(taskId), others: []), mounts))
                await tasks.KillAsync(taskId.ToString(), SignalOrTerminate(signal), all: false, ct);
            secrets.Signalled(taskId);
            return true;
        }, ct);

    /// <summary>Opens the mount namespace of a running container.</summary>
    private async Task<SafeFileHandle> OpenMountsAsync(TaskId taskId, CancellationToken ct)
    {
        if (await tasks.GetAsync(taskId.ToString(), ct) is { Pid: > 0 } process)
        {
            SafeFileHandle mounts = Interop.OpenMountNamespace($"{process.Pid}");
            if (cgroups.Holds(taskId, (int)process.Pid)) return mounts;
            mounts.Dispose();
        }

        throw new RuntimeException("the container has exited", IsTemporary: true);
    }

    public Task StopAsync(TaskId taskId, StopOptions options, CancellationToken ct) => GuardAsync("stop a container", async () =>
    {
        string id = taskId.ToString();
        Process? process = await FindToEndAsync(taskId, options.Grace, ct);
        if (process is null || process.Status == Status.Stopped) return true;
        await tasks.WakeAsync(id, process, ct);
        using CancellationTokenSource leaving = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task<WaitResponse?> ended = tasks.WaitAsync(id, leaving.Token);
        try
        {
            // A container that has not started has no process to handle a stop signal.
            if (process.Status != Status.Created && await AskToEndAsync(id, process.Pid, options, ended, leaving.Token))
            {
                await ended; // a wait that failed, as when containerd restarts, does not say that the container has ended
                return true;
            }

            ct.ThrowIfCancellationRequested();
            await ContainerTimeout.EndAsync(async token =>
            {
                await tasks.KillAsync(id, TaskCalls.KillSignal, all: true, token);
                await ended.WaitAsync(token);
            }, timeProvider, ct);
            return true;
        }
        finally
        {
            await leaving.CancelAsync();
        }
    }, ct);

    public Task SignalAsync(TaskId taskId, string signal, CancellationToken ct) => GuardAsync(
        "signal a container", () => tasks.KillAsync(taskId.ToString(), SignalOrTerminate(signal), all: false, ct), ct);

    public Task FinishAsync(TaskId taskId, CancellationToken ct) => GuardAsync("end a container's run", async () =>
    {
        await EndRunAsync(taskId, ct);
        secrets.Remove(taskId);
        cgroups.Remove(taskId);
        return true;
    }, ct);

    public Task RemoveAsync(TaskId taskId, CancellationToken ct) => GuardAsync("remove a container", async () =>
    {
        string id = taskId.ToString();
        await EndRunAsync(taskId, ct);
        await IgnoreMissingAsync(client.Containers.DeleteAsync(new DeleteContainerRequest { Id = id }, cancellationToken: ct).ResponseAsync);
        RemoveSnapshotRequest snapshot = new() { Snapshotter = ContainerdClient.Snapshotter, Key = id };
        await IgnoreMissingAsync(client.Snapshots.RemoveAsync(snapshot, cancellationToken: ct).ResponseAsync);
        await IgnoreMissingAsync(
            client.Leases.DeleteAsync(new DeleteRequest { Id = TaskSnapshots.LeasePrefix + id }, cancellationToken: ct).ResponseAsync);
        secrets.Remove(taskId);
        taskFiles.Remove(taskId);
        cgroups.Remove(taskId);
        return true;
    }, ct);

    public Task RemoveLogsAsync(TaskId taskId, CancellationToken ct) => GuardAsync("remove a task's logs", async () =>
    {
        await forwarders.EndAsync(taskId);
        RetainedLogs.Take(taskId, logs.Files(taskId));
        logs.Remove(taskId);
        await mountMaker.Anonymous.RetireAsync(taskId, ct);
        return true;
    }, ct);

    public Task<IReadOnlyList<RuntimeTask>> ListAsync(CancellationToken ct) => GuardAsync("list containers", () => inventory.ListAsync(ct), ct);

    public Task<IReadOnlyList<TaskUsage>> ReadUsageAsync(CancellationToken ct) =>
        GuardAsync<IReadOnlyList<TaskUsage>>("read container resource usage", async () =>
        [
            .. (await tasks.ListAsync(ct)).Where(static process => TaskCalls.StateOf(process.Status) == RuntimeTaskState.Running)
                .Select(process => TaskId.TryParse(process.Id, out TaskId taskId) ? _usage.Read(taskId, (int)process.Pid) : null)
                .OfType<TaskUsage>().OrderBy(static usage => usage.TaskId),
        ], ct);

    public async IAsyncEnumerable<ContainerLogLine> ReadLogsAsync(TaskId taskId, LogQuery query, [EnumeratorCancellation] CancellationToken ct)
    {
        if (!query.Follow) await CatchUpAsync(taskId, ct);
        LogReader reader = new(logs.Files(taskId), () => logs.Running(taskId));
        string? details = null; // there with the first line
        await foreach (ContainerLogLine line in reader.ReadAsync(query, ct))
            yield return (details ??= logs.DetailsOf(taskId)).Length == 0 ? line : line with { Details = details };
    }

    /// <summary>
    /// Collects everything that the container has printed so far. If it has just exited, its shim may still hold the
    /// last output, which is available once the run is finished.
    /// </summary>
    public async Task CatchUpAsync(TaskId taskId, CancellationToken ct)
    {
        if (logs.Running(taskId) is not { } tail) return;
        try
        {
            // At the end of a run, containerd forgets the process before the log has its last, unterminated line.
            if (await tasks.GetAsync(taskId.ToString(), ct).WaitAsync(LastWordsTimeout, timeProvider, ct) is null or { Status: Status.Stopped })
                await tail.Ended.WaitAsync(LastWordsTimeout, timeProvider, ct);
        }
        catch (Exception e) when (e is TimeoutException || (e is RpcException && !ct.IsCancellationRequested))
        {
            // Read whatever is available.
        }

        await Task.Run(() => logs.CatchUp(taskId), ct);
    }

    /// <summary>
    /// Resumes the logs of containers that outlived the previous agent, and terminates that agent's exec commands.
    /// </summary>
    public Task AdoptAsync(CancellationToken ct) => GuardAsync("adopt containers", async () =>
    {
        HashSet<string> begun = [.. (await tasks.ListAsync(ct)).Select(static process => process.Id)];
        foreach (Container container in await client.ListContainersAsync(ct))
        {
            if (!TaskId.TryParse(container.Id, out TaskId taskId) || taskId.IsNone) continue;
            if (begun.Contains(container.Id) && LogPolicyOf(container) is { } policy) logs.Attach(taskId, policy);
            if (begun.Contains(container.Id)) await maker.ProtectAsync(taskId, container, ct);
            await commands.EndLeftAsync(taskId);
            if (!container.Labels.ContainsKey(ContainerLabels.VolumesNoted) && ContainerLabels.TaskOf(container) is { } task)
                mountMaker.Anonymous.Adopt(task, StoredMounts.Of(container));
        }

        forwarders.Resume();
        return true;
    }, ct);

    public void Dispose()
    {
        _starts.Dispose();
        _makes.Dispose();
    }

    /// <summary>
    /// Calls to a hung shim never return. Once the grace period is over, the shim is killed together with its
    /// container.
    /// </summary>
    private async Task<Process?> FindToEndAsync(TaskId taskId, TimeSpan grace, CancellationToken ct)
    {
        string id = taskId.ToString();
        long since = timeProvider.GetTimestamp();
        Process? process = await tasks.GetAsync(id, ct);
        while (process is { Status: Status.Unknown } && timeProvider.GetElapsedTime(since) < grace) process = await tasks.GetAsync(id, ct);
        if (process is not { Status: Status.Unknown }) return process;
        LogShimHangs(taskId);
        killShim(taskId);
        return await tasks.GetAsync(id, ct) is var left && left is not { Status: Status.Unknown }
            ? left
            : throw new RuntimeException("the container's shim does not respond, and cannot be killed", IsTemporary: true);
    }

    private async Task EndRunAsync(TaskId taskId, CancellationToken ct)
    {
        LogPolicy logPolicy = await LogPolicyAsync(taskId.ToString(), ct) ?? LogPolicy.Default;
        await FindToEndAsync(taskId, TimeSpan.Zero, ct);
        await ContainerTimeout.EndAsync(token => tasks.RemoveAsync(taskId.ToString(), token), timeProvider, ct);
        Guard.Forget(taskId);
        await streams.EndAsync(taskId, ct);
        await rescue.EndAsync(taskId, ct);
        logs.Complete(taskId, logPolicy);
        mountMaker.Finish(taskId);
    }

    /// <summary>
    /// Sends the stop signal, and returns whether the container has ended within its grace period. A program that could not
    /// take the signal yet gets it again as soon as it has a handler (<see cref="SignalMasks"/>).
    /// </summary>
    private async Task<bool> AskToEndAsync(string id, uint pid, StopOptions options, Task ended, CancellationToken ct)
    {
        uint signal = 0;
        await ContainerTimeout.EndAsync(async token => signal = await StopSignalAsync(id, options, token), timeProvider, ct);
        bool mayMiss = SignalMasks.Read(pid)?.MayMiss(signal) == true;
        if (!await SendAsync()) return false;
        Task<Task> first = Task.WhenAny(ended, Task.Delay(options.Grace, timeProvider, ct));
        while (mayMiss && await Task.WhenAny(first, Task.Delay(HandlerPollInterval, timeProvider, ct)) != first)
        {
            ct.ThrowIfCancellationRequested();
            mayMiss = SignalMasks.Read(pid)?.Catches(signal) != true;
            if (!mayMiss) await SendAsync();
        }

        return await first == ended;

        async Task<bool> SendAsync()
        {
            bool isSent = false;
            await ContainerTimeout.EndAsync(async token => isSent = await tasks.KillAsync(id, signal, all: false, token), timeProvider, ct);
            return isSent;
        }
    }

    private async Task<uint> StopSignalAsync(string id, StopOptions options, CancellationToken ct)
    {
        string? signal = options.Signal;
        if (string.IsNullOrEmpty(signal) && await ContainerAsync(id, ct) is { } container)
            signal = container.Labels.GetValueOrDefault(ContainerLabels.StopSignal);
        return SignalOrTerminate(signal);
    }

    /// <summary>An image can name an invalid signal, and its container must still be stoppable.</summary>
    private static uint SignalOrTerminate(string? signal) => (uint)(SignalName.NumberOf(signal ?? "") ?? TerminateSignal);

    private async Task<LogPolicy?> LogPolicyAsync(string id, CancellationToken ct) =>
        await ContainerAsync(id, ct) is { } container ? LogPolicyOf(container) : null;

    private async Task<Container?> ContainerAsync(string id, CancellationToken ct)
    {
        try
        {
            return (await client.Containers.GetAsync(new GetContainerRequest { Id = id }, cancellationToken: ct)).Container;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return null;
        }
    }

    private static LogPolicy? LogPolicyOf(Container container) =>
        long.TryParse(container.Labels.GetValueOrDefault(ContainerLabels.LogSegmentBytes), out long segment)
        && long.TryParse(container.Labels.GetValueOrDefault(ContainerLabels.LogTotalBytes), out long total) ? new LogPolicy(segment, total) : null;

    private static async Task IgnoreMissingAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The object is already gone.
        }
    }

    /// <summary>
    /// The error boundary: failures leave as a cancellation, or as a RuntimeException that indicates whether they are
    /// temporary.
    /// </summary>
    private static async Task<T> GuardAsync<T>(string operation, Func<Task<T>> body, CancellationToken ct)
    {
        try
        {
            return await body();
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of(operation, e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"{operation}: {e.Message}", IsTemporary: true, e);
        }
    }
}
