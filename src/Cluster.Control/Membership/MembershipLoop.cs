using Cluster.Control.Turns;
using Cluster.Raft;

namespace Cluster.Control.Members;

/// <summary>While a manager leads: makes the Raft group what the nodes' rows say, one step at a time (<see cref="QuorumPlan"/>).</summary>
public static class QuorumTurn
{
    /// <summary>A member that lacks no more than this many entries catches up within the next round trip.</summary>
    private const ulong CaughtUpWithin = 256;

    /// <summary>In a turn of the core.</summary>
    /// <returns>
    /// The step that was taken, or tried: one that comes to nothing is taken again with the next turn. To release a row is the caller's part.
    /// </returns>
    public static QuorumStep? Run(RaftCore core, Leadership leadership, StoreView committed)
    {
        // The rows must not be older than the group: those of an earlier leadership may lack a manager that another leader took in.
        if (!leadership.IsHere || leadership.Term != core.Term || core.Role != RaftRole.Leader) return null;

        // One change at a time: the next when everybody is to know of the last one.
        if (core.Membership.IsJoint || !ReferenceEquals(core.Membership, core.CommittedMembership)) return null;
        QuorumStep? step = QuorumPlan.Next(
            committed, core.Self.Value, MembersOf(core.DescribeStatus()), id => core.Membership.IsRemoved(new MemberId(id)));
        if (step is QuorumStep.Change change) core.ProposeConfiguration([change.Wish]);
        else if (step is QuorumStep.TransferLeadership transfer) core.TransferLeadership(transfer.To);
        return step;
    }

    public static IReadOnlyList<QuorumMember> MembersOf(RaftStatus status) =>
    [
        .. status.Membership.Members.Select(id =>
        {
            MemberStatus? seen = status.Members.FirstOrDefault(member => member.Id == id);
            bool isSelf = id == status.Self;
            return new QuorumMember(
                id.Value, status.Membership.IsVoter(id), isSelf || IsCaughtUp(seen, status), isSelf || seen is { IsActive: true });
        }),
    ];

    /// <summary>One that waits for a snapshot is not, however short the log behind that is.</summary>
    private static bool IsCaughtUp(MemberStatus? seen, RaftStatus status) =>
        seen is { Match: > 0 } && seen.Match + 1 >= status.FirstIndex && seen.Match + CaughtUpWithin >= status.LastIndex;
}
