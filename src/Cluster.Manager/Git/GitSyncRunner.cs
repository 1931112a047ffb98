using System.Collections.Concurrent;
using Cluster.Api.Roles;
using Cluster.Control.Git;
using Cluster.Manager.EventLoop;
using Cluster.Model.Git;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Git;

/// <summary>
/// While this manager leads, keeps a <see cref="GitStackWorker"/> for each stack that follows Git, and submits the
/// decisions of <see cref="GitReleaseMonitor"/>. It holds nothing that another leader would need.
/// </summary>
/// <param name="options">Null if this manager runs outside a daemon, and so cannot build.</param>
internal sealed partial class GitSyncRunner(
    ManagerEventLoop control,
    GitSyncOptions? options,
    NodeId self,
    IIdSource ids,
    TimeProvider time,
    ILogger<GitSyncRunner> logger
)
{
    private const int MaxConcurrentBuilds = 2;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<StackId, GitStackWorker> _workers = new();
    private StoreSnapshot? _reconciled;

    /// <summary>Null unless this manager leads and has seen that the stack follows Git. Thread-safe.</summary>
    public GitStackWorker? FindWorker(StackId stack) => _workers.GetValueOrDefault(stack);

    public async Task RunAsync(CancellationToken ct)
    {
        if (options is null)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, ct);
            return;
        }

        RemoveLeftovers(options);
        using SemaphoreSlim builds = new(MaxConcurrentBuilds);
        try
        {
            while (true)
            {
                Task changed = control.Committed.Next;
                StoreSnapshot view = control.Committed.Current;
                StackRecord[] stacks =
                [
                    .. view.Stacks.Where(static stack => stack is { Removing: false, Git: not null }),
                ];
                await TickAsync(view, control.IsLeading ? stacks : [], options, builds, ct);
                await Task.Delay(Period, time, ct);
                if (stacks.Length == 0)
                {
                    await changed.WaitAsync(ct);
                }
            }
        }
        finally
        {
            await StopWorkersExceptAsync([]);
        }
    }

    /// <summary>Creates an empty directory that only this user can enter.</summary>
    public static void ResetDirectory(string path)
    {
        DeleteDirectory(path);
        Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    public static void DeleteDirectory(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    /// <summary>A daemon that was killed leaves its checkouts and keys behind.</summary>
    private void RemoveLeftovers(GitSyncOptions directories)
    {
        try
        {
            DeleteDirectory(directories.KeyDirectory);
            DeleteDirectory(directories.WorkDirectory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotRemoved(logger, e.Message);
        }
    }

    private async Task TickAsync(
        StoreSnapshot view,
        StackRecord[] stacks,
        GitSyncOptions directories,
        SemaphoreSlim builds,
        CancellationToken ct
    )
    {
        await StopWorkersExceptAsync([.. stacks.Select(static stack => stack.Id)]);
        ClusterTime wallClock = ClusterTime.FromUtc(time.GetUtcNow());
        ClusterTime now = wallClock > view.Time ? wallClock : view.Time;
        bool hasChanged = !ReferenceEquals(view, _reconciled);
        _reconciled = stacks.Length == 0 ? null : view;
        foreach (StackRecord stack in stacks)
        {
            GitSync git = stack.Git!;
            _workers
                .GetOrAdd(stack.Id, _ => new GitStackWorker(control, directories, builds, self, time, logger))
                .Tick(view, stack, git, now);
            if (hasChanged || git is { Attempt.State: GitAttemptState.Deploying } or { Overtaken: not null })
            {
                await ReconcileAsync(view, stack, now, ct);
            }
        }
    }

    private async Task ReconcileAsync(StoreSnapshot view, StackRecord stack, ClusterTime now, CancellationToken ct)
    {
        try
        {
            // A dry run keeps the event loop free of the many ticks that change nothing.
            WorkingTransaction trial = new(view, now);
            Reconcile(trial);
            if (!trial.IsEmpty && (await control.SubmitAsync(GitSync.Actor, Reconcile, ct)).Error is { } error)
            {
                throw new InvalidOperationException(error.Message);
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // the edge: a stack must not end the manager
        {
            _reconciled = null;
            LogNotStored(logger, stack.Name, e.Message);
        }

        Result<bool> Reconcile(WorkingTransaction transaction)
        {
            GitReleaseMonitor.Reconcile(transaction, stack.Id, self, ids);
            return true;
        }
    }

    private async Task StopWorkersExceptAsync(HashSet<StackId> kept)
    {
        foreach (StackId id in _workers.Keys.Where(id => !kept.Contains(id)))
        {
            if (_workers.TryRemove(id, out GitStackWorker? worker))
            {
                await worker.DisposeAsync();
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The Git state of stack {Stack} was not stored: {Reason}")]
    private static partial void LogNotStored(ILogger logger, string stack, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Files of an earlier Git sync cannot be removed: {Reason}")]
    private static partial void LogNotRemoved(ILogger logger, string reason);
}
