using Cluster.Model.Naming;
using Cluster.Model.Problems;
using Cluster.Model.Routes;

namespace Cluster.Control.Problems;

/// <summary>Finds services whose tasks run, and fail the requests that come through their routes.</summary>
internal static class RequestRules
{
    private const int LeastFailures = 3;
    private const string Closed = "its routes are closed and return 403";
    private const string ListRoutes = "cluster route ls";

    /// <summary>The shares of failed requests at which a problem begins and ends, and is critical and no longer.</summary>
    private const double RaiseShare = 0.05;
    private const double HoldShare = 0.02;
    private const double CriticalShare = 0.2;
    private const double HoldCriticalShare = 0.1;

    /// <summary>Requests must have been failing, or watched without a failure, for this long.</summary>
    private static readonly TimeSpan Sustained = TimeSpan.FromSeconds(30);

    public static Symptom? Find(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        if (facts.Health.Wanted == 0 || !RouteTable.MayHaveRoutes(service.Spec, readsLabels: true))
        {
            return null;
        }

        if (situation.Signals.ClosedServices?.Contains(service.Id) == true)
        {
            return Symptom
                .Of(ProblemKinds.FailingRequests, service)
                .Critical()
                .Says($"requests to service {service.Spec.Name} fail", Closed, ListRoutes) with
            {
                Grace = Sustained,
            };
        }

        if (FirstResponseCheck.FailureOf(service) is { } failure)
        {
            return Describe(situation, facts, failure).Critical();
        }

        ProblemRecord? known = situation.Known(ProblemKinds.FailingRequests, service.Id);
        if (known?.NextCommand == ListRoutes)
        {
            return situation.Signals.ClosedServices is null ? Symptom.Keep(known) : null;
        }

        // Without a task the missing replicas are the problem.
        if (facts.Health.Running == 0)
        {
            return Symptom.Keep(known);
        }

        ClusterTime since = ClusterTime.Later(facts.RunningSince, service.Update?.CompletedAt ?? default);
        RequestWindow window = situation.Signals.Of(service.Id)?.Sum(since, situation.Now) ?? default;
        bool isFailing = known is null
            ? window is { Failed: >= LeastFailures, FailedShare: >= RaiseShare } && window.FailingFor >= Sustained
            : window.FailedShare >= HoldShare;
        if (!isFailing)
        {
            return known is null || HasEnded(situation, known, window, since) ? null : Symptom.Keep(known);
        }

        bool wasCritical = known?.Severity == ProblemSeverity.Critical;
        bool isCritical = window.FailedShare >= (wasCritical ? HoldCriticalShare : CriticalShare);
        string reason =
            $"{(isCritical ? "many" : "some")} of its latest requests got status 5xx or timed out; "
            + "'cluster route logs --status 5xx' shows who failed them, and --status 499 the clients that gave up";
        return Describe(situation, facts, reason).Critical(isCritical);
    }

    /// <summary>Routes hide the failures of an ejected task, so their counters do not show that a replica is lost.</summary>
    public static Symptom? FindFailingTask(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        if (situation.Signals.EjectedTasks is not { } ejected)
        {
            return Symptom.Keep(situation.Known(ProblemKinds.FailingTask, service.Id));
        }

        TaskRecord? task = ejected[service.Id]
            .Select(situation.View.GetTask)
            .FirstOrDefault(static one => one?.IsReady == true);
        if (task is null || situation.View.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            return null;
        }

        string name = TaskName.Short(service.Spec.Name, task.Slot, task.SlotNode);
        string reason =
            "it hangs or gives gateway errors while other replicas respond, so nodes that have noticed this avoid it; "
            + $"only a health check or 'cluster task kill {task.Id}' replaces it";
        return Symptom
            .Of(ProblemKinds.FailingTask, service)
            .Says($"task {name} fails requests", reason, $"cluster service logs --tail 50 {task.Id}") with
        {
            Grace = Sustained,
            Causes = [facts.IdOf(ProblemKinds.FailingRequests)],
        };
    }

    /// <summary>A new leader that sees no failure of a quiet site may just have seen no request yet.</summary>
    private static bool HasEnded(Situation situation, ProblemRecord known, RequestWindow window, ClusterTime since)
    {
        ClusterTime firstRound = situation.Signals.FirstRoundAt;
        if (firstRound.IsNone || situation.Now - ClusterTime.Later(firstRound, since) < Sustained)
        {
            return false;
        }

        bool hasSeenItBegin = firstRound <= known.Since;
        bool hasNewTasks = since > known.Since;
        return hasSeenItBegin
            || hasNewTasks
            || window.Total >= RequestHistory.EnoughRequests
            || situation.Now - firstRound >= RequestHistory.LongestWindow;
    }

    private static Symptom Describe(Situation situation, ServiceFacts facts, string reason)
    {
        ServiceRecord service = facts.Service;
        ServiceFacts[] neighbours = [.. situation.FindStoppedNeighbours(service)];
        IEnumerable<NodeId> lostNodes = neighbours.Prepend(facts).SelectMany(static one => one.LostNodes);
        string name = service.Spec.Name;
        return Symptom
            .Of(ProblemKinds.FailingRequests, service)
            .Says($"requests to service {name} fail", reason, $"cluster service logs --tail 50 {name}") with
        {
            Grace = situation.HasMaintenance ? situation.Limits.MaintenanceTimeout : TimeSpan.Zero,
            Causes =
            [
                .. situation.Suspect(lostNodes, situation.Known(ProblemKinds.FailingRequests, service.Id)),
                .. DeployRules.AsCause(facts),
                facts.IdOf(ProblemKinds.CrashLoop),
                facts.IdOf(ProblemKinds.MissingReplicas),
                .. neighbours.Select(static other => other.IdOf(ProblemKinds.MissingReplicas)),
            ],
        };
    }
}
