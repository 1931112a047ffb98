using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using Cluster.Agent.Hosting;
using Cluster.Containers.Containerd;
using Cluster.Containers.Logs;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using ContainerProcess = Cluster.Containers.Wire.Tasks.Process;
using Status = Cluster.Containers.Wire.Tasks.Status;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Keeps containers from hanging after a full disk. A shim stops reading an output once it fails to store it
/// (containerd issue 12462), and the program blocks forever when the pipe fills. cat(1) then replaces the shim as the
/// reader, until the container exits or the disk is full again. It needs no supervision, and is found again by its
/// command line.
/// </summary>
internal sealed partial class OutputRescue(
    ShimProcesses shims, TaskCalls tasks, ContainerStreams streams, LogCollector logs, TimeProvider timeProvider, ILogger<OutputRescue> logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(20), Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The pipes of each task that cat(1) reads or has read.</summary>
    private readonly ConcurrentDictionary<TaskId, ImmutableHashSet<string>> _taken = new();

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
                // containerd is down, so the running containers are unknown.
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception)
            {
                LogNotTaken(e);
            }
        }
    }

    /// <summary>Checks all containers once.</summary>
    internal async Task SweepAsync(CancellationToken ct)
    {
        List<(TaskId TaskId, string Pipe, string Log)> abandoned = [];
        foreach ((TaskId taskId, int shim) in shims.List())
        {
            if (logs.Running(taskId) is null) continue;
            if (streams.IsOpen(taskId)) continue; // these go to a pipe, which is never full for good
            LogDirectory files = logs.Files(taskId);
            foreach ((int output, string log) in new[] { (1, files.Stdout), (2, files.Stderr) })
                if (FindAbandoned(taskId, shim, output, log) is { } pipe) abandoned.Add((taskId, pipe, log));
        }

        // containerd asks every shim for this list, so an idle node spares it.
        if (abandoned.Count == 0) return;
        HashSet<string> alive = [.. from process in await tasks.ListAsync(ct) where process.Status == Status.Running select process.Id];
        abandoned.RemoveAll(output => !alive.Contains(output.TaskId.ToString()));
        foreach ((TaskId taskId, string pipe, _) in abandoned)
            _taken.AddOrUpdate(taskId, [pipe], (_, pipes) => pipes.Add(pipe));
        HashSet<string> running = FindTaken(abandoned.Select(static output => output.Pipe));
        abandoned.RemoveAll(output => running.Contains(output.Pipe));
        foreach ((_, string pipe, string log) in abandoned) Take(pipe, log);
        if (abandoned.Count > 0) LogTaken(abandoned.Count);
    }

    /// <summary>
    /// Waits for the last output of a container that is gone; on a busy machine it may still be in transit.
    /// </summary>
    public async Task EndAsync(TaskId taskId, CancellationToken ct)
    {
        if (!_taken.TryRemove(taskId, out ImmutableHashSet<string>? pipes)) return;
        long since = timeProvider.GetTimestamp();
        while (FindTaken(pipes).Count > 0 && timeProvider.GetElapsedTime(since) < Timeout)
            await Task.Delay(RetryPeriod, timeProvider, ct);
    }

    /// <summary>Returns the pipes that cat(1) reads, or is about to read.</summary>
    private static HashSet<string> FindTaken(IEnumerable<string> pipes)
    {
        string[] running = [.. CommandLines.Read().Select(static process => process.CommandLine)];
        return [.. pipes.Where(pipe => running.Any(line => line.Contains($"\0{pipe}\0", StringComparison.Ordinal)))];
    }

    /// <summary>
    /// Returns the shim's end of the container's output pipe, if the shim no longer has the log file open and output is
    /// waiting.
    /// </summary>
    private string? FindAbandoned(TaskId taskId, int shim, int output, string log)
    {
        try
        {
            if (LogCollectorLock.HasOpen(shim, Path.Combine(Interop.RealPath(Path.GetDirectoryName(log)!), Path.GetFileName(log)))) return null;
            if (shims.PipeOf(taskId, output) is not { } pipe) return null;
            string? end = Directory.EnumerateFileSystemEntries($"/proc/{shim}/fd").FirstOrDefault(file => LinkOf(file) == pipe);
            return end is not null && Interop.HasUnread(end) ? end : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // the container has ended meanwhile
        }
    }

    private static string? LinkOf(string file) => new FileInfo(file).LinkTarget;

    /// <summary>
    /// The lock on the pipe keeps a second reader away, which would mix up the order of the output. The list of
    /// processes cannot: one that is just starting another program has no command line.
    /// </summary>
    internal static void Take(string pipe, string log)
    {
        DetachedProcess reader = new("flock", "--nonblock", "--no-fork", pipe, "cat", pipe) { OutputFile = log, DiscardsErrors = true };
        using Process process = reader.Start();
    }

    [LoggerMessage(LogLevel.Warning, "the logs of {Count} container outputs had stopped, as after a full disk; they continue, but lines are missing")]
    private partial void LogTaken(int count);

    [LoggerMessage(LogLevel.Warning, "clusterd could not read the output of containers after a full disk and will retry; they may hang until then")]
    private partial void LogNotTaken(Exception exception);
}
