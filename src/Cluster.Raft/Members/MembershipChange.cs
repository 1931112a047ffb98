namespace Cluster.Raft.Members;

/// <summary>One requested membership change. Several in one proposal take effect together.</summary>
public readonly record struct MembershipChange(MembershipChangeKind Kind, MemberId Member)
{
    public static MembershipChange AddLearner(MemberId member) => new(MembershipChangeKind.AddLearner, member);

    public static MembershipChange AddVoter(MemberId member) => new(MembershipChangeKind.AddVoter, member);

    public static MembershipChange Demote(MemberId member) => new(MembershipChangeKind.Demote, member);

    public static MembershipChange Remove(MemberId member) => new(MembershipChangeKind.Remove, member);
}

public enum MembershipChangeKind
{
    Unspecified = 0,

    /// <summary>Adds a member that receives the log but does not vote.</summary>
    AddLearner = 1,

    /// <summary>Adds a voter, or promotes a learner.</summary>
    AddVoter = 2,

    /// <summary>A voter becomes a learner.</summary>
    Demote = 3,

    /// <summary>Removes a member. Its id can never be used again.</summary>
    Remove = 4,
}
