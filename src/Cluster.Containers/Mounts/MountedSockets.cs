using System.Collections.Concurrent;
using System.Text.Json;
using System.Threading.Channels;
using Cluster.Agent.Hosting;
using Cluster.Containers.Spec;
using Cluster.Containers.Wire.Containers;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Mounts;

/// <summary>
/// Keeps the daemon's sockets usable in the containers that mount them. A bind mount holds on to the file that existed
/// when the container started, and each daemon creates a new one. This mounts the new file in place of the old one.
/// </summary>
public sealed partial class MountedSockets(ContainerEngine engine, TimeProvider time, ILogger<MountedSockets> logger)
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    /// <summary>A container that was being created at the first look may have got the old file.</summary>
    private static readonly TimeSpan SecondLookDelay = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, bool> _paths = new(StringComparer.Ordinal);
    private readonly Channel<bool> _created = System.Threading.Channels.Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );

    /// <summary>Reports that the daemon has created its socket at this path. Thread-safe.</summary>
    public void Renew(string path)
    {
        _paths[path] = true;
        _created.Writer.TryWrite(true);
    }

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        while (await _created.Reader.ReadAsync(ct))
        {
            await RemountAllAsync(ct);
            await Task.WhenAny(_created.Reader.WaitToReadAsync(ct).AsTask(), Task.Delay(SecondLookDelay, time, ct));
            await RemountAllAsync(ct);
        }
    }

    private async Task RemountAllAsync(CancellationToken ct)
    {
        while (true)
        {
            try
            {
                await engine.WaitReadyAsync(ct);
                foreach (Container container in await engine.Parts.Client.ListContainersAsync(ct))
                {
                    await RemountAsync(container, ct);
                }

                return;
            }
            catch (Exception e) when (e is RpcException or RuntimeException)
            {
                await Task.Delay(RetryPeriod, time, ct); // containerd is restarting
            }
        }
    }

    private async Task RemountAsync(Container container, CancellationToken ct)
    {
        if (!TaskId.TryParse(container.Id, out TaskId taskId))
        {
            return;
        }

        try
        {
            foreach (OciMount mount in StoredMounts.Of(container).Where(IsOfDaemon))
            {
                if (await RemountAsync(taskId, mount, ct))
                {
                    LogRemounted(logger, mount.Source, taskId);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or RpcException)
        {
            ct.ThrowIfCancellationRequested();
            LogFailed(logger, taskId, e.Message); // the other containers do not wait for this one
        }
    }

    /// <summary>Returns false if the container does not run, or has the right socket.</summary>
    private async Task<bool> RemountAsync(TaskId taskId, OciMount mount, CancellationToken ct)
    {
        if (await engine.Parts.Tasks.GetAsync(taskId.ToString(), ct) is not { Pid: > 0 } process)
        {
            return false;
        }

        if (process.Status == Wire.Tasks.Status.Stopped)
        {
            return false;
        }

        // The container may have exited meanwhile, and another process may have its id.
        using SafeFileHandle mounts = Interop.OpenMountNamespace($"{process.Pid}");
        if (!engine.Parts.Cgroups.Holds(taskId, (int)process.Pid))
        {
            return false;
        }

        bool isReadOnly = mount.Options.Contains("ro", StringComparer.Ordinal);
        return await IsolatedThread.RunAsync("mounted socket", () =>
            Interop.RemountSocket(mounts, mount.Source, mount.Destination, isReadOnly)
        );
    }

    /// <summary>The source may name a socket through links, such as <c>/var/run</c>.</summary>
    private bool IsOfDaemon(OciMount mount)
    {
        // Other sources are not looked at: they may be on a network share that does not respond.
        string name = Path.GetFileName(mount.Source);
        bool mayBeSocket =
            name.EndsWith(".sock", StringComparison.Ordinal) || _paths.Keys.Any(path => Path.GetFileName(path) == name);
        if (!mayBeSocket || Interop.FindSocket(mount.Source) is not { } socket)
        {
            return false;
        }

        return _paths.Keys.Any(path => Interop.FindSocket(path) == socket);
    }

    [LoggerMessage(LogLevel.Information, "clusterd mounted its new socket {Path} in container {TaskId}")]
    private static partial void LogRemounted(ILogger logger, string path, TaskId taskId);

    [LoggerMessage(
        LogLevel.Warning,
        "clusterd cannot mount its new socket in container {TaskId}, which must be restarted to use it: {Problem}"
    )]
    private static partial void LogFailed(ILogger logger, TaskId taskId, string problem);
}
