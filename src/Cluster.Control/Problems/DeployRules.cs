using Cluster.Control.Api;
using Cluster.Control.StackOperations;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds updates that have stopped or were rolled back by themselves, and Git stacks that do not sync.</summary>
internal static class DeployRules
{
    /// <summary>Covers a short outage of the Git server.</summary>
    private static readonly TimeSpan PollGrace = TimeSpan.FromMinutes(5);

    public static Symptom? FindFailure(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        string name = service.Spec.Name;
        Symptom symptom;
        if (service.Gate is { HasFailed: true } gate)
        {
            symptom = Describe(service, $"the deployment of service {name} has stopped", gate.DescribeFailure());
        }
        else if (service.Update is { IsPaused: true, IsPausedOnRequest: false } paused)
        {
            string what = paused.IsRollback ? "rollback" : "update";
            symptom = Describe(service, $"the {what} of service {name} has failed and is paused", paused.Detail);
        }
        else if (IsRecentlyRolledBack(situation, service))
        {
            symptom = Describe(service, $"the update of service {name} was rolled back", service.Update!.Detail);
        }
        else
        {
            return null;
        }

        ServiceRecord? dependency = situation.View.FindServiceByName(DependencyGate.FindFailed(service) ?? "");
        return dependency is null
            ? symptom
            : symptom with
            {
                Causes = [Situation.IdOf(JobRules.FailureKindOf(dependency), dependency.Id)],
            };
    }

    /// <summary>Returns the failed update as a cause. One that was rolled back explains nothing that happens later.</summary>
    public static IEnumerable<string> AsCause(ServiceFacts facts) =>
        facts.Service.Update is { IsOpen: true } ? [facts.IdOf(ProblemKinds.DeployFailed)] : [];

    /// <summary>Finds stacks that are stopped for a rollback with data, and operations that the leader has given up.</summary>
    public static IEnumerable<Symptom> FindOperations(Situation situation)
    {
        foreach (StackRecord stack in situation.View.Stacks.Where(static stack => !stack.Removing))
        {
            ProblemSubject subject = new(ProblemSubject.Stack, stack.Id.ToString(), stack.Name);
            Symptom symptom = Symptom.Of(ProblemKinds.DeployFailed, subject, stack.Name);
            string explain = $"cluster explain {stack.Name}";
            bool hasFailed = stack.OperationFailure.Length > 0;
            if (stack.DataRollback is { } rollback)
            {
                bool isInProgress =
                    !hasFailed && (stack.Lock is not null || StackLocks.MayBeAbandoned(situation.View, stack));
                string reason = hasFailed
                    ? stack.OperationFailure
                    : $"its rollback with data to revision {rollback.Target.Revision} has not ended";
                yield return symptom
                    .Critical(!isInProgress || IsOverdue(stack))
                    .Says($"stack {stack.Name} is stopped", reason, explain) with
                {
                    Grace = isInProgress ? situation.Limits.MaintenanceTimeout : TimeSpan.Zero,
                };
            }
            else if (stack.Lock is not null)
            {
                yield return symptom.Says($"stack {stack.Name} is locked", stack.DescribeLock(), explain) with
                {
                    Grace = situation.Limits.MaintenanceTimeout,
                };
            }
            else if (hasFailed && situation.Now - stack.Meta.UpdatedAt < situation.Limits.EventDuration)
            {
                yield return symptom.Says($"stack {stack.Name} stays at its revision", stack.OperationFailure, explain);
            }
        }

        bool IsOverdue(StackRecord stack) =>
            situation.Known(ProblemKinds.DeployFailed, stack.Id) is { IsExpected: false };
    }

    public static IEnumerable<Symptom> FindGitFailures(Situation situation)
    {
        foreach (StackRecord stack in situation.View.Stacks)
        {
            if (stack is not { Removing: false, Git: { Problem.Length: > 0 } git })
            {
                continue;
            }

            bool isOfPoll = git.PollError.Length > 0;
            ProblemSubject subject = new(ProblemSubject.Stack, stack.Id.ToString(), stack.Name);
            yield return Symptom
                .Of(ProblemKinds.GitSyncFailed, subject, stack.Name)
                .Says(
                    $"stack {stack.Name} does not sync with Git",
                    git.Problem,
                    $"cluster stack git status {stack.Name}"
                ) with
            {
                Grace = isOfPoll ? PollGrace : TimeSpan.Zero,
                Causes = isOfPoll ? [] : [.. FailuresIn(situation, stack)],
            };
        }
    }

    private static IEnumerable<string> FailuresIn(Situation situation, StackRecord stack) =>
        from facts in situation.Services
        where StackMembers.StackOf(facts.Service) == stack.Name
        from kind in new[] { ProblemKinds.DeployFailed, ProblemKinds.JobFailed, ProblemKinds.CrashLoop }
        select facts.IdOf(kind);

    private static bool IsRecentlyRolledBack(Situation situation, ServiceRecord service)
    {
        if (service.Update is not { IsRollback: true } update)
        {
            return false;
        }

        bool isAutomatic = update.Cause is not (UpdateCause.None or UpdateCause.User);

        // Moving tasks starts the rollback again, but makes no revision.
        ClusterTime at =
            service.Revision.At.IsNone || update.StartedAt < service.Revision.At
                ? update.StartedAt
                : service.Revision.At;
        return isAutomatic && situation.Now - at < situation.Limits.EventDuration;
    }

    private static Symptom Describe(ServiceRecord service, string summary, string reason) =>
        Symptom.Of(ProblemKinds.DeployFailed, service).Says(summary, reason, $"cluster explain {service.Spec.Name}");
}
