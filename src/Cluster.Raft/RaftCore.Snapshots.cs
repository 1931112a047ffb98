using Cluster.Raft.Messages;
using Cluster.Raft.Replication;

namespace Cluster.Raft;

/// <summary>
/// Takes snapshots of this member's state machine, and sends the leader's to members that are far behind.
/// </summary>
public sealed partial class RaftCore
{
    /// <summary>
    /// Returns the metadata for a snapshot of a state machine that has applied <paramref name="index"/>. Null if a
    /// newer snapshot, saved or arriving from the leader, leaves nothing to save.
    /// </summary>
    public SnapshotMetadata? DescribeSnapshot(ulong index)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(index, _delivered);
        if (_installing is not null || index < (_snapshot?.Index ?? 0) || _log.TermAt(index) is not { } term) return null;
        return new SnapshotMetadata(new LogPosition(index, term), _memberships.At(index));
    }

    /// <summary>
    /// Reports that the snapshot is stored and synced. Compacts the log before it, except for entries that slightly
    /// lagging members need.
    /// </summary>
    /// <param name="snapshot">The metadata from <see cref="DescribeSnapshot"/>.</param>
    /// <param name="keepTrailing">If false, nothing before the snapshot is kept, and a member that lacks any of it is
    /// sent the snapshot.</param>
    /// <param name="trailingEntries">Replaces <see cref="RaftOptions.TrailingEntries"/> unless it is 0.</param>
    public void SnapshotSaved(SnapshotMetadata snapshot, bool keepTrailing = true, int trailingEntries = 0)
    {
        var last = _snapshot?.Index ?? 0;
        if (snapshot.Index < last || (snapshot.Index == last && keepTrailing) || _installing is not null) return;
        Invariant.Check(snapshot.Index <= _delivered && _log.Holds(snapshot.Position));
        _snapshot = snapshot;
        _log.Compact(keepTrailing ? CompactionPoint(snapshot.Index, trailingEntries) : snapshot.Index);
        _memberships.Compact(snapshot.Index);
        _pendingMark = new SnapshotMark(snapshot.Position, _log.Begin.Index, ResetsLog: false);
    }

    /// <summary>
    /// A member that is receiving a snapshot needs the entries after it; without them it would need another snapshot
    /// each time one arrives.
    /// </summary>
    private ulong CompactionPoint(ulong snapshot, int trailingEntries)
    {
        var usual = _log.CompactionPoint(snapshot, trailingEntries > 0 ? trailingEntries : _options.TrailingEntries, _options.TrailingBytes);
        if (_role != RaftRole.Leader) return usual;
        var awaited = _progress.Values.Where(static member => member.State == MemberState.Snapshot)
            .Select(static member => member.PendingSnapshot).DefaultIfEmpty(usual).Min();
        return awaited >= usual ? usual : Math.Max(awaited, _log.CompactionPoint(snapshot, int.MaxValue, _options.AwaitedBytes));
    }

    /// <summary>Reports whether an <see cref="InstallSnapshot"/> message and its content arrived.</summary>
    public void ReportSnapshot(MemberId member, bool succeeded)
    {
        if (_role != RaftRole.Leader || !_progress.TryGetValue(member, out var progress) || progress.State != MemberState.Snapshot) return;
        if (succeeded) progress.BecomeProbe();
        else progress.AbortSnapshot();

        // Replication resumes with the member's next response.
        progress.ProbeSent = true;
    }

    private bool SendSnapshot(MemberId to, MemberProgress progress)
    {
        // Sending a snapshot to an unresponsive member would fail again and again.
        if (!progress.IsActive) return false;
        Invariant.Check(_snapshot is not null && _snapshot.Index >= _log.Begin.Index);
        progress.BecomeSnapshot(_snapshot.Index);
        Send(new InstallSnapshot(Self, to, _term, _snapshot));
        return false;
    }

    private void OnInstallSnapshot(InstallSnapshot message)
    {
        FollowLeader(message.From);
        var snapshot = message.Snapshot;
        if (snapshot.Index > _commit)
        {
            if (_log.Holds(snapshot.Position)) CommitTo(snapshot.Index);
            else Install(snapshot);
        }

        var index = Math.Max(snapshot.Index, _commit);
        SendAfterLog(index, new AppendResponse(Self, message.From, _term, Accepted: true, index, default));
    }

    private void Install(SnapshotMetadata snapshot)
    {
        _log.Reset(snapshot.Position);
        _memberships.Reset(snapshot.Index, snapshot.Membership);
        _snapshot = snapshot;
        _commit = snapshot.Index;
        _pendingMark = new SnapshotMark(snapshot.Position, snapshot.Index, ResetsLog: true);
        _handedIndex = snapshot.Index;
        _persistedIndex = 0;
        _truncationSequence = _installSequence = _nextSequence;
        _installing = snapshot;
    }

    private void FinishInstall()
    {
        Invariant.Check(_installing is not null);
        _restore = _installing;
        _delivered = _installing.Index;
        _persistedIndex = Math.Max(_persistedIndex, _installing.Index);
        _installing = null;
    }
}
