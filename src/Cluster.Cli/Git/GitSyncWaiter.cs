using Cluster.Cli.Stacks;
using Cluster.Client.Stacks;
using Cluster.Model.Git;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Grpc.Core;
using V1 = Cluster.Api.V1;

namespace Cluster.Cli.Git;

/// <summary>
/// Follows the sync that a command has requested: shows the build's output and the services' progress, and ends with
/// the managers' verdict. The sync does not depend on this process, and continues across a change of leader.
/// </summary>
internal sealed class GitSyncWaiter(DaemonConnection daemon, CliContext context, bool isQuiet)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>How long the display of the services may take to catch up with the verdict.</summary>
    private static readonly TimeSpan DisplayGrace = TimeSpan.FromSeconds(3);

    private V1.GitProgress _shown = new();
    private Task? _services;
    private ulong _servicesAttempt;
    private bool _hasHostKeys;

    /// <summary>The attempt that has deployed the commit which this command asked for.</summary>
    private GitAttempt? _own;

    /// <summary>Gets the commit and the verdict.</summary>
    public DeployResult? Result { get; init; }

    /// <param name="requested">The stack as the request has left it.</param>
    /// <param name="timeout">Null means no timeout.</param>
    public Task WaitAsync(V1.Stack requested, TimeSpan? timeout, CancellationToken ct)
    {
        string continues = $"the sync: 'cluster stack git status {requested.Name}' shows its state";
        return WaitTimeout.WaitAsync(context, timeout, continues, ending => WaitAsync(requested, ending), ct);
    }

    private async Task WaitAsync(V1.Stack requested, CancellationToken ct)
    {
        GitSync atRequest = requested.RequireGit();
        _hasHostKeys = !atRequest.Source.HostKeys.IsEmpty;
        using CancellationTokenSource display = CancellationTokenSource.CreateLinkedTokenSource(ct);
        GitSync? git = null;
        try
        {
            while (git is null || !HasEnded(git, atRequest.Request))
            {
                await Task.Delay(Period, context.Time, ct);
                git = await TryFollowAsync(requested.Id, atRequest.Request, display.Token);
            }

            await Task.WhenAny(_services ?? Task.CompletedTask, Task.Delay(DisplayGrace, context.Time, ct));
        }
        finally
        {
            await display.CancelAsync();
            await (_services ?? Task.CompletedTask);
        }

        await ReportAsync(requested.Name, git, atRequest.Request);
    }

    /// <summary>Shows what is new. Returns null while the cluster has no leader.</summary>
    private async Task<GitSync?> TryFollowAsync(string stackId, long request, CancellationToken ct)
    {
        try
        {
            V1.Stack stack = await daemon.GetStackAsync(stackId, ct);
            GitSync git = stack.RequireGit();
            await ShowHostKeysAsync(git.Source);
            if (git.Attempt is not { } attempt || attempt.Request < request)
            {
                return git;
            }

            await RequireOwnReleaseAsync(stack, git, request, ct);
            await ShowOutputAsync(stackId, attempt, ct);
            bool isShown = _servicesAttempt == attempt.Number || _services is { IsCompleted: false };
            if (attempt is { State: GitAttemptState.Deploying, Content: { } content } && !isShown)
            {
                _servicesAttempt = attempt.Number;
                _services = ShowServicesAsync(stack, content, ct);
            }

            return git;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return null;
        }
    }

    /// <summary>The success of a newer commit is not that of this sync.</summary>
    private async Task RequireOwnReleaseAsync(V1.Stack stack, GitSync git, long request, CancellationToken ct)
    {
        _own ??= Array.Find([git.Overtaken, git.Attempt], one => one is { Revision: > 0 } && one.Request >= request);
        if (_own is null || _own.Commit == git.Attempt!.Commit || _own.Revision == stack.Revision.Number)
        {
            return;
        }

        StackRelease release = await StackPolling.ReleaseOfAsync(daemon, stack.ToModel(), _own.Revision, ct);
        string commit = $"commit {GitSync.Abbreviate(_own.Commit)}";
        if (release.State != ReleaseState.Succeeded)
        {
            Record(_own, release.State == ReleaseState.Failed ? ReleaseState.Failed : ReleaseState.Superseded);
            throw new CliException(
                release.State == ReleaseState.Failed
                    ? $"{commit} failed: {release.Reason}"
                    : $"{commit} was superseded by commit {GitSync.Abbreviate(git.Attempt.Commit)}"
            );
        }
    }

    private bool HasEnded(GitSync git, long request)
    {
        bool hasPollFailed = git.PollError.Length > 0 && git.PollErrorRequest >= request;
        if (git.Attempt is not { } attempt || attempt.Request < request)
        {
            return hasPollFailed || git.IsPaused;
        }

        // A new leader that has to build the commit again retries at once.
        ClusterTime now = ClusterTime.FromUtc(context.Time.GetUtcNow());
        bool isRetrying = !attempt.RetryAt.IsNone && attempt.RetryAt <= now && !hasPollFailed && !git.IsPaused;
        return !attempt.IsActive && !isRetrying;
    }

    private async Task ReportAsync(string stack, GitSync git, long request)
    {
        GitAttempt? attempt = git.Attempt?.Request >= request ? git.Attempt : null;
        if (attempt is { State: GitAttemptState.Succeeded })
        {
            Record(attempt, ReleaseState.Succeeded);
            string commit = GitSync.WithTag(GitSync.Abbreviate(attempt.Commit), attempt.Tag);
            await context.Output.WriteLineAsync($"stack {stack} is at commit {commit}");
            foreach (string drift in git.Drift)
            {
                await context.Error.WriteLineAsync(
                    $"note: {drift}; 'cluster stack git sync --prune {stack}' removes it"
                );
            }

            return;
        }

        if (attempt is { State: GitAttemptState.Failed } || git.PollError.Length > 0)
        {
            Record(attempt, ReleaseState.Failed);
            throw new CliException($"{git.Problem}; {GitText.DescribeNextStep(stack, git)}");
        }

        throw new CliException(
            git.IsPaused ? GitText.DescribePause(stack, git) : "another command has replaced this sync"
        );
    }

    private void Record(GitAttempt? attempt, ReleaseState outcome)
    {
        if (Result is not null)
        {
            Result.Outcome = outcome;
            Result.Commit = attempt?.Commit ?? "";
            Result.Revision = attempt is { Revision: > 0 } ? attempt.Revision : null;
        }
    }

    private async Task ShowHostKeysAsync(GitSource source)
    {
        if (_hasHostKeys || source.HostKeys.IsEmpty)
        {
            return;
        }

        _hasHostKeys = true;
        await context.Error.WriteLineAsync(
            $"note: recorded the server's host key {GitText.Fingerprint(source.HostKeys[0])}: "
                + "compare it with the one that the server's operator publishes"
        );
    }

    private async Task ShowOutputAsync(string stackId, GitAttempt attempt, CancellationToken ct)
    {
        if (isQuiet)
        {
            return;
        }

        V1.GetGitProgressRequest request = new()
        {
            StackId = stackId,
            Attempt = _shown.Attempt,
            FromLine = _shown.NextLine,
        };
        V1.GitProgress progress = await daemon.CallAsync(() =>
            daemon.Git.GetGitProgressAsync(request, daemon.Soon(ct))
        );
        if (progress.Attempt != attempt.Number)
        {
            return;
        }

        _shown = progress;
        foreach (string line in progress.Lines)
        {
            await context.Error.WriteLineAsync(line);
        }
    }

    /// <summary>Only a display: the managers decide the outcome, and roll back.</summary>
    private async Task ShowServicesAsync(V1.Stack stack, GitContent content, CancellationToken ct)
    {
        string[] names = [.. content.Services.Select(static service => service.Name)];
        try
        {
            await new ReleaseWaiter(daemon, context, isQuiet) { Names = names }.WaitAsync(stack, timeout: null, ct);
        }
        catch (Exception e) when (ErrorText.Describe(e) is { } error)
        {
            if (!ct.IsCancellationRequested)
            {
                await context.Error.WriteLineAsync(error);
            }
        }
    }
}
