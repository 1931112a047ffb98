using System.ComponentModel;
using System.Diagnostics;
using Cluster.Agent.Hosting;
using Cluster.Containers.Wire.Events;
using Cluster.Model.Time;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Containerd;

/// <summary>
/// Keeps a containerd responding on the node's socket: adopts a running one, or starts one, and restarts it when it
/// dies or is upgraded. containerd runs in its own session with its output in a file, so that it and the containers
/// outlive this process; only <see cref="ShutDownAsync"/> stops it. With an external socket, containerd is only
/// watched, never started or stopped.
/// </summary>
internal sealed partial class ContainerdSupervisor(
    ContainerEngineOptions options, ContainerdPaths paths, ContainerdClient client, TimeProvider timeProvider, ILogger<ContainerdSupervisor> logger)
{
    private const long MaxLogBytes = 16 << 20;
    private const int LooksPerLogCheck = 30;
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstBackOff = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestBackOff = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan HealthyAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(20);

    /// <summary>How long an upgrade waits for a moment without calls.</summary>
    private static readonly TimeSpan QuietTimeout = TimeSpan.FromSeconds(30);

    /// <summary>A start that takes longer is a fault, and not a slow host.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(5);

    private volatile Task _start = Task.CompletedTask;

    private volatile TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile bool _isShutDown;

    public ContainerdUpgrades Upgrades { get; } = new(options.ContainerdBinary, paths, timeProvider, logger);

    /// <summary>
    /// Whether containerd is being started with clusterd or after an upgrade, so that its silence means nothing yet.
    /// </summary>
    public bool IsStarting => !_start.IsCompleted;

    private bool IsExternal => options.ExternalSocket is not null;

    /// <summary>Completes as soon as containerd answers, or at once if it answered the last check.</summary>
    public Task WaitReadyAsync(CancellationToken ct) => _ready.Task.WaitAsync(ct);

    /// <summary>Completes when <see cref="IsStarting"/> ends, whether containerd has started or not.</summary>
    public Task WaitForStartAsync(CancellationToken ct) => _start.WaitAsync(ct);

    /// <summary>
    /// Holds back the calls of containerd until the first try to reach it has ended, or has taken too long. Users'
    /// commands arrive as soon as clusterd listens, which is earlier.
    /// </summary>
    public void HoldCalls(CancellationToken ct)
    {
        client.Start = Task.WhenAny(_tried.Task, Task.Delay(StartTimeout, timeProvider, ct));
        _start = Task.WhenAny(_tried.Task, Task.Delay(LongestStart, timeProvider, ct));
    }

    /// <summary>
    /// Runs until it is cancelled, which leaves containerd running, or until containerd has been shut down.
    /// </summary>
    public async Task RunAsync(CancellationToken ct)
    {
        TimeSpan backOff = FirstBackOff;
        while (!_isShutDown)
        {
            long startedAt = timeProvider.GetTimestamp();
            bool answers = await EnsureAnswersAsync(ct);
            _tried.TrySetResult();
            if (answers)
            {
                _ready.TrySetResult();
                bool isUpgraded = await WatchUntilUpgradeAsync(ct);
                _ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                if (_isShutDown) return;
                if (isUpgraded)
                {
                    await EndForUpgradeAsync(ct);
                    continue;
                }

                LogLost(paths.Socket);
                if (timeProvider.GetElapsedTime(startedAt) > HealthyAfter) backOff = FirstBackOff;
            }

            await Task.Delay(backOff, timeProvider, ct);
            backOff = backOff.DoubledUpTo(LongestBackOff);
        }
    }

    /// <summary>
    /// Stops the containerd that was started or adopted, and waits for it to exit. Containers are not touched; remove
    /// them first.
    /// </summary>
    public async Task ShutDownAsync(CancellationToken ct)
    {
        _isShutDown = true;
        if (IsExternal) return;
        int pid = PeerProcess.Listening(paths.Socket);
        if (pid > 0)
        {
            await EndAsync(pid, EndTimeout, ct);
            LogShutDown(pid);
        }

        // containerd's metadata refers to the run directory's contents; one is useless without the other.
        if (Directory.Exists(Path.Combine(paths.Run, "containerd"))) Directory.Delete(Path.Combine(paths.Run, "containerd"), recursive: true);
    }

    private async Task<bool> EnsureAnswersAsync(CancellationToken ct)
    {
        if (await AskVersionAsync(FindOwnProcess(), ct) is { } adopted)
        {
            int pid = PeerProcess.Listening(paths.Socket);
            LogAdopted(adopted, paths.Socket, pid);
            Upgrades.RunningVersion = adopted;
            if (!IsExternal) Upgrades.NoteAdoption(pid);
            return true;
        }

        if (IsExternal)
        {
            LogExternalSilent(paths.Socket);
            return false;
        }

        // A containerd that listens but does not answer is hung, and would lock its successor out of the database.
        int hung = PeerProcess.Listening(paths.Socket);
        if (hung > 0)
        {
            LogHung(hung);
            await EndAsync(hung, grace: TimeSpan.Zero, ct);
        }

        return await StartAsync(ct);
    }

    private async Task<bool> StartAsync(CancellationToken ct)
    {
        Process? process = null;
        try
        {
            process = Launch();
            long startedAt = timeProvider.GetTimestamp();
            for (bool isSlow = false; ;)
            {
                if (File.Exists(paths.Socket) && await AskVersionAsync(process.Id, ct) is { } version)
                {
                    LogStarted(version, process.Id, timeProvider.GetElapsedTime(startedAt).TotalMilliseconds);
                    Upgrades.RunningVersion = version;
                    return true;
                }

                if (process.HasExited)
                {
                    LogDiedAtStart(process.ExitCode, paths.ContainerdLog);
                    return false;
                }

                // Keep waiting: a second containerd would block on this one's database.
                if (!isSlow && timeProvider.GetElapsedTime(startedAt) > StartTimeout)
                {
                    isSlow = true;
                    LogSlowStart(StartTimeout.TotalSeconds, paths.ContainerdLog);
                }

                await Task.Delay(PollPeriod, timeProvider, ct);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or Win32Exception)
        {
            LogCannotStart(e, options.ContainerdBinary);
            return false;
        }
        finally
        {
            process?.Dispose();
        }
    }

    /// <summary>Starts containerd. Containers inherit its core dump limit.</summary>
    private Process Launch()
    {
        Directory.CreateDirectory(paths.ContainerdRoot);
        Directory.CreateDirectory(paths.ContainerdState);
        Directory.CreateDirectory(paths.RuncRoot);
        Directory.CreateDirectory(Path.GetDirectoryName(paths.ContainerdLog)!);
        File.SetUnixFileMode(Path.Combine(paths.Run, "containerd"), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        File.WriteAllText(paths.ConfigFile, ContainerdConfig.Render(paths));
        Upgrades.NoteStart();
        CutLog();
        DetachedProcess containerd = new(options.ContainerdBinary, "--config", paths.ConfigFile)
        {
            OutputFile = paths.ContainerdLog,
            AllowsCoreDumps = true,
        };
        return containerd.Start();
    }

    /// <summary>Returns true if containerd is to be restarted with new files, and false if it is lost.</summary>
    private async Task<bool> WatchUntilUpgradeAsync(CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task lost = WatchAsync(ending.Token);
        Task upgraded = IsExternal ? Task.Delay(Timeout.InfiniteTimeSpan, timeProvider, ending.Token) : Upgrades.WaitForUpgradeAsync(ending.Token);
        Task first = await Task.WhenAny(lost, upgraded);
        await ending.CancelAsync();
        await Task.WhenAll(lost, upgraded).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        return first == upgraded;
    }

    /// <summary>Ends containerd between two calls if possible. Later calls wait for its successor, instead of failing.</summary>
    private async Task EndForUpgradeAsync(CancellationToken ct)
    {
        long since = timeProvider.GetTimestamp();
        while (!client.Pending.IsEmpty && timeProvider.GetElapsedTime(since) < QuietTimeout) await Task.Delay(PollPeriod, timeProvider, ct);
        _tried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        HoldCalls(ct);
        int pid = PeerProcess.Listening(paths.Socket);
        if (pid <= 0) return;
        LogUpgrading(pid);
        await EndAsync(pid, EndTimeout, ct);
    }

    /// <summary>
    /// Watches containerd through an open event stream, which ends as soon as containerd does. Also polls it, since a
    /// hung containerd keeps the stream open, and keeps its log short.
    /// </summary>
    private async Task WatchAsync(CancellationToken ct)
    {
        try
        {
            int pid = FindOwnProcess();
            SubscribeRequest request = new();
            request.Filters.Add($"namespace=={client.Namespace},topic==\"/none\"");
            using AsyncServerStreamingCall<Envelope> events = client.Events.Subscribe(request, cancellationToken: ct);
            Task ended = events.ResponseStream.MoveNext(ct); // no event has this topic
            long looks = 0;
            while (await Task.WhenAny(ended, Task.Delay(LookPeriod, timeProvider, ct)) != ended)
            {
                ct.ThrowIfCancellationRequested();
                if (++looks % LooksPerLogCheck == 0) CutLog();
                if (await AskVersionAsync(pid, ct) is null) return;
            }

            await ended;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // The caller checks the state of containerd.
        }
        catch (RpcException e)
        {
            throw new OperationCanceledException("cancelled", e, ct);
        }
    }

    /// <summary>Returns 0 for an external containerd, which cannot be replaced and so gets the longest time to answer.</summary>
    private int FindOwnProcess() => IsExternal ? 0 : PeerProcess.Listening(paths.Socket);

    /// <summary>Returns null if containerd is gone or hangs.</summary>
    private async Task<string?> AskVersionAsync(int pid, CancellationToken ct)
    {
        try
        {
            return await new HangDetector(timeProvider).WatchAsync(
                pid, async token => (await client.Version.VersionAsync(new Empty(), cancellationToken: token)).Version, ct);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is RpcException or TimeoutException)
        {
            return null;
        }
    }

    private async Task EndAsync(int pid, TimeSpan grace, CancellationToken ct)
    {
        const int sigTerm = 15, sigKill = 9;
        Interop.Kill(pid, sigTerm);
        long startedAt = timeProvider.GetTimestamp();
        bool isKilled = false;
        while (Directory.Exists($"/proc/{pid}") && !IsZombie(pid))
        {
            if (!isKilled && timeProvider.GetElapsedTime(startedAt) >= grace)
            {
                isKilled = true;
                Interop.Kill(pid, sigKill);
            }

            await Task.Delay(PollPeriod, timeProvider, ct);
        }
    }

    private static bool IsZombie(int pid)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{pid}/stat");
            return stat.AsSpan(stat.LastIndexOf(')') + 1).TrimStart().StartsWith("Z");
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>containerd appends to its log, so the file can be truncated while it runs.</summary>
    private void CutLog()
    {
        try
        {
            FileInfo log = new(paths.ContainerdLog);
            if (!log.Exists || log.Length < MaxLogBytes) return;
            log.CopyTo(paths.ContainerdLog + ".1", overwrite: true);
            using FileStream file = new(paths.ContainerdLog, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            file.SetLength(0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotCut(e, paths.ContainerdLog);
        }
    }
}
