using Cluster.Raft;
using Cluster.Raft.Members;

namespace Cluster.Control.Membership;

/// <summary>
/// Compares the managers' records with the members of the Raft group, and returns one step that brings them closer, or
/// none. It is level-triggered and stateless: the leader calls it again after each step.
/// </summary>
public static class MembershipPlan
{
    /// <param name="view">The committed state.</param>
    /// <param name="self">The leader's member id.</param>
    /// <param name="members">All members of the newest configuration, which is committed.</param>
    /// <param name="isRemoved">Whether a member was removed from the group, and so is rejected forever.</param>
    public static MembershipStep? Next(StoreView view, ulong self, IReadOnlyList<MembershipEntry> members, Func<ulong, bool> isRemoved)
    {
        List<NodeRecord> managers = [.. view.Managers];
        HashSet<ulong> wanted = [.. managers.Where(IsWanted).Select(node => node.Manager!.RaftMemberId)];
        HashSet<ulong> present = [.. members.Select(member => member.Id)];

        // Add members before removing any, so that replacing a manager leaves no gap.
        foreach (NodeRecord node in managers)
        {
            ulong member = node.Manager!.RaftMemberId;

            // A node that is promoted again before its record was released gets a new member id once the record has
            // none.
            if (isRemoved(member)) return new MembershipStep.Release(node.Id, member);
            if (IsWanted(node) && !present.Contains(member)) return new MembershipStep.Change(MembershipChange.AddLearner(new(member)));
        }

        foreach (MembershipEntry member in members)
        {
            if (wanted.Contains(member.Id) && !member.IsVoter && member is { IsCaughtUp: true, IsActive: true })
                return new MembershipStep.Change(MembershipChange.AddVoter(new(member.Id)));
        }

        foreach (MembershipEntry member in members)
        {
            if (wanted.Contains(member.Id) || !MayRemove(member.Id, members)) continue;
            if (member.Id != self) return new MembershipStep.Change(MembershipChange.Remove(new(member.Id)));
            foreach (MembershipEntry successor in members)
            {
                if (successor.Id != self && successor is { IsVoter: true, IsActive: true, IsCaughtUp: true } && wanted.Contains(successor.Id))
                    return new MembershipStep.TransferLeadership(new(successor.Id));
            }
        }

        foreach (NodeRecord node in managers)
        {
            if (!IsWanted(node) && !present.Contains(node.Manager!.RaftMemberId))
                return new MembershipStep.Release(node.Id, node.Manager.RaftMemberId);
        }

        return FindBetterBuilder(view, self, members) is { } builder ? new MembershipStep.TransferLeadership(new(builder)) : null;
    }

    /// <summary>Whether the group is what the records ask for, so that only a change of one of them can call for a step.</summary>
    public static bool IsSettled(StoreView view, Raft.Members.Membership group) =>
        !group.IsJoint && view.Managers.Count() == group.Members.Length
        && view.Managers.All(node => IsWanted(node) && group.IsVoter(new(node.Manager!.RaftMemberId))) && !MayBuildOnDrainedNode(view);

    /// <summary>Whether the group would still have a quorum without the member.</summary>
    public static bool MayRemove(ulong member, IReadOnlyList<MembershipEntry> members)
    {
        int rest = members.Count(m => m.IsVoter && m.Id != member);
        int active = members.Count(m => m is { IsVoter: true, IsActive: true } && m.Id != member);
        return rest > 0 && active >= rest / 2 + 1;
    }

    /// <summary>The leader builds the commits of stacks that follow Git, so a drained one hands over to a manager that is not.</summary>
    private static ulong? FindBetterBuilder(StoreView view, ulong self, IReadOnlyList<MembershipEntry> members)
    {
        if (!MayBuildOnDrainedNode(view) || !view.Managers.Any(node => node.Manager!.RaftMemberId == self && IsDrained(node))) return null;
        return view.Managers.Where(static node => IsWanted(node) && !IsDrained(node) && node.Status.State == NodeState.Ready)
            .Select(static node => (ulong?)node.Manager!.RaftMemberId)
            .FirstOrDefault(id => members.Any(member => member.Id == id && member is { IsVoter: true, IsActive: true, IsCaughtUp: true }));
    }

    private static bool MayBuildOnDrainedNode(StoreView view) =>
        view.Managers.Any(IsDrained) && !view.Managers.All(IsDrained) && view.Stacks.Any(static stack => stack.Git is not null);

    private static bool IsDrained(NodeRecord node) => node.Spec.Availability == NodeAvailability.Drain;

    private static bool IsWanted(NodeRecord node) => node.Spec.Role == NodeRole.Manager;
}

/// <summary>A member of the managers' Raft group, as its leader sees it.</summary>
/// <param name="IsVoter">Whether it counts towards the quorum; a learner only receives the log.</param>
/// <param name="IsCaughtUp">Whether it has nearly all of the leader's log, so that it will not stall the quorum as a
/// voter.</param>
/// <param name="IsActive">Whether the leader has heard from it recently.</param>
public readonly record struct MembershipEntry(ulong Id, bool IsVoter, bool IsCaughtUp, bool IsActive);

/// <summary>The next step in reconciling the Raft membership with the node records.</summary>
public abstract record MembershipStep
{
    /// <summary>Adds a new manager as a learner, promotes a caught-up learner to voter, or removes a member.</summary>
    public sealed record Change(MembershipChange Wish) : MembershipStep;

    /// <summary>Transfers leadership, because the leader itself is to be removed, or is drained.</summary>
    public sealed record TransferLeadership(MemberId To) : MembershipStep;

    /// <summary>Records that a node's member has left the group, so that the node can become a worker.</summary>
    public sealed record Release(NodeId Node, ulong Member) : MembershipStep;

    /// <summary>Describes the step for the log.</summary>
    public sealed override string ToString() => this switch
    {
        Change { Wish: { Kind: MembershipChangeKind.AddLearner, Member: var member } } => $"manager {member} joins as a non-voter",
        Change { Wish: { Kind: MembershipChangeKind.AddVoter, Member: var member } } => $"manager {member} becomes a voter",
        Change { Wish: { Kind: MembershipChangeKind.Demote, Member: var member } } => $"manager {member} becomes a non-voter",
        Change { Wish.Member: var member } => $"manager {member} is removed",
        TransferLeadership { To: var member } => $"manager {member} becomes the leader",
        Release { Node: var node, Member: var member } => $"node {node} is no longer manager {new MemberId(member)}",
        _ => "",
    };
}

public static class ManagerAddresses
{
    /// <summary>Returns the host:port of every manager, in id order.</summary>
    public static IEnumerable<string> Of(StoreView view) => view.Managers.Select(node => node.Manager!.Address);
}
