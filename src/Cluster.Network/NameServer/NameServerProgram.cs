using System.Net.Sockets;

namespace Cluster.Network.NameServer;

/// <summary>
/// The name server's process: <c>clusterd --serve-dns RUN_DIRECTORY PROGRAM</c>. It gets the names and the sockets of
/// tasks from clusterd, keeps answering with them while clusterd is down, and hands them to the next clusterd. Without
/// a connection to clusterd it exits when it has no tasks, or is no longer in charge.
/// </summary>
public sealed class NameServerProgram
{
    public const string Option = "--serve-dns";

    private static readonly TimeSpan FirstConnectionTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Longer than a forwarded query can take.</summary>
    private static readonly TimeSpan DrainPeriod = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time = TimeProvider.System;
    private readonly NameServerDirectory _directory;
    private readonly InProcessNameServer _server;
    private readonly WarningQueue _warnings;

    /// <summary>The names as they were received, for the next clusterd.</summary>
    private NameServerUpdate _held;

    private NameServerProgram(string runDirectory, string program, InProcessNameServer server, WarningQueue warnings)
    {
        _directory = new NameServerDirectory(runDirectory);
        _held = new NameServerUpdate { Program = program };
        _server = server;
        _warnings = warnings;
    }

    /// <param name="runDirectory">The run directory of clusterd.</param>
    /// <param name="program">Identifies the binary; it is only reported back.</param>
    public static async Task<int> RunAsync(string runDirectory, string program)
    {
        // The server is not disposed: .NET may disconnect a socket that it closes, and a successor uses the same ones.
        WarningQueue warnings = new();
        InProcessNameServer server = new(new NetworkOptions { RunDirectory = runDirectory }, warnings);
        await new NameServerProgram(runDirectory, program, server, warnings).ServeAsync();
        return 0;
    }

    private async Task ServeAsync()
    {
        string path = _directory.SocketOf(Environment.ProcessId);
        File.Delete(path);
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();

        TimeSpan timeout = FirstConnectionTimeout;
        do
        {
            await FollowDaemonAsync(listener, timeout);
            timeout = CheckPeriod;
            _server.RemoveEndedTasks();
        } while (_server.Tasks.Count > 0 && _directory.ReadCurrent() == Environment.ProcessId);

        bool hasSuccessor = _directory.ReadCurrent() is not null;
        if (hasSuccessor && _server.Tasks.Count > 0)
        {
            await DrainAsync();
        }
    }

    /// <summary>Returns when clusterd disconnects, or if it does not connect in time.</summary>
    private async Task FollowDaemonAsync(Socket listener, TimeSpan timeout)
    {
        using CancellationTokenSource waiting = new(timeout, _time);
        try
        {
            using NameServerConnection daemon = new(await listener.AcceptAsync(waiting.Token), _time);
            await daemon.SendUpdateAsync(_held with { Added = _server.Tasks }, CancellationToken.None);
            while (true)
            {
                Apply(await daemon.ReceiveUpdateAsync(CancellationToken.None));
                await daemon.SendReplyAsync(_warnings.TakeAll(), CancellationToken.None);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // clusterd is down.
        }
    }

    /// <summary>The names come first, because queries may be waiting in the sockets of added tasks.</summary>
    private void Apply(NameServerUpdate update)
    {
        if (update.ClusterNames is { } cluster)
        {
            _server.UseClusterNames(NameServerUpdate.DecodeNames(cluster));
            _held = _held with { ClusterNames = cluster };
        }

        if (update.LocalNames is { } local)
        {
            _server.UseLocalNames(NameServerUpdate.DecodeNames(local));
            _held = _held with { LocalNames = local };
        }

        foreach (TaskId taskId in update.Removed)
        {
            _server.Remove(taskId);
        }

        foreach (ServedTask task in update.Added)
        {
            _server.Add(task);
        }
    }

    /// <summary>Leaves new queries to the successor, and answers those that were already received.</summary>
    private async Task DrainAsync()
    {
        foreach (ServedTask task in _server.Tasks)
        {
            task.Listener.StopReceiving();
        }

        await Task.Delay(DrainPeriod, _time, CancellationToken.None);
    }
}
