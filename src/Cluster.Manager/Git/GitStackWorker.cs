using Cluster.Api.Roles;
using Cluster.Control.Git;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Scopes;
using Cluster.Model.Git;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.Git;

/// <summary>
/// Polls the remote of one stack and prepares its commits, one at a time. <see cref="GitSyncRunner"/> calls
/// <see cref="Tick"/> and disposes it; the other members are thread-safe.
/// </summary>
/// <param name="builds">Limits the commits that all workers prepare at once.</param>
internal sealed partial class GitStackWorker(
    ManagerEventLoop control,
    GitSyncOptions options,
    SemaphoreSlim builds,
    NodeId self,
    TimeProvider time,
    ILogger logger
) : IAsyncDisposable
{
    /// <summary>The pause after a fault of this manager, such as a full disk.</summary>
    private static readonly TimeSpan FaultDelay = TimeSpan.FromSeconds(10);

    /// <summary>How long polls rely on the name of the default branch while that branch does not move.</summary>
    private static readonly TimeSpan DefaultBranchLifetime = TimeSpan.FromMinutes(15);

    private CancellationTokenSource _cancel = new();
    private GitHead? _recentHead;
    private long _headForgottenAtTimestamp;
    private Task _work = Task.CompletedTask;
    private long _polledRequest = -1;
    private long _polledAtTimestamp;
    private long _polledAtTicks;
    private volatile bool _isPollWanted;
    private volatile bool _isPreparing;
    private volatile GitSyncOutput? _output;

    /// <summary>Has the next tick poll, whatever the interval.</summary>
    public void PollSoon() => _isPollWanted = true;

    public V1.GitProgress ReadProgress(ulong attempt, long fromLine)
    {
        V1.GitProgress progress = _output is { } output ? output.Read(output.Attempt == attempt ? fromLine : 0) : new();
        progress.PolledAtTicks = Volatile.Read(ref _polledAtTicks);
        return progress;
    }

    /// <summary>Starts the work that is due, and cancels work that has become obsolete.</summary>
    public void Tick(StoreView view, StackRecord stack, GitSync git, ClusterTime now)
    {
        if (!_work.IsCompleted)
        {
            if (IsObsolete(git))
            {
                _cancel.Cancel();
            }

            return;
        }

        if (!GitSyncCommands.MayPoll(view, stack) || !IsPollDue(git, now))
        {
            return;
        }

        if (time.GetElapsedTime(_headForgottenAtTimestamp) >= DefaultBranchLifetime)
        {
            _recentHead = null;
            _headForgottenAtTimestamp = time.GetTimestamp();
        }

        _isPollWanted = false;
        _isPreparing = false;
        _polledRequest = git.Request;
        _polledAtTimestamp = time.GetTimestamp();
        _cancel.Dispose();
        _cancel = new CancellationTokenSource();
        CancellationToken ct = _cancel.Token;
        _work = Task.Run(() => RunAsync(stack, git.Source, ct), CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _cancel.CancelAsync();
        await _work;
        _cancel.Dispose();
    }

    private bool IsObsolete(GitSync git) =>
        _isPreparing
            ? git.Attempt is { State: GitAttemptState.Cancelled } attempt && attempt.Number == _output?.Attempt
            : git.IsPaused || git.Request != _polledRequest;

    private bool IsPollDue(GitSync git, ClusterTime now)
    {
        bool hasIntervalPassed = time.GetElapsedTime(_polledAtTimestamp) >= git.Source.Interval;
        if (_isPollWanted || hasIntervalPassed || git.Request != _polledRequest)
        {
            return true;
        }

        // An unreachable remote is asked once per interval, however urgent the work is.
        return git.PollError.Length == 0 && GitSyncCommands.IsDue(git, now);
    }

    private async Task RunAsync(StackRecord stack, GitSource source, CancellationToken ct)
    {
        try
        {
            await SyncAsync(stack, source, ct);
        }
        catch (Exception e) // the edge: a stack must not end the manager
        {
            if (!ct.IsCancellationRequested)
            {
                LogFault(logger, stack.Name, e.Message);
                await Task.WhenAny(Task.Delay(FaultDelay, time, ct));
            }
        }
    }

    private async Task SyncAsync(StackRecord stack, GitSource source, CancellationToken ct)
    {
        string directory = Path.Combine(options.WorkDirectory, stack.Id.ToString());
        try
        {
            if (
                await GitFollowers.CheckPollAsync(control.Committed.Current, stack.Name, stack.Git!, time, ct) is
                { } denied
            )
            {
                throw new GitException(denied.Message, mayBeTransient: false);
            }

            string keys = Path.Combine(options.KeyDirectory, stack.Id.ToString());
            using GitCredentials credentials = GitCredentials.Write(keys, source, ReadSecret(source));
            GitRemote remote = new(source, credentials, directory, new GitLimits(), time);

            // A requested or repeated attempt fetches HEAD, so it must not get the commit of a former default branch.
            bool isDue = GitSyncCommands.IsDue(stack.Git!, ClusterTime.FromUtc(time.GetUtcNow()));
            _recentHead = await remote.FindHeadAsync(isDue ? null : _recentHead, ct);
            Volatile.Write(ref _polledAtTicks, time.GetUtcNow().UtcTicks);
            if (await RecordPollAsync(stack, _recentHead, credentials, ct) is { } attempt)
            {
                await PrepareAsync(stack, attempt, remote, directory, ct);
            }
        }
        catch (Exception e) when (e is GitException or IOException or UnauthorizedAccessException)
        {
            if (stack.Git?.PollError.Length == 0)
            {
                LogPollFailed(logger, stack.Name, e.Message);
            }

            await SubmitAsync(tx => GitSyncCommands.RecordPollError(tx, stack, e.Message), ct);
        }
    }

    /// <summary>Returns the attempt that has begun, if any.</summary>
    private async Task<GitAttempt?> RecordPollAsync(
        StackRecord stack,
        GitHead head,
        GitCredentials credentials,
        CancellationToken ct
    )
    {
        Model.Specs.ValueList<string> hostKeys = credentials.ReadHostKeys();
        GitAttempt? begun = null;
        await SubmitAsync(
            tx =>
            {
                bool hasBegun = GitSyncCommands.RecordPoll(tx, stack, head.Commit, hostKeys, self, head.Tag);
                begun = hasBegun ? tx.GetStack(stack.Id)?.Git?.Attempt : null;
            },
            ct
        );
        return begun;
    }

    private async Task PrepareAsync(
        StackRecord stack,
        GitAttempt attempt,
        GitRemote remote,
        string directory,
        CancellationToken ct
    )
    {
        GitSyncOutput output = new(attempt.Number);
        _output = output;
        _isPreparing = true;
        LogPreparing(logger, stack.Name, attempt.Commit);
        GitFailure? failure;
        await builds.WaitAsync(ct);
        try
        {
            GitSyncRunner.ResetDirectory(directory);
            failure = await new GitCommitDeployer(options, time).DeployAsync(
                stack.Name,
                stack.Git!.IsScoped,
                attempt,
                remote,
                output,
                ct
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            failure = new GitFailure($"cannot check out the commit: {e.Message}", MayBeTransient: true);
        }
        finally
        {
            builds.Release();

            // A repository may contain secrets, which a manager does not keep unencrypted.
            GitSyncRunner.DeleteDirectory(directory);
        }

        if (failure is not null)
        {
            LogCommitFailed(logger, stack.Name, attempt.Commit, failure.Message);
            await SubmitAsync(tx => GitSyncCommands.RecordFailure(tx, stack.Id, attempt.Number, failure), ct);
        }
    }

    private string ReadSecret(GitSource source)
    {
        if (source.Secret.Length == 0)
        {
            return "";
        }

        SecretRecord secret = control.Committed.Current.FindSecretByName(SecretKind.Secret, source.Secret)
            ?? throw new GitException($"no such secret: {source.Secret} (--git-secret)", mayBeTransient: true);
        return TextFileDecoder.DecodeSecret(secret.Content.AsSpan());
    }

    private async Task SubmitAsync(Action<WorkingTransaction> command, CancellationToken ct)
    {
        Result<bool> result = await control.SubmitAsync<bool>(
            GitSync.Actor,
            tx =>
            {
                command(tx);
                return true;
            },
            ct
        );
        if (result.Error is { } error)
        {
            throw new InvalidOperationException(error.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Stack {Stack} is syncing to commit {Commit}")]
    private static partial void LogPreparing(ILogger logger, string stack, string commit);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Stack {Stack} was not synced to commit {Commit}: {Reason}")]
    private static partial void LogCommitFailed(ILogger logger, string stack, string commit, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The Git remote of stack {Stack} cannot be polled: {Reason}")]
    private static partial void LogPollFailed(ILogger logger, string stack, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The sync of stack {Stack} will be retried: {Reason}")]
    private static partial void LogFault(ILogger logger, string stack, string reason);
}
