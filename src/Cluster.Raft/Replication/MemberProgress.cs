namespace Cluster.Raft.Replication;

/// <summary>A leader's view of one member's progress. Match never decreases within a term.</summary>
internal sealed class MemberProgress(RaftOptions options, ulong next)
{
    public ulong Match { get; private set; }

    public ulong Next { get; private set; } = next;

    public MemberState State { get; private set; }

    /// <summary>
    /// While probing, a message is in flight; the next waits for its response or for a heartbeat response.
    /// </summary>
    public bool ProbeSent { get; set; }

    public ulong PendingSnapshot { get; private set; }

    /// <summary>The member has responded since the last quorum check.</summary>
    public bool IsActive { get; set; }

    /// <summary>
    /// The member has responded to this leader, and its connection has not broken since. Otherwise
    /// <see cref="IsActive"/> is only a grace period.
    /// </summary>
    public bool HasAnswered { get; private set; }

    public void Answered() => (IsActive, HasAnswered) = (true, true);

    public void ConnectionBroke() => HasAnswered = false;

    public ulong AcknowledgedRound { get; set; }

    public InFlightWindow InFlight { get; } = new(options.MaxInFlightAppends, options.MaxInFlightBytes);

    public bool IsPaused => State switch
    {
        MemberState.Probe => ProbeSent,
        MemberState.Replicate => InFlight.IsFull,
        _ => true,
    };

    public void Sent(ulong lastIndex, long bytes)
    {
        if (State == MemberState.Probe)
        {
            ProbeSent = true;
            return;
        }

        if (bytes == 0) return;
        Next = lastIndex + 1;
        InFlight.Add(lastIndex, bytes);
    }

    /// <returns>Whether the match index advanced.</returns>
    public bool Acknowledge(ulong index)
    {
        InFlight.FreeThrough(index);
        Next = Math.Max(Next, index + 1);
        if (index <= Match) return false;
        Match = index;
        ProbeSent = false;
        return true;
    }

    /// <summary>
    /// Handles a rejected append by going back to where the logs may match. Stale rejections are ignored.
    /// </summary>
    /// <returns>Whether to send again.</returns>
    public bool Refuse(ulong refusedIndex, ulong possibleMatch)
    {
        if (refusedIndex <= Match) return false;
        if (State == MemberState.Replicate)
        {
            BecomeProbe();
            Next = Math.Max(Match + 1, Math.Min(refusedIndex, possibleMatch + 1));
            return true;
        }

        if (State == MemberState.Snapshot || Next - 1 != refusedIndex) return false;
        Next = Math.Max(Match + 1, Math.Min(refusedIndex, possibleMatch + 1));
        ProbeSent = false;
        return true;
    }

    public void BecomeProbe()
    {
        Next = State == MemberState.Snapshot ? Math.Max(Match, PendingSnapshot) + 1 : Match + 1;
        Enter(MemberState.Probe);
    }

    public void BecomeReplicate()
    {
        Next = Match + 1;
        Enter(MemberState.Replicate);
    }

    public void BecomeSnapshot(ulong index)
    {
        Enter(MemberState.Snapshot);
        PendingSnapshot = index;
    }

    /// <summary>Returns to probing from the known match index after a snapshot did not arrive.</summary>
    public void AbortSnapshot()
    {
        PendingSnapshot = 0;
        BecomeProbe();
    }

    private void Enter(MemberState state)
    {
        State = state;
        ProbeSent = false;
        PendingSnapshot = 0;
        InFlight.Clear();
    }
}

/// <summary>How a leader sends to a member.</summary>
public enum MemberState
{
    /// <summary>The leader is searching for the position where the logs match, one message at a time.</summary>
    Probe = 0,

    /// <summary>The logs are known to match, and appends are pipelined within a window.</summary>
    Replicate = 1,

    /// <summary>A snapshot is being sent, and nothing else is.</summary>
    Snapshot = 2,
}
