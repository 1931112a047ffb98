using Cluster.Control.Api;
using Cluster.Model.Git;
using Cluster.Model.Validation;

namespace Cluster.Control.Git;

/// <summary>The commands with which users make a stack follow Git, and steer it. A command that fails writes nothing.</summary>
public static class GitSourceCommands
{
    public static readonly RequestKind<StackRecord> FollowRequest = new(
        "stack.git.follow",
        static stack => stack.Id.Value,
        static (view, id) => FindStack(view, new StackId(id))
    );

    public static readonly RequestKind<StackRecord> SteerRequest = FollowRequest with { Operation = "stack.git.steer" };

    /// <summary>Stores or replaces the source and requests a sync. A new stack has no members until then.</summary>
    /// <param name="follower">See <see cref="GitSync.Follower"/>.</param>
    public static Result<StackRecord> Follow(
        WorkingTransaction transaction,
        string name,
        GitSource source,
        IIdSource ids,
        string follower = ""
    )
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("stacks cannot follow Git");
        }

        if (
            transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth }
            && FindFourthLevelUse(source) is { } use
        )
        {
            return FeatureLevels.TooLow(use);
        }

        ClusterError? error = StackSpecValidator.Name(name)
            ?? GitSourceValidator.Validate(source)
            ?? CheckSecret(transaction, "--git-secret", source.Secret)
            ?? CheckSecret(transaction, "--git-webhook-secret", source.WebhookSecret);
        if (error is not null)
        {
            return error;
        }

        StackRecord stack = transaction.FindStackByName(name)
            ?? new StackRecord
            {
                Id = new StackId(ids.Next()),
                Name = name,
                Revision = new RevisionStamp(0, transaction.Now, transaction.Actor),
            };
        if (stack.CloneInfo is not null)
        {
            return ClusterError.FailedPrecondition(
                $"stack {name} is a clone, and cannot follow Git: deploy a file onto it"
            );
        }

        if (stack.Removing)
        {
            return ClusterError.FailedPrecondition(
                $"stack {name} is still being removed: 'cluster stack rm {name}' returns when it is gone"
            );
        }

        GitSync git = stack.Git ?? new GitSync { Source = source };
        GitSync next = GitAuthors.SetBy(transaction, git, follower) with
        {
            Source = KeepHostKeys(git.Source, source),
            Request = git.Request + 1,
            RequestPrunes = false,
            PausedBecause = "",
            PollError = "",
            Attempt = CancelPreparation(git.Attempt),
        };
        return Put(transaction, stack with { Git = next });
    }

    /// <summary>Requests a deployment of the branch's newest commit, even if it was deployed or has failed before.</summary>
    public static Result<StackRecord> Sync(WorkingTransaction transaction, StackId id, bool prune)
    {
        if (transaction.GetStack(id) is { Git.IsPaused: true } paused)
        {
            return ClusterError.FailedPrecondition(
                $"syncing of stack {paused.Name} is paused {paused.Git.PausedBecause}: "
                    + $"'cluster stack git resume {paused.Name}' deploys the newest commit"
            );
        }

        return Resume(transaction, id, prune);
    }

    public static Result<StackRecord> Resume(WorkingTransaction transaction, StackId id, bool prune) =>
        Change(transaction, id, git =>
            git with
            {
                PausedBecause = "",
                Request = git.Request + 1,
                RequestPrunes = prune,
            }
        );

    /// <summary>Ends a build. A release that is already deploying is still watched, and rolled back if it fails.</summary>
    public static Result<StackRecord> Pause(WorkingTransaction transaction, StackId id) =>
        Change(transaction, id, static git => git.IsPaused ? git : Paused(git, "on request"));

    /// <summary>Forgets the source. The stack keeps running as it is.</summary>
    public static Result<StackRecord> Unfollow(WorkingTransaction transaction, StackId id)
    {
        Result<StackRecord> changed = Change(transaction, id, static _ => null);
        if (!changed.IsOk || !changed.Value.AwaitsFirstDeployment)
        {
            return changed;
        }

        // Only the source has kept the record of a stack without services.
        StackRecord stack = changed.Value;
        bool isEmpty = !StackMembers.ServicesOf(transaction, stack.Name).Any();
        return Put(transaction, stack with { Removing = isEmpty, Revision = stack.Revision with { Number = 1 } });
    }

    /// <summary>
    /// Pauses syncing after a user has deployed or rolled back the stack, so that the next commit does not undo that.
    /// </summary>
    /// <param name="change">The result of the user's command, which is returned with the paused stack.</param>
    /// <param name="reason">Completes "syncing is paused".</param>
    public static Result<StackDeployment> PauseAfter(
        WorkingTransaction transaction,
        Result<StackDeployment> change,
        string reason
    )
    {
        if (!change.IsOk || change.Value.Stack is not { Git: { } git } stack)
        {
            return change;
        }

        // The user's release has replaced the one that the attempt was watching.
        if (git.Attempt is { State: GitAttemptState.Deploying } attempt && attempt.Revision != stack.Revision.Number)
        {
            git = git with { Attempt = attempt with { State = GitAttemptState.Cancelled, Content = null } };
        }

        return change.Value with
        {
            Stack = Put(transaction, stack with { Git = Paused(git, reason) }),
        };
    }

    /// <summary>
    /// Pauses all stacks of a cluster that was restored from a backup. Their branches may have moved on, and
    /// migrations must not run before the volumes are back.
    /// </summary>
    internal static void PauseAfterRestore(WorkingTransaction transaction)
    {
        foreach (StackRecord stack in transaction.Stacks.ToArray())
        {
            if (stack.Git is not { } git)
            {
                continue;
            }

            // Tasks wait for their data during a restore, which must not count as a failed release.
            if (git.Attempt is { IsActive: true } attempt)
            {
                git = git with { Attempt = attempt with { State = GitAttemptState.Cancelled, Content = null } };
            }

            transaction.Put(stack with { Git = Paused(git with { Overtaken = null }, GitSync.AfterRestore) });
        }
    }

    /// <summary>Refuses the removal of a secret that a source names.</summary>
    internal static ClusterError? CheckUnused(StoreView view, SecretRecord secret)
    {
        if (secret.Kind != SecretKind.Secret)
        {
            return null;
        }

        StackRecord? user = view.Stacks.FirstOrDefault(stack =>
            stack is { Removing: false, Git.Source: var source }
            && (source.Secret == secret.Name || source.WebhookSecret == secret.Name)
        );
        return user is null
            ? null
            : ClusterError.FailedPrecondition($"secret {secret.Name} is in use by the Git source of stack {user.Name}");
    }

    private static string? FindFourthLevelUse(GitSource source) =>
        source switch
        {
            { TakesSnapshots: true } => "--snapshot cannot be used with --git",
            { Tags: not null } => "stacks cannot follow tags",
            _ when GitUrl.Parse(source.Url) is { IsOk: true, Value.HttpUser.Length: > 0 } =>
                "an HTTPS URL cannot have a user name",
            _ => null,
        };

    private static Result<StackRecord> FindStack(StoreView view, StackId id) =>
        view.GetStack(id) is { } stack ? stack : Lookup.NotFound("stack", id.ToString());

    private static Result<StackRecord> Change(
        WorkingTransaction transaction,
        StackId id,
        Func<GitSync, GitSync?> change
    )
    {
        Result<StackRecord> found = FindStack(transaction, id);
        if (!found.IsOk)
        {
            return found;
        }

        StackRecord stack = found.Value;
        if (stack is not { Removing: false, Git: { } git })
        {
            return ClusterError.FailedPrecondition(
                $"stack {stack.Name} does not follow Git: 'cluster stack deploy --git URL' makes it follow a branch"
            );
        }

        return Put(transaction, stack with { Git = change(git) });
    }

    private static StackRecord Put(WorkingTransaction transaction, StackRecord stack)
    {
        transaction.Put(stack);
        return transaction.GetStack(stack.Id)!;
    }

    /// <summary>A paused stack is not polled, so it has no poll error.</summary>
    private static GitSync Paused(GitSync git, string reason) =>
        git with
        {
            PausedBecause = reason,
            PollError = "",
            Attempt = CancelPreparation(git.Attempt),
        };

    private static GitAttempt? CancelPreparation(GitAttempt? attempt) =>
        attempt is { State: GitAttemptState.Preparing } ? attempt with { State = GitAttemptState.Cancelled } : attempt;

    /// <summary>Repeating the command must not open another window in which any host key is accepted.</summary>
    private static GitSource KeepHostKeys(GitSource before, GitSource after)
    {
        bool isSameServer = GitUrl.Parse(before.Url).Value == GitUrl.Parse(after.Url).Value;
        return isSameServer && after.HostKeys.IsEmpty ? after with { HostKeys = before.HostKeys } : after;
    }

    private static ClusterError? CheckSecret(StoreView view, string flag, string name) =>
        name.Length == 0 || view.FindSecretByName(SecretKind.Secret, name) is not null
            ? null
            : ClusterError.NotFound($"{flag}: no such secret: {name}; 'cluster secret create' creates it");
}
