using System.Threading.Channels;
using Cluster.Agent.Hosting;
using Cluster.Agent.Networking;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.NameServer;

/// <summary>
/// Runs in clusterd. It keeps a name server process running while any task needs one, and sends it every change.
/// Both processes hold the tasks' sockets and the names, so each restores them when the other restarts, and queries
/// wait in the sockets while one name server replaces another. Thread-safe; it needs <see cref="RunAsync"/>.
/// </summary>
/// <param name="runDirectory">The run directory of clusterd.</param>
/// <param name="program">The path of clusterd.</param>
public sealed partial class NameServerSupervisor(string runDirectory, string program, TimeProvider time, ILogger logger)
    : INameServer
{
    /// <summary>How often an idle name server is asked for its warnings, which also shows whether it hangs.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly string _version = $"{program} {File.GetLastWriteTimeUtc(program).Ticks}";
    private readonly NameServerDirectory _directory = new(runDirectory);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly Lock _lock = new();

    /// <summary>Removed tasks. Only the loop closes their sockets, because it may be sending them.</summary>
    private readonly List<ServedTask> _removed = [];
    private NameServerState _wanted = NameServerState.Empty;
    private NameServerProcess? _process;
    private string? _lastProblem;

    Task INameServer.Ready => _ready.Task;

    /// <summary>Runs until it is cancelled. The name server keeps running afterwards.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        try
        {
            await AdoptAsync(ct);
            while (true)
            {
                if (await TryReconcileAsync(ct))
                {
                    await WaitForWorkAsync(ct);
                }
                else
                {
                    await Task.Delay(RetryPeriod, time, ct);
                }
            }
        }
        finally
        {
            Disconnect();
        }
    }

    /// <summary>Makes the name server exit, which otherwise outlives clusterd.</summary>
    public void Dismiss() => _directory.ClearCurrent();

    /// <summary>Does nothing: the sockets must stay usable for the name server until this process has exited.</summary>
    public void Dispose() { }

    void INameServer.UseClusterNames(NetworkTable table) => Change(state => state with { ClusterNames = table });

    void INameServer.UseLocalNames(NetworkTable table) => Change(state => state with { LocalNames = table });

    ServedTask? INameServer.Find(TaskId taskId)
    {
        lock (_lock)
        {
            return _wanted.Tasks.GetValueOrDefault(taskId);
        }
    }

    void INameServer.Add(ServedTask task) =>
        Change(state => state with { Tasks = Without(state, task.Id).Tasks.Add(task.Id, task) });

    void INameServer.Remove(TaskId taskId) => Change(state => Without(state, taskId));

    private NameServerState Without(NameServerState state, TaskId taskId)
    {
        if (state.Tasks.TryGetValue(taskId, out ServedTask? task))
        {
            _removed.Add(task);
        }

        return state with
        {
            Tasks = state.Tasks.Remove(taskId),
        };
    }

    private void Change(Func<NameServerState, NameServerState> change)
    {
        lock (_lock)
        {
            _wanted = change(_wanted);
        }

        _changes.Writer.TryWrite(true);
    }

    /// <summary>
    /// Takes over the state of a running name server. Its names count until this daemon gets newer ones, which a
    /// locked manager, for one, does not.
    /// </summary>
    private async Task AdoptAsync(CancellationToken ct)
    {
        try
        {
            _process = await NameServerProcess.FindAsync(_directory, time, ct);
            if (_process?.State is { } found)
            {
                Change(state =>
                    new(state.ClusterNames ?? found.ClusterNames, state.LocalNames ?? found.LocalNames, found.Tasks)
                );
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // whatever it was, the tasks get new sockets
        {
            LogLost(logger, e.Message);
        }
        finally
        {
            _ready.SetResult();
        }
    }

    private async Task<bool> TryReconcileAsync(CancellationToken ct)
    {
        try
        {
            await ReconcileAsync(TakeWanted(), ct);
            _lastProblem = null;
            return true;
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // the outermost edge: the daemon must keep running
        {
            if (e.Message != _lastProblem)
            {
                LogNotStarted(logger, e.Message);
            }

            _lastProblem = e.Message;
            return false;
        }
    }

    private NameServerState TakeWanted()
    {
        lock (_lock)
        {
            _removed.ForEach(static task => task.Listener.Dispose());
            _removed.Clear();
            return _wanted;
        }
    }

    private async Task ReconcileAsync(NameServerState wanted, CancellationToken ct)
    {
        await UpdateRunningAsync(wanted, ct);
        if (wanted.Tasks.IsEmpty)
        {
            Dismiss();
            Disconnect();
            return;
        }

        if (_process?.Program != _version)
        {
            await ReplaceAsync(wanted, ct);
        }
    }

    private async Task UpdateRunningAsync(NameServerState wanted, CancellationToken ct)
    {
        if (_process is null)
        {
            return;
        }

        try
        {
            foreach (string warning in await _process.UpdateAsync(wanted, ct))
            {
                LogWarning(logger, warning);
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            LogLost(logger, e is EndOfStreamException ? "its process has exited" : e.Message);
            Disconnect();
        }
    }

    /// <summary>A name server of another version stays in charge until its successor answers queries.</summary>
    private async Task ReplaceAsync(NameServerState wanted, CancellationToken ct)
    {
        NameServerProcess next = await NameServerProcess.StartAsync(Command(), _directory, time, ct);
        try
        {
            await next.UpdateAsync(wanted, ct);
            _directory.SetCurrent(next.Id);
        }
        catch
        {
            next.Dispose();
            throw;
        }

        Disconnect();
        _process = next;
        LogStarted(logger, next.Id);
    }

    private DetachedProcess Command() =>
        new(program, NameServerProgram.Option, runDirectory, _version)
        {
            OutputFile = _directory.LogFile,
            Environment =
            {
                // These keep the process small: 1 MB (hexadecimal) for new objects, and no background collector.
                ["DOTNET_GCgen0size"] = "100000",
                ["DOTNET_gcConcurrent"] = "0",
            },
        };

    /// <summary>Without a name server process there is no timer.</summary>
    private async Task WaitForWorkAsync(CancellationToken ct)
    {
        using CancellationTokenSource waiting = CancellationTokenSource.CreateLinkedTokenSource(ct);
        List<Task> reasons = [_changes.Reader.WaitToReadAsync(waiting.Token).AsTask()];
        if (_process is not null)
        {
            reasons.Add(_process.WaitForExitAsync(waiting.Token));
            reasons.Add(Task.Delay(CheckPeriod, time, waiting.Token));
        }

        await Task.WhenAny(reasons);
        await waiting.CancelAsync();
        ct.ThrowIfCancellationRequested();
        _changes.Reader.TryRead(out _);
    }

    private void Disconnect()
    {
        _process?.Dispose();
        _process = null;
    }

    [LoggerMessage(LogLevel.Information, "clusterd started the name server for containers as process {Pid}")]
    private static partial void LogStarted(ILogger logger, int pid);

    [LoggerMessage(LogLevel.Warning, "clusterd lost the name server for containers and starts another: {Problem}")]
    private static partial void LogLost(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Error, "clusterd cannot start the name server for containers and will retry: {Problem}")]
    private static partial void LogNotStarted(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
