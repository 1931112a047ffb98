namespace Cluster.Raft;

/// <summary>
/// The position of the proposed entries, or the reason for rejection. Accepted does not mean committed: that depends on
/// which term is delivered at these indexes.
/// </summary>
public readonly record struct ProposalResult(ProposalRefusal Refusal, ulong FirstIndex, ulong LastIndex, ulong Term, MemberId Leader)
{
    public bool IsAccepted => Refusal == ProposalRefusal.None;

    internal static ProposalResult Accepted(ulong first, ulong last, ulong term, MemberId leader) =>
        new(ProposalRefusal.None, first, last, term, leader);

    internal static ProposalResult Refused(ProposalRefusal refusal, ulong term, MemberId leader) => new(refusal, 0, 0, term, leader);
}

/// <summary>The reason why a proposal was rejected. Nothing was appended in any of these cases.</summary>
public enum ProposalRefusal
{
    None = 0,

    /// <summary>This member is not the leader; ask <see cref="ProposalResult.Leader"/>.</summary>
    NotLeader = 1,

    /// <summary>Leadership is being transferred; retry shortly.</summary>
    TransferringLeadership = 2,

    /// <summary>Too many bytes are waiting for a quorum (<see cref="RaftOptions.MaxUncommittedBytes"/>).</summary>
    TooMuchUncommitted = 3,

    /// <summary>An entry exceeds <see cref="RaftOptions.MaxEntryBytes"/>, or the proposal was empty.</summary>
    InvalidSize = 4,

    /// <summary>A configuration is not committed yet, or the leader has not committed an entry of its own term.</summary>
    ConfigurationPending = 5,

    /// <summary>The change leaves no voter, or concerns an unknown member or a removed id.</summary>
    InvalidConfiguration = 6,
}
