using Cluster.Api.V1;

namespace Cluster.Setup.Maintenance;

/// <summary>Decides in which order nodes restart, and when. A returned text is the reason to wait.</summary>
internal static class RestartRules
{
    /// <summary>With fewer managers, the quorum needs all of them.</summary>
    private const int MinManagersForQuorum = 3;

    /// <summary>Workers first, and the leader last, so that the leader changes only once.</summary>
    public static IEnumerable<Node> InOrder(IEnumerable<Node> nodes) =>
        nodes
            .OrderBy(static node => node.Leader)
            .ThenBy(static node => node.Manager is not null)
            .ThenBy(static node => node.Spec.Name, StringComparer.Ordinal);

    /// <summary>Says why the quorum would not survive a restart of the node, although it could.</summary>
    public static string? FindQuorumRisk(ClusterState state, Node node)
    {
        if (node.Manager is null)
        {
            return null;
        }

        if (state.Raft is not { } raft)
        {
            return "the managers have no leader";
        }

        RaftMember[] voters = [.. raft.Members.Where(static member => member.Voter)];
        RaftMember[] others = Array.FindAll(voters, member => member.NodeId != node.Id);
        string[] absent = [.. others.Where(member => !IsUp(member, state)).Select(member => NameOf(member, state))];
        int needed = Math.Min((voters.Length / 2) + 1, others.Length);
        return others.Length - absent.Length >= needed
            ? null
            : $"restarting {node.Spec.Name} could lose the quorum: no response from {string.Join(" and ", absent)}";
    }

    /// <summary>Says that the quorum is lost for a moment, if that cannot be avoided.</summary>
    public static string? DescribeOutage(ClusterState state, IEnumerable<Node> restarting)
    {
        int managers = state.Nodes.Count(static node => node.Manager is not null);
        return managers < MinManagersForQuorum && restarting.Any(static node => node.Manager is not null)
            ? $"with fewer than {MinManagersForQuorum} managers, the cluster accepts no changes and replaces no tasks "
                + "while one restarts, and tasks with replicated volumes may stop"
            : null;
    }

    /// <summary>Names the changes that a restart would disturb.</summary>
    public static IEnumerable<string> FindChangesInProgress(ClusterState state)
    {
        foreach (ServiceState service in state.Services.Where(static service => service.IsUpdating))
        {
            yield return $"service {service.Name} is being updated: wait until that ends";
        }

        // An operation that has failed may need the restart.
        foreach (var stack in state.Stacks.Where(static stack => stack is { Lock: not null, OperationFailure: "" }))
        {
            yield return stack.DescribeLock();
        }

        if (!state.Info.NextRootCertificateDer.IsEmpty)
        {
            yield return "the CA is being rotated: wait until that ends";
        }

        if (state.Info.Spec.Restore is not null)
        {
            yield return "a backup is being restored: finish that first";
        }
    }

    /// <summary>A service may lack the tasks that it lacked before, and may have been scaled down or removed.</summary>
    public static string? FindWorseService(IReadOnlyList<ServiceState> before, IReadOnlyList<ServiceState> now)
    {
        Dictionary<string, int> ran = before.ToDictionary(static one => one.Id, static one => one.Running);
        ServiceState? worse = now.FirstOrDefault(one =>
            one.Running < Math.Min(ran.GetValueOrDefault(one.Id), one.Desired)
        );
        return worse is null
            ? null
            : $"service {worse.Name} has {worse.Running} running tasks, and had {ran[worse.Id]}: "
                + $"see 'cluster explain {worse.Name}'";
    }

    public static IEnumerable<string> DescribeDegraded(ClusterState state) =>
        state
            .Services.Where(static service => service.Running < service.Desired)
            .Select(static service => $"service {service.Name} runs only {service.Running} of {service.Desired} tasks");

    private static bool IsUp(RaftMember member, ClusterState state) =>
        member.Active && state.Nodes.Any(node => node.Id == member.NodeId && node.Status.State == NodeState.Ready);

    private static string NameOf(RaftMember member, ClusterState state) =>
        state.Nodes.FirstOrDefault(node => node.Id == member.NodeId)?.Spec.Name ?? member.Address;
}
