using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Cluster.Containers.Containerd;
using Cluster.Containers.Logs;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using ContainerProcess = Cluster.Containers.Wire.Tasks.Process;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Keeps containers from hanging after a full disk. What a shim cannot store is the last that it takes of an output (containerd's issue 12462): when
/// the pipe behind it is full, the program waits for ever. So cat(1) takes the shim's place there, until the container ends, or the disk is full
/// again. It needs nobody, and is found again by its command line.
/// </summary>
internal sealed partial class AbandonedOutput(
    ShimProcesses shims, TaskCalls tasks, ContainerStreams streams, LogKeeper logs, TimeProvider timeProvider, ILogger<AbandonedOutput> logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(Period, timeProvider, ct);
            try
            {
                await SweepAsync(ct);
            }
            catch (RpcException) when (!ct.IsCancellationRequested)
            {
                // containerd is away: which containers run is not known.
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception)
            {
                LogNotTaken(e);
            }
        }
    }

    /// <summary>Looks once at all containers.</summary>
    internal async Task SweepAsync(CancellationToken ct)
    {
        ILookup<TaskId, int> pids = shims.List().ToLookup(static shim => shim.TaskId, static shim => shim.Pid);
        List<(string Pipe, string Log)> abandoned = [];
        foreach (ContainerProcess process in await tasks.ListAsync(ct))
        {
            if (process.Status != Status.Running || !TaskId.TryParse(process.Id, out TaskId taskId) || logs.Running(taskId) is null) continue;
            if (streams.IsOpen(taskId)) continue; // these go to a pipe, which is never full for good
            LogDirectory files = logs.Files(taskId);
            foreach (int shim in pids[taskId])
            {
                foreach ((int output, string log) in new[] { (1, files.Stdout), (2, files.Stderr) })
                    if (FindAbandoned(shim, process.Pid, output, log) is { } pipe) abandoned.Add((pipe, log));
            }
        }

        if (abandoned.Count == 0) return;
        HashSet<string> running = [.. CommandLines.Read().Select(static process => process.CommandLine)];
        abandoned.RemoveAll(output => running.Contains($"cat\0{output.Pipe}\0"));
        foreach ((string pipe, string log) in abandoned) Take(pipe, log);
        if (abandoned.Count > 0) LogTaken(abandoned.Count);
    }

    /// <summary>
    /// The shim's end of the pipe that the container prints to, when the shim no longer has the file. Only what the shim itself has is ever opened: a
    /// container may have anything there, and call it as it likes. Most pipes are empty, and that is soon seen: there may be thousands.
    /// </summary>
    private static string? FindAbandoned(int shim, uint process, int output, string log)
    {
        try
        {
            string? pipe = LinkOf(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/fd/{output}"));
            if (pipe?.StartsWith("pipe:", StringComparison.Ordinal) != true) return null; // a file's name begins with a slash
            string? end = Directory.EnumerateFileSystemEntries($"/proc/{shim}/fd").FirstOrDefault(file => LinkOf(file) == pipe);
            return end is not null && Interop.HasUnread(end)
                && !LogDuty.HasOpen(shim, Path.Combine(Interop.RealPath(Path.GetDirectoryName(log)!), Path.GetFileName(log))) ? end : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // one of them has ended meanwhile
        }
    }

    private static string? LinkOf(string file) => new FileInfo(file).LinkTarget;

    private static void Take(string pipe, string log)
    {
        const string script = "exec setsid cat \"$0\" </dev/null >>\"$1\" 2>/dev/null";
        using Process? process = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, pipe, log]) { WorkingDirectory = "/" });
    }

    [LoggerMessage(LogLevel.Warning, "{Count} outputs of containers were no longer taken, as after a full disk: they go on, but not whole")]
    private partial void LogTaken(int count);

    [LoggerMessage(LogLevel.Warning, "containers may wait with their output since the disk was full; it is tried again")]
    private partial void LogNotTaken(Exception exception);
}
