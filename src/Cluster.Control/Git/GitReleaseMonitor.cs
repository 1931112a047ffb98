using Cluster.Control.Api;
using Cluster.Model.Git;
using Cluster.Model.Parsing;

namespace Cluster.Control.Git;

/// <summary>
/// Watches the release of a synced commit: records its success, or rolls it back, and keeps the drift current. It
/// reads only the store, so any leader can finish what another began. A rollback is a command, which is why this is
/// not a control loop.
/// </summary>
public static class GitReleaseMonitor
{
    /// <summary>Writes nothing if nothing has changed.</summary>
    /// <param name="leader">The manager that runs this.</param>
    public static void Reconcile(WorkingTransaction transaction, StackId id, NodeId leader, IIdSource ids)
    {
        if (transaction.GetStack(id) is not { Removing: false, Git: { } git } stack)
        {
            return;
        }

        GitSync next = git;
        if (git.Attempt is { State: GitAttemptState.Deploying } attempt)
        {
            next = Watch(transaction, stack, attempt, leader, ids);
        }
        else if (
            git.Attempt is { State: GitAttemptState.Failed, Content: not null } failed
            && HasRecovered(stack, failed)
        )
        {
            next = Succeed(git, failed, transaction.Now);
        }

        // Read again, because a rollback has written the record.
        stack = transaction.GetStack(id)!;
        if (next is { Synced: { } synced, Attempt.State: not GitAttemptState.Deploying })
        {
            next = next with { Drift = GitDrift.Find(transaction, stack, synced) };
        }

        transaction.Put(stack with { Git = next });
    }

    private static GitSync Watch(
        WorkingTransaction transaction,
        StackRecord stack,
        GitAttempt attempt,
        NodeId leader,
        IIdSource ids
    )
    {
        GitSync git = stack.Git!;
        ClusterTime now = transaction.Now;
        (ReleaseState state, string reason) = OutcomeOf(transaction, stack);
        if (state == ReleaseState.Succeeded)
        {
            return Succeed(git, attempt, now);
        }

        string? imageError = FindImageError(transaction, stack);
        if (imageError is not null && attempt.Manager != leader && !IsReady(transaction, attempt.Manager))
        {
            // The images were lost with the former leader before other nodes had them, so this leader builds them again.
            string lost = $"the manager that built it is down: {imageError}";
            return Fail(transaction, stack, GitSyncCommands.Failed(attempt, lost, retryAt: now), ids);
        }

        if (state != ReleaseState.Failed)
        {
            if (IsInPause(transaction, stack))
            {
                return git with { Attempt = Extend(attempt, git.Source.DeployTimeout, now) };
            }

            if (now < attempt.Deadline)
            {
                return git;
            }

            reason = $"not running after {GoDuration.Format(git.Source.DeployTimeout)} (--git-deploy-timeout)";
            reason += DescribeWait(transaction, stack, imageError);
        }

        // A pipeline may push the image after the commit, and a registry may come back.
        ClusterTime retryAt = imageError is null ? default : GitSyncCommands.RetryTime(attempt, now);
        return Fail(transaction, stack, GitSyncCommands.Failed(attempt, reason, retryAt), ids);
    }

    /// <summary>A stack that a Docker client deployed has no release until a commit changes something.</summary>
    private static (ReleaseState State, string Reason) OutcomeOf(WorkingTransaction transaction, StackRecord stack)
    {
        if (stack.Release is { } release)
        {
            return (release.State, release.Reason);
        }

        Orchestrator.ServiceOutcome outcome = StackReleases.OutcomeOf(transaction, stack, transaction.Now);
        return (outcome.State, outcome.Reason);
    }

    private static GitSync Succeed(GitSync git, GitAttempt attempt, ClusterTime now) =>
        git with
        {
            Synced = attempt.Content,
            SyncedAt = now,
            Attempt = attempt with { State = GitAttemptState.Succeeded, Content = null, Error = "", RetryAt = default },
        };

    /// <summary>Returns to the last release that worked, if there is one.</summary>
    private static GitSync Fail(WorkingTransaction transaction, StackRecord stack, GitAttempt failed, IIdSource ids)
    {
        GitSync git = stack.Git!;
        if (!failed.MadeRevision)
        {
            return git with { Attempt = failed };
        }

        if (stack.Release is { State: ReleaseState.Deploying } release)
        {
            transaction.Put(
                stack with
                {
                    Release = release with { State = ReleaseState.Failed, Reason = failed.Error },
                }
            );
        }

        if (StackReleases.FindRollbackTarget(transaction, stack) is not { } target)
        {
            return git with { Attempt = failed };
        }

        if (StackCommands.Rollback(transaction, stack.Id, target.Key.Number, ids).Error is { } error)
        {
            return git with { Attempt = failed with { Error = $"{failed.Error}; rollback failed: {error.Message}" } };
        }

        return git with
        {
            Attempt = failed with
            {
                Error = $"{failed.Error}; rolled back to revision {target.Key.Number}",
                Content = null,
            },
            Synced = git.Synced is { } synced ? GitDrift.WithPresentFiles(transaction, stack.Name, synced) : null,
        };
    }

    /// <summary>A release that had nothing to roll back to keeps trying, and may still succeed.</summary>
    private static bool HasRecovered(StackRecord stack, GitAttempt attempt) =>
        stack.Revision.Number == attempt.Revision && stack.Release is { State: ReleaseState.Succeeded };

    /// <summary>The pauses of a canary or blue-green update, and a user's pause, do not count against the timeout.</summary>
    private static bool IsInPause(StoreView view, StackRecord stack) =>
        StackMembers
            .ServicesOf(view, stack.Name)
            .Any(static service =>
                service.Update is { IsPausedOnRequest: true } or { IsGoingOn: true, Trial.IsReached: true }
            );

    /// <summary>Moves the deadline in steps, so that a long pause causes few writes.</summary>
    private static GitAttempt Extend(GitAttempt attempt, TimeSpan timeout, ClusterTime now) =>
        attempt.Deadline - now >= timeout ? attempt : attempt with { Deadline = now + (timeout * 1.5) };

    private static bool IsReady(StoreView view, NodeId node) => view.GetNode(node)?.Status.State == NodeState.Ready;

    /// <summary>Returns the error of a task of this release that cannot get its image.</summary>
    private static string? FindImageError(StoreView view, StackRecord stack) =>
        TasksOf(view, stack)
            .Where(row => row.Task.Status.Since >= stack.Revision.At)
            .Select(static row => row.Task.Status.Error)
            .FirstOrDefault(static error => error.Contains(ImageErrors.NoImage, StringComparison.Ordinal));

    private static string DescribeWait(StoreView view, StackRecord stack, string? imageError)
    {
        if (imageError is not null)
        {
            return $": {imageError}";
        }

        foreach ((ServiceRecord service, TaskRecord task) in TasksOf(view, stack))
        {
            if (task.DesiredState <= TaskState.Running && task.Status.State < TaskState.Running)
            {
                string detail = task.Status.Error.Length > 0 ? task.Status.Error : task.Status.Message;
                string state = task.Status.State.ToString().ToLowerInvariant();
                return $": a task of service {service.Spec.Name} is {state}{(detail.Length > 0 ? $" ({detail})" : "")}";
            }
        }

        return "";
    }

    private static IEnumerable<(ServiceRecord Service, TaskRecord Task)> TasksOf(StoreView view, StackRecord stack) =>
        from service in StackMembers.ServicesOf(view, stack.Name)
        from task in view.TasksOfService(service.Id)
        select (service, task);
}
