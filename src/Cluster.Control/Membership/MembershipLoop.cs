using Cluster.Control.EventLoop;
using Cluster.Raft;

namespace Cluster.Control.Membership;

/// <summary>
/// Reconciles the Raft membership with the node records while this manager leads, one step at a time
/// (<see cref="MembershipPlan"/>).
/// </summary>
public static class MembershipLoop
{
    /// <summary>A member that lacks no more than this many entries catches up within the next round trip.</summary>
    private const ulong CaughtUpWithin = 256;

    /// <summary>Runs in an iteration of the Raft core's loop.</summary>
    /// <returns> The step that was taken or attempted; a step without effect is retried in the next iteration. The
    /// caller performs a step that releases a record. </returns>
    public static MembershipStep? Run(RaftCore core, Leadership leadership, StoreView committed)
    {
        // The records must not be older than the membership: a state from an earlier leadership may lack a manager that
        // another leader added.
        if (!leadership.IsHere || leadership.Term != core.Term || core.Role != RaftRole.Leader) return null;

        // Make one change at a time: the next only after the last one is committed.
        if (core.Membership.IsJoint || !ReferenceEquals(core.Membership, core.CommittedMembership)) return null;
        MembershipStep? step = MembershipPlan.Next(
            committed, core.Self.Value, MembersOf(core.DescribeStatus()), id => core.Membership.IsRemoved(new MemberId(id)));
        if (step is MembershipStep.Change change) core.ProposeConfiguration([change.Wish]);
        else if (step is MembershipStep.TransferLeadership transfer) core.TransferLeadership(transfer.To);
        return step;
    }

    public static IReadOnlyList<MembershipEntry> MembersOf(RaftStatus status) =>
    [
        .. status.Membership.Members.Select(id =>
        {
            MemberStatus? seen = status.Members.FirstOrDefault(member => member.Id == id);
            bool isSelf = id == status.Self;
            return new MembershipEntry(
                id.Value, status.Membership.IsVoter(id), isSelf || IsCaughtUp(seen, status), isSelf || seen is { IsActive: true });
        }),
    ];

    /// <summary>
    /// A member that waits for a snapshot is not caught up, however short the log after the snapshot is.
    /// </summary>
    private static bool IsCaughtUp(MemberStatus? seen, RaftStatus status) =>
        seen is { Match: > 0 } && seen.Match + 1 >= status.FirstIndex && seen.Match + CaughtUpWithin >= status.LastIndex;
}
