using Cluster.Control.Api;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds updates that have stopped or were rolled back by themselves, and Git stacks that do not sync.</summary>
internal static class DeployRules
{
    private const string RolledBack = "rolled back: ";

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
            string reason = paused.Message.StartsWith("paused: ", StringComparison.Ordinal)
                ? paused.Message["paused: ".Length..]
                : paused.Message;
            symptom = Describe(service, $"the {what} of service {name} has failed and is paused", reason);
        }
        else if (IsRecentlyRolledBack(situation, service))
        {
            string reason = service.Update!.Message[RolledBack.Length..];
            symptom = Describe(service, $"the update of service {name} was rolled back", reason);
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
        facts.Service.Update is { IsPaused: true } or { IsGoingOn: true }
            ? [facts.IdOf(ProblemKinds.DeployFailed)]
            : [];

    public static IEnumerable<Symptom> FindHeldStacks(Situation situation) =>
        from stack in situation.View.Stacks
        where stack.DataRollback is not null
        let subject = new ProblemSubject(ProblemSubject.Stack, stack.Id.ToString(), stack.Name)
        select Symptom
            .Of(ProblemKinds.DeployFailed, subject, stack.Name)
            .Critical()
            .Says(
                $"stack {stack.Name} is stopped",
                $"its rollback with data to revision {stack.DataRollback!.Target.Revision} has not ended",
                $"cluster explain {stack.Name}"
            );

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

        bool isAutomatic =
            update.Message.StartsWith(RolledBack, StringComparison.Ordinal)
            && update.Message != UpdateCommands.AbortedOnRequest;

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
