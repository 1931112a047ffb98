using Cluster.Control.Orchestrator;
using Cluster.Model.Parsing;
using Cluster.Model.Problems;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Problems;

/// <summary>Finds services whose tasks are killed for memory, are evicted, or keep exiting. <see cref="JobRules"/> covers jobs.</summary>
internal static class CrashRules
{
    /// <summary>A task has recovered after twice the time between its predecessors' exits, but no sooner than this.</summary>
    private static readonly TimeSpan ShortestRecovery = TimeSpan.FromMinutes(1);

    /// <summary>Leaves the updater time to report the failed update, which is the better description.</summary>
    private static readonly TimeSpan UpdateGrace = TimeSpan.FromSeconds(10);

    public static Symptom? FindOutOfMemory(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        if (service.Job is not null)
        {
            return null;
        }

        if (facts.LastOutOfMemory is not { } killed || !IsRecent(situation, killed))
        {
            return KeepEvent(situation, service, ProblemKinds.OutOfMemory);
        }

        string name = service.Spec.Name;
        long limit = service.Spec.Resources.Limits.MemoryBytes;
        bool isAtLimit = limit > 0 && killed.Status.Cause == TaskCause.OutOfMemory;
        string reason = isAtLimit
            ? $"the kernel killed it at its limit of {ByteSize.Format(limit)}"
            : "the kernel killed it because its node had no memory left; --reserve-memory finds a node with enough";
        string command = isAtLimit
            ? $"cluster service update --limit-memory {ByteSize.Format(2 * limit)} {name}"
            : $"cluster service stats --since 1h {name}";
        return Symptom
            .Of(ProblemKinds.OutOfMemory, service)
            .Says($"a task of service {name} ran out of memory", reason, command) with
        {
            Grace = service.Update is { IsGoingOn: true } ? UpdateGrace : TimeSpan.Zero,
            Causes = [.. DeployRules.AsCause(facts)],
        };
    }

    public static Symptom? FindEviction(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        if (service.Job is not null)
        {
            return null;
        }

        if (facts.LastEvicted is not { } evicted || !IsRecent(situation, evicted))
        {
            return KeepEvent(situation, service, ProblemKinds.TaskEvicted);
        }

        string name = service.Spec.Name;
        return Symptom
            .Of(ProblemKinds.TaskEvicted, service)
            .Says($"a task of service {name} was evicted", evicted.Status.Error, $"cluster explain {name}") with
        {
            Grace = service.Update is { IsGoingOn: true } ? UpdateGrace : TimeSpan.Zero,
            Causes = [.. DeployRules.AsCause(facts)],
        };
    }

    public static Symptom? FindCrashLoop(Situation situation, ServiceFacts facts)
    {
        ServiceRecord service = facts.Service;
        SlotHealth[] looping = [.. facts.Restarted.Where(slot => IsLooping(slot, situation.Now))];
        if (service.Job is not null || looping.Length == 0)
        {
            return null;
        }

        // Programs often exit when their database is gone.
        IEnumerable<NodeId> lostNodes = situation
            .FindStoppedNeighbours(service)
            .SelectMany(static other => other.LostNodes);
        IEnumerable<string> nodes = situation.Suspect(lostNodes, situation.Known(ProblemKinds.CrashLoop, service.Id));
        IEnumerable<string> memory = looping.Any(static slot => ServiceFacts.IsOutOfMemory(slot.LastEnded))
            ? [facts.IdOf(ProblemKinds.OutOfMemory)]
            : [];
        IEnumerable<string> eviction = looping.Any(static slot => slot.LastEnded?.Status.Cause == TaskCause.Evicted)
            ? [facts.IdOf(ProblemKinds.TaskEvicted)]
            : [];
        string name = service.Spec.Name;
        return Symptom
            .Of(ProblemKinds.CrashLoop, service)
            .Critical(looping.Length >= facts.Health.Wanted)
            .Says(
                $"service {name} is in a crash loop",
                $"its tasks keep exiting: {DescribeEnd(looping[0].LastEnded)}",
                $"cluster service logs --tail 50 {name}"
            ) with
        {
            Grace = situation.HasMaintenance ? situation.Limits.MaintenanceTimeout : TimeSpan.Zero,
            Causes = [.. DeployRules.AsCause(facts), .. memory, .. eviction, .. nodes],
        };
    }

    public static string DescribeEnd(TaskRecord? ended) =>
        ended switch
        {
            null => "the task history no longer says why",
            { Status.State: TaskState.Complete } => "exit code 0",
            { Status.Error.Length: > 0 } => ended.Status.Error,
            _ => ended.Status.Message,
        };

    private static bool IsRecent(Situation situation, TaskRecord ended) =>
        situation.Now - ended.Status.Since < situation.Limits.EventDuration;

    /// <summary>The task may have dropped out of the history. An update supersedes the event.</summary>
    private static Symptom? KeepEvent(Situation situation, ServiceRecord service, string kind)
    {
        ProblemRecord? known = situation.Known(kind, service.Id);
        bool isOpen =
            situation.Now - known?.Since < situation.Limits.EventDuration && service.Revision.At <= known?.Since;
        return isOpen ? Symptom.Keep(known) : null;
    }

    private static bool IsLooping(SlotHealth slot, ClusterTime now)
    {
        TaskRecord task = slot.Newest;

        // A rejected task has never started, and is a missing replica.
        bool isCrash = slot.LastEnded?.Status.State != TaskState.Rejected;
        if (!isCrash || slot.Running != task)
        {
            return isCrash;
        }

        long recovery = Math.Clamp(2 * slot.Cycle.Ticks, ShortestRecovery.Ticks, RestartPolicyRules.LongRun.Ticks);
        return (now - task.Status.Since).Ticks < recovery;
    }
}
