using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Model.Problems;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Problems;

/// <summary>Finds services that run fewer tasks than they want, and jobs that get no node.</summary>
internal static class ReplicaRules
{
    /// <summary>For a task that gets no node, is rejected, or is not restarted.</summary>
    private static readonly TimeSpan StuckGrace = TimeSpan.FromSeconds(30);

    /// <summary>For a service that has lost its last task, whatever the reason. It is reported within a minute.</summary>
    private static readonly TimeSpan OutageGrace = TimeSpan.FromSeconds(45);

    /// <summary>For a task that is being retried. A crash loop is found sooner.</summary>
    private static readonly TimeSpan RetryGrace = TimeSpan.FromMinutes(2);

    /// <summary>For a task that makes progress, as in an update. That has the same deadline by default.</summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromMinutes(10);

    public static Symptom? Find(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        ServiceHealth health = facts.Health;
        bool isShort = service.Job is { } job ? job.Present is { State: JobRunState.Running } : !health.IsUp;
        if (!isShort || service.IsHeld)
        {
            return null;
        }

        ProblemRecord? known = situation.Known(ProblemKinds.MissingReplicas, service.Id);

        // A lost node does not explain tasks that run elsewhere and fail a check.
        bool areUnready =
            facts.Missing.Count > 0
            && facts.Missing.All(static slot =>
                slot is { Current.Status.State: TaskState.Running, Fault.Cause: FaultCause.Program }
            );
        string[] lostNodes = areUnready ? [] : [.. situation.Suspect(facts.LostNodes, known)];
        NodeRecord[] awaited = [.. FindAwaitedNodes(situation, facts)];
        Shortage? shortage = FindShortage(situation, facts);
        bool isOutage = service.Job is null && health is { State: HealthState.Down, HasStarted: true };
        if (shortage is null)
        {
            // The tasks are starting normally, which is only worth a record as the end of an outage.
            if (
                service.Job is not null
                || facts.Missing.Count == 0
                || (known is null && lostNodes.Length == 0 && !isOutage)
            )
            {
                return null;
            }

            string obstacle = facts.Missing[0].Fault is { } fault ? $": {fault.Detail}" : "";
            shortage = new($"its new tasks are starting{obstacle}", StartGrace);
        }

        if (isOutage && shortage.Grace > OutageGrace)
        {
            shortage = shortage with { Grace = OutageGrace };
        }

        string name = service.Spec.Name;
        string summary = service.Job is null
            ? $"service {name} runs {health.Running} of {health.Wanted} tasks"
            : $"job {name} gets no node";
        bool isPlanned = awaited.Any(node =>
            node.Spec.Availability != NodeAvailability.Active || situation.IsInMaintenance(node)
        );
        return Symptom
            .Of(ProblemKinds.MissingReplicas, service)
            .Critical(service.Job is null && health.Running == 0)
            .Says(summary, shortage.Reason, $"cluster explain {name}") with
        {
            Grace = isPlanned ? situation.Limits.MaintenanceTimeout : shortage.Grace,
            Causes =
            [
                .. lostNodes,
                .. awaited.Select(static node => Situation.IdOf(ProblemKinds.NodeDown, node.Id)),
                .. awaited.Select(static node => Situation.IdOf(ProblemKinds.NodeCannotStartTasks, node.Id)),
                facts.IdOf(ProblemKinds.DataMissing),
                .. DeployRules.AsCause(facts),
                .. FindCrashes(facts),
            ],
        };
    }

    /// <summary>Returns the most urgent reason why a task is missing, or null if all of them are starting normally.</summary>
    private static Shortage? FindShortage(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        if (service.Job is not null)
        {
            return facts
                .Missing.Where(static slot => slot.Fault?.Cause == FaultCause.Placement)
                .Select(static slot => new Shortage(slot.Fault!.Detail, StartGrace))
                .FirstOrDefault();
        }

        bool hasStoppedForGood =
            facts.Missing.Count == 0
            && facts.Health.Faults.IsEmpty
            && service.Spec.Restart.Condition == RestartCondition.None;
        if (hasStoppedForGood)
        {
            return new("a task was stopped, and the restart policy does not replace it", RetryGrace);
        }

        return facts
            .Missing.Select(slot => Judge(situation, service, slot))
            .OfType<Shortage>()
            .MinBy(static shortage => shortage.Grace);
    }

    private static Shortage? Judge(Situation situation, ServiceRecord service, SlotHealth slot)
    {
        TaskRecord task = slot.Newest;
        bool isUpdating = service.Update is { IsGoingOn: true };
        return slot.Fault switch
        {
            { Cause: FaultCause.Node } fault => new($"node {fault.Detail} is down", StuckGrace),
            { Cause: FaultCause.Placement } fault when isUpdating || task.Status.Cause == TaskCause.AwaitingVolume =>
                new(fault.Detail, StartGrace),
            { Cause: FaultCause.Placement or FaultCause.Settings } fault => new(fault.Detail, StuckGrace),
            { Cause: FaultCause.Program } fault when task.IsOver => new(
                $"a task is not restarted: {fault.Detail}",
                StuckGrace
            ),
            { Cause: FaultCause.Program } fault when task.Status.State == TaskState.Running => new(
                $"a task is {fault.Detail}",
                RetryGrace
            ),
            { Cause: FaultCause.Program } fault => new($"a task has failed: {fault.Detail}", RetryGrace),
            { Cause: FaultCause.Start } fault when task.Status.State < TaskState.Starting => new(
                fault.Detail,
                RetryGrace
            ),
            _ when task.IsCurrent() && situation.Now >= DeadlineOf(situation.View, service, task) => new(
                DescribeDelay(task),
                TimeSpan.Zero
            ),
            _ => null,
        };
    }

    /// <summary>The task may have to wait for its predecessor to stop, and then for its health check.</summary>
    private static ClusterTime DeadlineOf(StoreView view, ServiceRecord service, TaskRecord task)
    {
        ContainerSpec container = service.Spec.Container;
        ClusterTime allowedAt = task.StartAfter > task.Status.Since ? task.StartAfter : task.Status.Since;
        TimeSpan start =
            UpdateFailureRules.PolicyOf(view, service).ProgressDeadline is { } own && own > StartGrace
                ? own
                : StartGrace;
        return allowedAt
            + start
            + (container.HealthCheck?.StartPeriod ?? TimeSpan.Zero)
            + (container.DrainPeriod ?? TimeSpan.Zero)
            + (container.StopGracePeriod ?? TimeSpan.Zero);
    }

    private static string DescribeDelay(TaskRecord task)
    {
        string detail = task.Status.Error.Length > 0 ? task.Status.Error : task.Status.Message;
        return $"a task is still {task.Status.State.ToString().ToLowerInvariant()}: {detail}";
    }

    private static IEnumerable<string> FindCrashes(ServiceFacts facts)
    {
        yield return facts.IdOf(ProblemKinds.CrashLoop);
        if (facts.Missing.Any(static slot => ServiceFacts.IsOutOfMemory(slot.LastEnded)))
        {
            yield return facts.IdOf(ProblemKinds.OutOfMemory);
        }
    }

    /// <summary>Returns the unavailable nodes without which a task of the service does not run.</summary>
    private static IEnumerable<NodeRecord> FindAwaitedNodes(Situation situation, ServiceFacts facts)
    {
        if (situation.UnavailableNodes.Count == 0 || facts.Missing.Count == 0)
        {
            return [];
        }

        HashSet<NodeId> nodes = [.. facts.Missing.Select(static slot => slot.Newest.NodeId)];
        SlotHealth[] pending = [.. facts.Missing.Where(static slot => slot.Fault?.Cause == FaultCause.Placement)];
        if (pending.Length == 0)
        {
            return situation.UnavailableNodes.Where(node => nodes.Contains(node.Id));
        }

        HashSet<int> slots = [.. pending.Select(static slot => slot.Newest.Slot)];
        IEnumerable<VolumeClaim> claims = situation.View.VolumeClaimsOfService(facts.Service.Spec.Name);
        nodes.UnionWith(claims.Where(claim => slots.Contains(claim.Key.Slot)).Select(static claim => claim.NodeId));
        nodes.UnionWith(
            pending
                .Where(static slot => slot.Before?.Template == slot.Newest.Template)
                .Select(static slot => slot.Before!.NodeId)
        );

        PlacementConstraints constraints = PlacementConstraints.Of(facts.Service.Spec.Placement);
        bool hasNoOther = !situation.View.Nodes.Any(node => node.IsAvailable() && constraints.Matches(node));
        return situation.UnavailableNodes.Where(node =>
            nodes.Contains(node.Id) || (hasNoOther && constraints.Matches(node))
        );
    }

    private sealed record Shortage(string Reason, TimeSpan Grace);
}
