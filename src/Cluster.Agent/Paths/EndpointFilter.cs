using Cluster.Agent.Networking;
using Cluster.Model.Members;

namespace Cluster.Agent.Paths;

/// <summary>What a node knows of its path to a task, from best to worst.</summary>
internal enum TaskReach
{
    Good,
    Unknown,

    /// <summary>The path works, but the node's proxy has found that the task hangs or gives gateway errors.</summary>
    Ejected,

    /// <summary>The task's node has had no news from the managers for long, so the task may not find the services that it calls.</summary>
    Outdated,
    Lossy,

    /// <summary>The path has failed, and works again.</summary>
    Recovering,
    SmallPacketsOnly,

    /// <summary>The task's node says that it is not ready.</summary>
    Failed,
    Unreachable,
}

/// <summary>
/// Decides which of the tasks that the managers offer get this node's connections: of each service, those that it
/// reaches best. So a service never loses its last ones. Pure.
/// </summary>
internal static class EndpointFilter
{
    public static bool IsCandidate(TaskEndpoint task) =>
        task.TakesConnections || task.IsOnlyRouted || task.Absence == EndpointAbsence.ServesIfReachable;

    /// <summary>Returns the table to apply, and the services whose tasks are all behind broken paths.</summary>
    public static (NetworkTable Table, ValueList<ServiceId> CutOff) Apply(
        NetworkTable table,
        Func<TaskEndpoint, TaskReach> reachOf
    )
    {
        HashSet<ServiceId> affected =
        [
            .. table.Tasks.Where(task => IsAffected(task, reachOf)).Select(static task => task.ServiceId),
        ];
        if (affected.Count == 0)
            return (table, []);

        Dictionary<TaskId, TaskEndpoint> decided = [];
        List<ServiceId> cutOff = [];
        IEnumerable<TaskEndpoint> offered = table
            .Tasks.Where(task => affected.Contains(task.ServiceId))
            .Select(task => Admit(task, reachOf))
            .Where(static task => task.TakesConnections || task.IsOnlyRouted);
        foreach (IGrouping<ServiceId, TaskEndpoint> service in offered.GroupBy(static task => task.ServiceId))
        {
            // A task that only routes forward to is no substitute for the others.
            bool hasConnections = service.Any(static task => task.TakesConnections);
            TaskReach worst = WorstToUse([
                .. service.Where(task => task.TakesConnections == hasConnections).Select(reachOf),
            ]);
            foreach (TaskEndpoint task in service)
                decided[task.Id] = reachOf(task) <= worst ? task : Avoid(task, reachOf(task));
            if (service.Min(reachOf) is TaskReach.Lossy or TaskReach.SmallPacketsOnly or TaskReach.Unreachable)
                cutOff.Add(service.Key);
        }

        HashSet<ServiceId> served = [.. decided.Values.Select(static task => task.ServiceId).Except(cutOff)];
        foreach (
            TaskEndpoint task in table.Tasks.Where(task =>
                served.Contains(task.ServiceId) && IsLostMember(task, reachOf)
            )
        )
            decided[task.Id] = task with { Role = MemberRole.Standby };

        ValueList<TaskEndpoint> tasks = [.. table.Tasks.Select(task => decided.GetValueOrDefault(task.Id, task))];
        return (table with { Tasks = tasks }, [.. cutOff.Order()]);
    }

    private static bool IsAffected(TaskEndpoint task, Func<TaskEndpoint, TaskReach> reachOf)
    {
        if (task.Absence == EndpointAbsence.ServesIfReachable)
            return true;
        return IsCandidate(task) && reachOf(task) > TaskReach.Unknown;
    }

    /// <summary>A member's replacement waits for its data, perhaps for ever, so its clients must not wait for the replacement.</summary>
    private static bool IsLostMember(TaskEndpoint task, Func<TaskEndpoint, TaskReach> reachOf) =>
        task is { Role: MemberRole.Peer, Absence: EndpointAbsence.ServesIfReachable }
        && reachOf(task) == TaskReach.Unreachable;

    /// <summary>A task of a node that is down needs evidence that it still works.</summary>
    private static TaskEndpoint Admit(TaskEndpoint task, Func<TaskEndpoint, TaskReach> reachOf)
    {
        if (task.Absence != EndpointAbsence.ServesIfReachable)
            return task;
        return task with { TakesConnections = reachOf(task) is <= TaskReach.Recovering and not TaskReach.Unknown };
    }

    /// <summary>The proxy keeps a task that it has ejected, because only it can find out when the task works again.</summary>
    private static TaskEndpoint Avoid(TaskEndpoint task, TaskReach reach) =>
        task with
        {
            TakesConnections = false,
            IsOnlyRouted = reach == TaskReach.Ejected,

            // Another task passes the primary check, so its clients need not wait until the managers miss this one's node.
            Role = task.Role == MemberRole.Primary && reach == TaskReach.Unreachable ? MemberRole.Standby : task.Role,
        };

    /// <summary>
    /// Tasks that may work badly are given up only while half of them remain. Overload causes loss too, and would
    /// follow the traffic to the last tasks.
    /// </summary>
    private static TaskReach WorstToUse(TaskReach[] tasks)
    {
        int good = tasks.Count(static reach => reach <= TaskReach.Unknown);
        int working = tasks.Count(static reach => reach <= TaskReach.Recovering);
        if (working == 0)
            return tasks.Min();
        return 2 * good >= working ? TaskReach.Unknown : TaskReach.Recovering;
    }
}
