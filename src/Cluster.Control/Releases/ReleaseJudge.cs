using Cluster.Control.Api;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Releases;

/// <param name="Reason">Why it did not succeed. After a success, what could not be verified, if anything.</param>
/// <param name="DueAt">When a release without a verdict may get one although nothing changes.</param>
public readonly record struct ReleaseVerdict(ReleaseState State, string Reason = "", ClusterTime? DueAt = null);

/// <summary>Judges the latest release of a stack by the <see cref="Rollout"/> of each of its targets. Pure.</summary>
public static class ReleaseJudge
{
    private const int MaxReasonLength = 500;
    private const int MaxWarnings = 10;

    /// <summary>A crash loop fails a release only after this many exits, and only after the times below.</summary>
    private const int MinExits = 5;

    private static readonly TimeSpan CrashTime = TimeSpan.FromMinutes(1);

    /// <summary>A database without a health check counts as ready before it takes connections.</summary>
    private static readonly TimeSpan CrashTimeAfterOthers = TimeSpan.FromMinutes(2);

    /// <summary>As for updates.</summary>
    private static readonly TimeSpan ReadinessTimeout = new ControlLoopOptions().UpdateTimeout;

    public static ReleaseVerdict Judge(StoreView view, StackRecord stack, ClusterTime now)
    {
        List<Rollout> rollouts = [];
        ReleaseVerdict? superseded = null;
        foreach (ReleaseTarget target in ReleaseTargets.Of(view, stack))
        {
            Rollout? rollout = ReleaseTargets.RolloutOf(view, target);
            if (rollout is null or { Stage: RolloutStage.Removed or RolloutStage.Replaced })
            {
                superseded ??= Verdict(
                    ReleaseState.Superseded,
                    target.Name,
                    rollout?.Reason ?? "it was removed, stopped or changed"
                );
            }
            else if (rollout.Service.Spec.Schedule is null)
            {
                rollouts.Add(rollout);
            }
        }

        if (rollouts.Where(static one => one.HasFailed).MinBy(static one => one.Stage) is { } failed)
        {
            return Failure(failed, failed.Reason);
        }

        Rollout[] pending = [.. rollouts.Where(static one => one.Stage != RolloutStage.Reached)];
        if (pending.Length == 0)
        {
            return superseded ?? JudgeReached(rollouts, stack.Revision.At, now);
        }

        return superseded ?? FindCrashLoop(view, stack, pending) ?? JudgeReadiness(pending, stack.Revision.At, now);
    }

    /// <summary>Names the services in the stack's file that are not healthy. After a success they are no targets.</summary>
    public static ValueList<string> WarningsOf(StoreView view, StackRecord stack) =>
        ReleaseTargets
            .ServicesInFile(view, stack)
            .Where(static service => service.Spec.Schedule is null)
            .Select(service => WarningOf(view.HealthOf(service)))
            .OfType<string>()
            .Select(Shorten)
            .Take(MaxWarnings)
            .ToValueList();

    /// <summary>Adds what only the new tasks have shown: the volumes of their images.</summary>
    public static ValueList<string> WarningsOfSuccess(StoreView view, StackRecord stack)
    {
        IEnumerable<string> ofData = ReleaseTargets
            .ServicesInFile(view, stack)
            .SelectMany(service => Volumes.DataWarnings.OfAnonymousVolumes(view, service.Spec));
        return WarningsOf(view, stack).Concat(ofData.Select(Shorten)).Take(MaxWarnings).ToValueList();
    }

    private static string? WarningOf(ServiceHealth health)
    {
        string subject = $"service {health.Service.Spec.Name}";
        if (!health.IsUp)
        {
            return $"{subject} is {health.Describe()}";
        }

        return FirstResponseCheck.FailureOf(health.Service) is { } failure ? $"{subject} runs, but {failure}" : null;
    }

    private static ReleaseVerdict JudgeReached(List<Rollout> rollouts, ClusterTime since, ClusterTime now)
    {
        ClusterTime stableAt = rollouts.Select(static one => one.StableAt).DefaultIfEmpty().Max();
        if (now < stableAt)
        {
            return new(ReleaseState.Deploying, DueAt: stableAt);
        }

        ServiceRecord? unverified = rollouts
            .Find(one => one.Service.Update is { Warning.Length: > 0 } update && update.CompletedAt >= since)
            ?.Service;
        return unverified is null
            ? new(ReleaseState.Succeeded)
            : Verdict(ReleaseState.Succeeded, unverified.Spec.Name, unverified.Update!.Warning);
    }

    /// <summary>Many programs exit until their database is up, so only an exit well after the others have started counts.</summary>
    private static ReleaseVerdict? FindCrashLoop(StoreView view, StackRecord stack, Rollout[] pending)
    {
        if (pending.Any(MayComeUp))
        {
            return null;
        }

        foreach (Rollout rollout in pending.Where(static one => NextAttemptsOf(one).Any()))
        {
            ClusterTime? othersSince = StackMembers
                .ServicesOf(view, stack.Name)
                .Where(other => other.Id != rollout.Service.Id)
                .SelectMany(other => view.HealthOf(other).Slots)
                .Max(static slot => slot.IsPeriodic ? null : slot.Running?.Status.Since);
            TimeSpan? own = rollout.Service.Spec.Update.ProgressDeadline;
            ClusterTime? afterOthers = othersSince + (own ?? CrashTimeAfterOthers);
            ClusterTime notBefore = ClusterTime.Later(stack.Revision.At, afterOthers ?? default);

            // A task is created when its predecessor has exited.
            if (
                NextAttemptsOf(rollout)
                    .Any(task =>
                        task.Meta.CreatedAt >= ClusterTime.Later(notBefore, task.FirstEndedAt + (own ?? CrashTime))
                    )
            )
            {
                string last = rollout.Health.Faults is [var first, ..] ? $": {first.Fault.Describe()}" : "";
                return Failure(rollout, $"its tasks keep exiting{last}");
            }
        }

        return null;
    }

    /// <summary>Whether the service neither crashes nor waits for others.</summary>
    private static bool MayComeUp(Rollout rollout) =>
        rollout.Service.Gate is null
        && !rollout.Slots.Any(static slot => slot.ExitsInRow >= MinExits || slot.Current.WaitsForOthers);

    /// <summary>Returns the tasks of the target that follow many exits, and that do not run now.</summary>
    private static IEnumerable<TaskRecord> NextAttemptsOf(Rollout rollout) =>
        from slot in rollout.Slots
        where slot.ExitsInRow >= MinExits && slot.Current.Template == rollout.Service.Template
        where slot.Current.Status.State is not (TaskState.Starting or TaskState.Running)
        select slot.Current;

    /// <summary>A readiness check never stops its task, so outside an update nothing else would end the wait.</summary>
    private static ReleaseVerdict JudgeReadiness(Rollout[] pending, ClusterTime since, ClusterTime now)
    {
        ClusterTime? dueAt = null;
        foreach (Rollout rollout in pending.Where(static one => one.Service.Update is not { IsUnfinished: true }))
        {
            TimeSpan timeout = rollout.Service.Spec.Update.ProgressDeadline ?? ReadinessTimeout;
            IEnumerable<TaskRecord> tasks = rollout.Slots.Select(static slot => slot.Current);
            foreach (TaskRecord task in tasks.Where(static task => task.Status.Cause == TaskCause.NotReady))
            {
                ClusterTime deadline =
                    ClusterTime.Later(since, ClusterTime.Later(task.Status.Since, task.Status.UnreadySince)) + timeout;
                if (now >= deadline)
                {
                    return Failure(rollout, $"after {GoDuration.Format(timeout)} a task is still {task.Status.Error}");
                }

                dueAt = ReconcileResult.Earlier(dueAt, deadline);
            }

            if (rollout.Health.LacksPrimary)
            {
                ClusterTime deadline = rollout.Health.AwaitsPrimarySince(since) + timeout;
                if (now >= deadline)
                {
                    return Failure(rollout, $"after {GoDuration.Format(timeout)} {ServiceHealth.NoPrimary}");
                }

                dueAt = ReconcileResult.Earlier(dueAt, deadline);
            }
        }

        return new(ReleaseState.Deploying, DueAt: dueAt);
    }

    private static ReleaseVerdict Failure(Rollout rollout, string reason) =>
        Verdict(ReleaseState.Failed, rollout.Service.Spec.Name, reason);

    private static ReleaseVerdict Verdict(ReleaseState state, string service, string reason) =>
        new(state, Shorten($"service {service}: {reason}"));

    private static string Shorten(string text) => TextRules.Truncate(text, MaxReasonLength);
}
