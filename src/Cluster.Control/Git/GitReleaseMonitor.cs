using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Control.Releases;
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

        // The rollback of a failed commit would be refused.
        if (stack.IsLocked)
        {
            return;
        }

        GitSync next = git;
        if (git.Overtaken is { } overtaken)
        {
            next = WatchOvertaken(transaction, stack, overtaken, leader, ids);
        }
        else if (git.Attempt is { State: GitAttemptState.Deploying } attempt)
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
        if (next is { Synced: { } synced, Overtaken: null, Attempt.State: not GitAttemptState.Deploying })
        {
            next = next with { Drift = GitDrift.Find(transaction, stack, synced) };
        }

        transaction.Put(stack with { Git = next });
    }

    /// <summary>Whether a newer commit may supersede the stack's release now.</summary>
    internal static bool MayInterrupt(StoreView view, StackRecord stack)
    {
        // A job may be a migration although no service waits for it.
        ServiceRecord[] services = [.. StackMembers.ServicesOf(view, stack.Name)];
        bool isMigrating = services
            .SelectMany(service => Orchestrator.Migrations.AwaitedBy(view, service))
            .Concat(services.Where(static service => service is { Job: not null, Spec.Schedule: null }))
            .SelectMany(migration => view.TasksOfService(migration.Id))
            .Any(static task => task.HoldsNode() && task.DesiredState == TaskState.Running);
        return !isMigrating && !IsInPause(view, stack);
    }

    /// <summary>The newer commit may fail to build, so the release before it still needs its deadline and its rollback.</summary>
    private static GitSync WatchOvertaken(
        WorkingTransaction transaction,
        StackRecord stack,
        GitAttempt overtaken,
        NodeId leader,
        IIdSource ids
    )
    {
        GitSync git = stack.Git!;
        if (git.Attempt is { State: GitAttemptState.Preparing } && !MayInterrupt(transaction, stack))
        {
            // A later poll finds the newer commit again.
            return git with { Attempt = overtaken, Overtaken = null };
        }

        GitSync watched = Watch(
            transaction,
            stack with
            {
                Git = git with { Attempt = overtaken },
            },
            overtaken,
            leader,
            ids
        );
        return watched with
        {
            Attempt = git.Attempt,
            Overtaken = watched.Attempt is { State: GitAttemptState.Deploying } ? watched.Attempt : null,
        };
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
        (ReleaseState state, string reason) = OutcomeOf(transaction, stack, attempt);
        if (state == ReleaseState.Succeeded)
        {
            return Succeed(git, attempt, now);
        }

        // A rollback would undo what somebody has just done.
        if (state == ReleaseState.Superseded || attempt.Revision != stack.Revision.Number)
        {
            string why = state == ReleaseState.Failed ? reason : "a manual change has superseded its release";
            return git with { Attempt = GitSyncCommands.Failed(attempt, why, retryAt: default) };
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

    /// <summary>A stack whose services were created one by one has no release until a commit changes something.</summary>
    private static (ReleaseState State, string Reason) OutcomeOf(
        WorkingTransaction transaction,
        StackRecord stack,
        GitAttempt attempt
    )
    {
        if (StackReleases.Find(transaction, stack, attempt.Revision) is { } release)
        {
            return (release.State, release.Reason);
        }

        ReleaseVerdict outcome = ReleaseJudge.Judge(transaction, stack, transaction.Now);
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

        if (stack.Release is { State: ReleaseState.Deploying })
        {
            transaction.Put(
                stack with
                {
                    Release = StackReleases.WithVerdict(transaction, stack, new(ReleaseState.Failed, failed.Error)),
                }
            );
        }

        if (StackReleases.FindRollbackTarget(transaction, stack) is not { } target)
        {
            return git with { Attempt = failed };
        }

        Result<StackDeployment> restored = StackCommands.Rollback(
            transaction,
            stack.Id,
            target.Key.Number,
            ids,
            isAutomatic: true
        );
        if (restored.Error is { } error)
        {
            return git with { Attempt = failed with { Error = $"{failed.Error}; rollback failed: {error.Message}" } };
        }

        return git with
        {
            Attempt = failed with
            {
                Error =
                    $"{failed.Error}; rolled back to revision {target.Key.Number}"
                    + Opening.Summarize(restored.Value.Openings, restored.Value.KeptLimits),
                Content = null,
            },
            Synced = git.Synced is { } synced ? GitDrift.WithPresentFiles(transaction, stack.Name, synced) : null,
        };
    }

    /// <summary>A release that had nothing to roll back to keeps trying, and may still succeed.</summary>
    private static bool HasRecovered(StackRecord stack, GitAttempt attempt) =>
        stack.Revision.Number == attempt.Revision + 1 && stack.Release is { Origin: ReleaseOrigin.Recovery };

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
            .Select(static row => row.Task.Status)
            .FirstOrDefault(static status => status.Cause is TaskCause.NoImage or TaskCause.NoImageForPlatform)
            ?.Error;

    private static string DescribeWait(StoreView view, StackRecord stack, string? imageError)
    {
        if (imageError is not null)
        {
            return $": {imageError}";
        }

        IEnumerable<string> waits =
            from target in ReleaseTargets.Of(view, stack)
            let rollout = ReleaseTargets.RolloutOf(view, target)
            from slot in rollout?.Slots ?? []
            where slot.Running != slot.Current && !rollout!.IsDone(slot)
            let state = slot.Current.Status.State.ToString().ToLowerInvariant()
            let detail = slot.Fault?.Describe() ?? slot.Current.Status.Message
            select $": a task of service {target.Name} is {state}{(detail.Length > 0 ? $" ({detail})" : "")}";
        return waits.FirstOrDefault("");
    }

    private static IEnumerable<(ServiceRecord Service, TaskRecord Task)> TasksOf(StoreView view, StackRecord stack) =>
        from service in StackMembers.ServicesOf(view, stack.Name)
        from task in view.TasksOfService(service.Id)
        select (service, task);
}
