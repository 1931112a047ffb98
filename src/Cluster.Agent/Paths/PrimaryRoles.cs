using Cluster.Agent.Networking;
using Cluster.Model.Members;

namespace Cluster.Agent.Paths;

/// <summary>
/// Corrects the roles in the managers' table by what the members' own nodes report. So a service's name follows a failover
/// even when the lost primary's node has taken the managers' quorum with it. Pure.
/// </summary>
internal static class PrimaryRoles
{
    /// <summary>Whether the task is a standby that the managers have neither stopped nor given up with its node.</summary>
    public static bool MayBecomePrimary(TaskEndpoint task) => task is { Role: MemberRole.Standby, IsOpening: true };

    public static NetworkTable Apply(
        NetworkTable table,
        Func<TaskEndpoint, bool> hasOtherRole,
        Func<TaskEndpoint, TaskReach> reachOf
    )
    {
        if (!table.Tasks.Any(HasChanged))
            return table;
        return table with { Tasks = [.. table.Tasks.Select(task => HasChanged(task) ? Switch(task, reachOf) : task)] };

        bool HasChanged(TaskEndpoint task) =>
            (task.Role == MemberRole.Primary || MayBecomePrimary(task)) && hasOtherRole(task);
    }

    private static TaskEndpoint Switch(TaskEndpoint task, Func<TaskEndpoint, TaskReach> reachOf)
    {
        if (task.Role == MemberRole.Standby)
        {
            bool isReady = reachOf(task) != TaskReach.Failed;
            return task with { Role = MemberRole.Primary, TakesConnections = isReady, IsOpening = !isReady };
        }

        return task with
        {
            Role = MemberRole.Standby,
            TakesConnections = false,
            IsOnlyRouted = false,
            CanaryShare = 0,
            IsOpening = task.IsOpening || task.TakesConnections,
            Absence = task.Absence == EndpointAbsence.ServesIfReachable ? EndpointAbsence.None : task.Absence,
        };
    }
}
