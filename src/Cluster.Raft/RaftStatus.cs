using Cluster.Raft.Members;
using Cluster.Raft.Replication;

namespace Cluster.Raft;

/// <summary>A point-in-time copy of a member's state, for inspection.</summary>
public sealed record RaftStatus(
    MemberId Self,
    RaftRole Role,
    ulong Term,
    MemberId Leader,
    ulong FirstIndex,
    ulong LastIndex,
    ulong SyncedIndex,
    ulong CommitIndex,
    ulong SnapshotIndex,
    long LogBytes,
    Membership Membership,
    IReadOnlyList<MemberStatus> Members);

/// <summary>A leader's view of a member. <paramref name="InFlight"/> counts unacknowledged append messages.</summary>
public sealed record MemberStatus(MemberId Id, ulong Match, ulong Next, MemberState State, bool IsActive, int InFlight);

public enum RaftRole
{
    Follower = 0,
    PreCandidate = 1,
    Candidate = 2,
    Leader = 3,
}
