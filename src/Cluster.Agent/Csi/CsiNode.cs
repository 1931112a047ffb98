using System.Collections.Concurrent;
using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Model.Csi;
using Cluster.Model.Parsing;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Csi;

/// <summary>
/// A node's part in cluster volumes: it gives driver containers their directories, makes the calls that the leader has
/// decided, and gives mounted volumes to containers. Thread-safe.
/// </summary>
public sealed class CsiNode : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly CsiFiles _files;
    private readonly CsiDrivers _drivers;
    private readonly TimeProvider _timeProvider;
    private readonly ConcurrentDictionary<CsiVolumeId, Turn> _turns = new();

    /// <param name="directory">A directory that a reboot empties.</param>
    public CsiNode(string directory, ICsiMounts mounts, TimeProvider timeProvider, ILogger logger)
    {
        _files = new(directory, mounts);
        _drivers = new(_files, timeProvider, logger);
        _timeProvider = timeProvider;
    }

    /// <summary>Raised when <see cref="Drivers"/> may have changed.</summary>
    public event Action? Changed
    {
        add => _drivers.Changed += value;
        remove => _drivers.Changed -= value;
    }

    public ValueList<CsiDriver> Drivers => _drivers.All;

    /// <summary>See <see cref="NodeDescription.CsiBoot"/>.</summary>
    public string Boot => _files.Boot;

    /// <summary>Finds the drivers again after a restart of the daemon. It must precede all other calls.</summary>
    /// <param name="present">The tasks that have containers. The files of all others are removed.</param>
    public void Resume(IEnumerable<TaskId> present)
    {
        foreach (TaskId gone in _files.DriverTasks.Union(_files.UserTasks).Except(present).ToArray()) _files.Remove(gone);
        foreach (TaskId task in _files.DriverTasks) _drivers.Watch(task);
    }

    /// <summary>Replaces mounts of type cluster by paths of the node, and gives a driver its directories.</summary>
    /// <exception cref="RuntimeException">A volume is not mounted.</exception>
    public ContainerPlan Prepare(ContainerPlan plan, ValueList<CsiMount> volumes)
    {
        if (volumes.IsEmpty && !CsiDriver.IsDriver(plan.Container)) return plan;
        List<Mount> mounts = [];
        List<DeviceMapping> devices = [];
        foreach ((int index, Mount mount) in plan.Container.Mounts.Index())
        {
            if (volumes.FirstOrDefault(one => one.Mount == index) is not { } volume)
            {
                mounts.Add(mount);
                continue;
            }

            if (!_files.TryUse(volume.VolumeId, plan.TaskId))
                throw new RuntimeException($"volume {volume.Name} is not mounted on this node yet", IsTemporary: true);
            string path = _files.TargetOf(volume.VolumeId);
            if (volume.IsBlock) devices.Add(new(path, mount.Target, mount.ReadOnly ? "r" : "rw"));
            else mounts.Add(mount with { Type = MountType.Bind, Source = path });
        }

        if (plan.Container.Labels.Get(CsiDriver.SocketLabel) is { } socket)
        {
            string own = _files.AddDriver(plan.TaskId, plan.Container.Labels);
            mounts.Add(new() { Type = MountType.Bind, Source = own, Target = Path.GetDirectoryName(socket) ?? "/" });
            mounts.Add(new() { Type = MountType.Bind, Source = _files.Volumes, Target = _files.Volumes, Propagation = "rshared" });
            _drivers.Watch(plan.TaskId);
        }

        return plan with { Container = plan.Container with { Mounts = [.. mounts] }, BlockVolumes = [.. devices] };
    }

    /// <summary>Notes that a task's container is gone.</summary>
    public async Task RemovedAsync(TaskId task)
    {
        await _drivers.ForgetAsync(task);
        _files.Remove(task);
    }

    /// <summary>
    /// Makes a call after the volume's earlier ones. Once begun it runs until its own timeout, even if the leader has
    /// gone, so that the next call does not overtake it in the driver.
    /// </summary>
    public async Task<CsiResult> CallAsync(Api.V1.CsiRequest request, CancellationToken ct)
    {
        CsiVolume volume = request.Volume.ToModel();
        CsiCall call = volume.Call!;
        Turn turn = _turns.GetOrAdd(volume.Id, static _ => new());
        await turn.Gate.WaitAsync(ct);
        try
        {
            if ((request.Incarnation, call.Number).CompareTo(turn.Newest) < 0) return CsiResult.Failed("a newer call has superseded this one");
            turn.Newest = (request.Incarnation, call.Number);
            if (call.Kind == CsiCallKind.Unmount && !await CloseAsync(volume.Id, call.Timeout / 2, ct))
                return CsiResult.Failed("a container still uses the volume");
            if (_drivers.Find(volume.Spec.Driver, call.IsOfNode) is not var (socket, driver))
                return CsiResult.Failed($"the driver {volume.Spec.Driver} does not respond");
            CallOptions options = new(deadline: _timeProvider.GetUtcNow().UtcDateTime + call.Timeout, cancellationToken: CancellationToken.None);
            return await new CsiCaller(socket, driver, _files, volume, request.Secrets, options).RunAsync();
        }
        catch (RpcException e)
        {
            return ResultOf(e, call);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            return CsiResult.Failed(e is ObjectDisposedException ? "the driver has exited" : e.Message);
        }
        finally
        {
            turn.Gate.Release();
        }
    }

    public ValueTask DisposeAsync() => _drivers.DisposeAsync();

    /// <summary>A task reports its end shortly before its container is removed.</summary>
    private async Task<bool> CloseAsync(CsiVolumeId volume, TimeSpan patience, CancellationToken ct)
    {
        long since = _timeProvider.GetTimestamp();
        while (!_files.TryClose(volume))
        {
            if (_timeProvider.GetElapsedTime(since) > patience) return false;
            await Task.Delay(Pause, _timeProvider, ct);
        }

        return true;
    }

    /// <summary>Only these codes say that the request itself is wrong. After any other, work may have been done.</summary>
    private static CsiResult ResultOf(RpcException e, CsiCall call) => new()
    {
        Error = e.StatusCode == StatusCode.DeadlineExceeded
            ? $"the driver did not respond within {GoDuration.Format(call.Timeout)}"
            : $"{e.StatusCode}: {e.Status.Detail}",
        IsRefused = e.StatusCode is StatusCode.InvalidArgument or StatusCode.OutOfRange or StatusCode.ResourceExhausted
            or StatusCode.Unimplemented or StatusCode.NotFound,
    };

    /// <summary>Puts the calls of one volume in order.</summary>
    private sealed class Turn
    {
        public SemaphoreSlim Gate { get; } = new(1, 1);

        public (ulong Incarnation, ulong Number) Newest { get; set; }
    }
}
