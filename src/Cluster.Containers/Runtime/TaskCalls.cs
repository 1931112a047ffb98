using Cluster.Containers.Containerd;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Tasks;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Wraps containerd's task service, returning results instead of errors for expected cases. Connection errors pass
/// through as RpcException.
/// </summary>
internal sealed class TaskCalls(ContainerdClient client, TimeProvider timeProvider)
{
    public const uint KillSignal = 9;

    /// <summary>
    /// containerd waits 2 s for a shim and then reports the container's state as unknown. A shim on a busy machine may
    /// need longer, and its container must not be treated as gone.
    /// </summary>
    private static readonly TimeSpan ShimTimeout = TimeSpan.FromSeconds(30), ShimPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The time that a shim gets to notice an exit.</summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    private const string ResourcesType = "types.containerd.io/opencontainers/runtime-spec/1/LinuxResources";

    /// <summary>
    /// Returns null if there is no such task. The status is Unknown only if its shim has not answered for a long time.
    /// </summary>
    public async Task<Process?> GetAsync(string id, CancellationToken ct)
    {
        long since = timeProvider.GetTimestamp();
        while (true)
        {
            Process? process = await GetOnceAsync(id, ct);
            if (process is not { Status: Status.Unknown } || timeProvider.GetElapsedTime(since) > ShimTimeout) return process;
            await Task.Delay(ShimPause, timeProvider, ct);
        }
    }

    /// <summary>Returns false if the process has already exited.</summary>
    public Task<bool> KillAsync(string id, uint signal, bool all, CancellationToken ct) =>
        KillAsync(new KillRequest { ContainerId = id, Signal = signal, All = all }, ct);

    /// <summary>Returns false if the process has already exited.</summary>
    public async Task<bool> KillAsync(KillRequest request, CancellationToken ct)
    {
        try
        {
            await client.Tasks.KillAsync(request, cancellationToken: ct);
            return true;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e) || IsEnded(e))
        {
            return false;
        }
    }

    /// <summary>Returns null if there is no such task.</summary>
    public async Task<WaitResponse?> WaitAsync(string id, CancellationToken ct)
    {
        try
        {
            return await client.Tasks.WaitAsync(new WaitRequest { ContainerId = id }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return null;
        }
    }

    /// <summary>Returns false if the process has exited.</summary>
    public async Task<bool> PauseAsync(string id, CancellationToken ct)
    {
        Process? process = await GetAsync(id, ct);
        if (process is null or { Status: Status.Stopped }) return false;
        if (process.Status is Status.Paused or Status.Pausing) return true;
        try
        {
            await client.Tasks.PauseAsync(new PauseTaskRequest { ContainerId = id }, cancellationToken: ct);
            return true;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            if (await IsEndingAsync(id, ct)) return false;
            throw;
        }
    }

    /// <summary>Returns false if the process has exited.</summary>
    public async Task<bool> ResumeAsync(string id, CancellationToken ct)
    {
        if (await GetAsync(id, ct) is not { } process) return false;
        try
        {
            await WakeAsync(id, process, ct);
            return true;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            if (await IsEndingAsync(id, ct)) return false;
            throw;
        }
    }

    /// <summary>Resumes a paused process, which could not otherwise receive a signal.</summary>
    public async Task WakeAsync(string id, Process process, CancellationToken ct)
    {
        if (process.Status is Status.Paused or Status.Pausing)
            await client.Tasks.ResumeAsync(new ResumeTaskRequest { ContainerId = id }, cancellationToken: ct);
    }

    public async Task<bool> UpdateAsync(string id, OciResources resources, CancellationToken ct)
    {
        Any content = new() { TypeUrl = ResourcesType, Value = UnsafeByteOperations.UnsafeWrap(resources.ToJson()) };
        await client.Tasks.UpdateAsync(new UpdateTaskRequest { ContainerId = id, Resources = content }, cancellationToken: ct);
        return true;
    }

    /// <summary>
    /// Kills the container's remaining processes, and deletes the task with its shim, mount and cgroup.
    /// </summary>
    public async Task RemoveAsync(string id, CancellationToken ct)
    {
        if (await GetAsync(id, ct) is not { } process) return;
        if (process.Status != Status.Stopped)
        {
            await WakeAsync(id, process, ct);
            await KillAsync(id, KillSignal, all: true, ct);
            await WaitAsync(id, ct);
        }

        try
        {
            await client.Tasks.DeleteAsync(new DeleteTaskRequest { ContainerId = id }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // Another removal was faster.
        }
    }

    /// <summary>Returns containerd's immediate answer, without waiting for slow shims.</summary>
    public async Task<IReadOnlyList<Process>> ListAsync(CancellationToken ct) =>
        (await client.Tasks.ListAsync(new ListTasksRequest(), cancellationToken: ct)).Tasks;

    /// <summary>Waits for slow shims, as <see cref="GetAsync"/> does.</summary>
    public async Task<IReadOnlyList<Process>> ListPatientlyAsync(CancellationToken ct)
    {
        Process?[] settled = await Task.WhenAll((await ListAsync(ct)).Select(
            process => process.Status == Status.Unknown ? GetAsync(process.Id, ct) : Task.FromResult<Process?>(process)));
        return [.. settled.OfType<Process>()];
    }

    public static RuntimeTaskState StateOf(Status status) => status switch
    {
        Status.Created => RuntimeTaskState.Created,
        Status.Running or Status.Paused or Status.Pausing => RuntimeTaskState.Running,
        Status.Stopped => RuntimeTaskState.Stopped,
        _ => RuntimeTaskState.Absent,
    };

    public static DateTimeOffset TimeOf(Timestamp? at, TimeProvider timeProvider) =>
        at is { Seconds: > 0 } ? at.ToDateTimeOffset() : timeProvider.GetUtcNow();

    /// <summary>
    /// Tells whether a call failed because the process exited. runc, the shim and containerd each have their own words
    /// for that, and the shim learns of the exit later than runc.
    /// </summary>
    private async Task<bool> IsEndingAsync(string id, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(ExitTimeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            await WaitAsync(id, either.Token);
            return true;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && !ct.IsCancellationRequested)
        {
            return await GetAsync(id, ct) is null or { Status: Status.Stopped };
        }
    }

    private async Task<Process?> GetOnceAsync(string id, CancellationToken ct)
    {
        try
        {
            return (await client.Tasks.GetAsync(new GetRequest { ContainerId = id }, cancellationToken: ct)).Process;
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            return null;
        }
    }

    /// <summary>
    /// Recognizes the errors by which the shim and runc report that the process exited before the signal.
    /// </summary>
    private static bool IsEnded(RpcException e) =>
        e.StatusCode is StatusCode.FailedPrecondition
        || e.Status.Detail.Contains("process already finished", StringComparison.Ordinal)
        || e.Status.Detail.Contains("container not running", StringComparison.Ordinal)
        || e.Status.Detail.Contains("no such process", StringComparison.Ordinal);
}
