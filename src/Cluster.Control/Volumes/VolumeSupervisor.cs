using Cluster.Model.Validation;

namespace Cluster.Control.Volumes;

/// <summary>
/// Takes the nodes' reports about volumes on the leader, and renews leases. Periodic snapshots and the progress of
/// transfers stay in memory: only facts on which a step depends are written. A new leader knows none of that, and
/// counts every lease from the start of its leadership. One owner calls it on the event loop.
/// </summary>
/// <param name="ledSince">Null counts from the first report about each volume, which is later.</param>
public sealed class VolumeSupervisor(ClusterTime? ledSince = null)
{
    /// <summary>The stored copy of a holder is at most this far behind its real one.</summary>
    private static readonly TimeSpan StoredEvery = TimeSpan.FromMinutes(10);

    private const int MaxError = 500;

    private readonly Dictionary<VolumeId, Heard> _volumes = [];

    /// <summary>
    /// Must run as a command whose answer is sent only after it is committed, or the leadership is confirmed.
    /// </summary>
    public Result<IReadOnlyList<VolumeAdvice>> Take(
        WorkingTransaction transaction, NodeId node, IEnumerable<VolumeStatus> statuses)
    {
        List<VolumeAdvice> advice = [];
        foreach (VolumeStatus status in statuses)
        {
            if (transaction.GetVolume(status.Id) is not { } before || VolumeDuties.Of(before, node) is not { } duty)
                continue;
            if (!_volumes.TryGetValue(status.Id, out Heard? heard))
                _volumes[status.Id] = heard = new(new(ledSince ?? transaction.Now, PrimaryLease.LongestOf(transaction, before)), transaction.Now);
            bool isCurrent = status.Epoch == duty.Epoch && status.Duty == duty.Duty;
            if (isCurrent) heard.Statuses[node] = status;
            if (isCurrent) heard.Replicas.Hear(transaction, before, node, status);
            VolumeRecord volume = before;
            bool isUp = transaction.GetNode(volume.NodeId) is { Status.State: not NodeState.Down };
            bool isMissing = heard.Statuses.GetValueOrDefault(volume.NodeId) is { IsMissing: true };
            bool renews = node == volume.NodeId && !status.IsMissing && (volume.LostAt.IsNone || (isUp && isCurrent));
            LeaseTerms terms = PrimaryLease.TermsFor(transaction, status);
            if (renews)
            {
                volume = heard.Lease.Renew(transaction, volume, WitnessRules.LongestTerms(terms, status.Promises)) with { LostAt = default };
                volume = WitnessRules.Renew(transaction, volume, status.Promises);
                volume = NoteRenewal(transaction, volume, status);
            }
            else if (FailoverRules.IsPrimaryLost(volume, !isUp || isMissing, heard.Lease.ExpiresAt, transaction.Now))
            {
                volume = NoteLoss(transaction, volume, heard.Lease);
            }

            // A primary that lacks its data gets no renewal, and has then nobody to ask for promises.
            if (node == volume.NodeId && status is { IsMissing: true, Promises: null or { Witnesses.IsEmpty: true } })
                volume = volume with { HasWitnesses = false };
            if (isCurrent)
                volume = node == volume.NodeId ? OfHome(volume, status) : OfHolder(transaction, volume, node, status);
            if (isCurrent && IsBehindReplica(volume, status, heard)) volume = volume.Enter(volume.Phase, transaction.Now);
            volume = ReplicaEvents.Follow(transaction, volume, heard.Replicas);
            VolumeLoop.Save(transaction, volume, new TransactionWriter(transaction));
            advice.Add(Advise(transaction, volume, heard) with
            {
                RenewsLease = renews,
                LeaseTerms = terms,
                Peers = WitnessRules.PeersOf(transaction, volume, node, renews),
                AreReplicasDown = volume.Holders.All(
                    holder => holder.IsLeaving || transaction.GetNode(holder.NodeId) is not { Status.State: not NodeState.Down }),
            });
        }

        return advice;
    }

    /// <summary>Returns the last report of a node, or null. It may be from an earlier epoch.</summary>
    public VolumeStatus? StatusOf(VolumeId volume, NodeId node) =>
        _volumes.GetValueOrDefault(volume)?.Statuses.GetValueOrDefault(node);

    /// <summary>Returns the record with the copies that the holders have last reported.</summary>
    public VolumeRecord WithCopies(VolumeRecord volume) => volume with
    {
        Holders = volume.Holders
            .Select(holder => StatusOf(volume.Id, holder.NodeId) is { } status
            ? holder with { Copy = status.Copy } : holder)
            .ToValueList(),
    };

    /// <summary>Says which replicas of the volume are current.</summary>
    public VolumeHealth HealthOf(StoreView view, VolumeRecord volume, ClusterTime now) =>
        (_volumes.GetValueOrDefault(volume.Id)?.Replicas ?? new ReplicaMonitor(now)).Judge(view, volume, now);

    internal void Forget(VolumeId volume) => _volumes.Remove(volume);

    /// <summary>
    /// Stores what a failover must know even if this leader is gone by then. A primary that has restarted reports no
    /// final snapshot, so that is cleared before its tasks can start.
    /// </summary>
    private VolumeRecord NoteRenewal(WorkingTransaction transaction, VolumeRecord volume, VolumeStatus status)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third }) return volume;
        ClusterTime now = ByPrimaryClock(transaction, volume, transaction.Now);
        bool isDue = now > volume.ActiveAt + StoredEvery;
        bool isNews = volume.Holders
            .Select(holder => StatusOf(volume.Id, holder.NodeId)?.Copy ?? holder.Copy).OfType<VolumeCopy>()
            .Where(replica => FailoverRules.IsTooOld(volume, replica, now))
            .Any(replica => isDue || !FailoverRules.IsTooOld(volume, replica, volume.ActiveAt));
        return volume with { FinalSnapshot = status.FinalSnapshot, ActiveAt = isNews ? now : volume.ActiveAt };
    }

    /// <summary>A leader that never heard the primary cannot tell a long outage from a long time of writing.</summary>
    private static VolumeRecord NoteLoss(StoreView view, VolumeRecord volume, PrimaryLease lease)
    {
        bool knowsLastContact = lease.WasRenewed && view.Cluster is { FeatureLevel: >= FeatureLevels.Third };
        ClusterTime activeAt = knowsLastContact ? ByPrimaryClock(view, volume, lease.RenewedAt) : volume.ActiveAt;
        return volume with { LostAt = lease.RenewedAt, ActiveAt = activeAt };
    }

    /// <summary>The primary has written for as long as it got promises, and nothing was replicated meanwhile.</summary>
    private static VolumeRecord NotePromise(WorkingTransaction transaction, VolumeRecord volume, ClusterTime promisedAt)
    {
        if (promisedAt.IsNone || volume.LostAt.IsNone) return volume;
        TimeSpan age = ByPrimaryClock(transaction, volume, transaction.Now) - promisedAt;
        ClusterTime lastContact = age > TimeSpan.Zero ? transaction.Now + -age : transaction.Now;
        return volume with { LostAt = ClusterTime.Later(volume.LostAt, lastContact), ActiveAt = ClusterTime.Later(volume.ActiveAt, promisedAt) };
    }

    private static ClusterTime ByPrimaryClock(StoreView view, VolumeRecord volume, ClusterTime time) =>
        time + (view.GetNode(volume.NodeId)?.Status.ClockSkew ?? TimeSpan.Zero);

    /// <summary>
    /// A primary whose disk was rolled back would give new snapshots the names that replicas have for other data.
    /// A new epoch gives them other names.
    /// </summary>
    private static bool IsBehindReplica(VolumeRecord volume, VolumeStatus status, Heard heard) =>
        status is { Duty: VolumeDuty.Write, IsMissing: false }
        && heard.Statuses.Values.Any(other => other.Newest.Epoch == volume.Epoch && other.Newest.IsAfter(status.Newest));

    private static VolumeRecord OfHome(VolumeRecord volume, VolumeStatus status) => volume with
    {
        IsDone = status.Duty is VolumeDuty.Write or VolumeDuty.Hold ? volume.IsDone
            && volume.Move is not null : status.IsDone,
        Error = ErrorOf(volume.Error, status),
        IsGuarded = volume.IsGuarded || (volume.IsLeased && status.HasLease),
        NeedsRestart = status.Duty == VolumeDuty.Write ? status.NeedsRestart : volume.NeedsRestart && volume.HasCopies,
    };

    private static VolumeRecord OfHolder(WorkingTransaction transaction, VolumeRecord volume, NodeId node,
        VolumeStatus status)
    {
        VolumeHolder holder = volume.FindHolder(node)!;
        holder = holder with { Error = ErrorOf(holder.Error, status) };
        bool isAnswer = status is { Duty: VolumeDuty.Answer, IsDone: true } || status.Error.Length > 0;
        if (WitnessRules.AreAsked(volume) && isAnswer && WitnessRules.HavePromisesEnded(transaction, volume, status.Promises))
        {
            if (holder.Answered != volume.Epoch) volume = NotePromise(transaction, volume, status.Promises?.PromisedAt ?? default);
            holder = holder with { Copy = status.Copy, Answered = volume.Epoch };
        }

        switch (status)
        {
            case { Duty: VolumeDuty.Drop, IsDone: true }:
                return volume.Without(node);
            case { Duty: VolumeDuty.Retire, IsDone: true } when !StaleVolumes.IsStillReported(transaction, volume, node):
                if (volume.Loss is { } loss && loss.NodeId == node && loss.Snapshot == holder.RetireAs)
                {
                    loss = status.IsMissing ? loss with { Snapshot = "" } : loss with { IsKept = true };
                    volume = volume
                        with { Loss = loss, Event = new(VolumeEvent.Kept, VolumeTexts.Of(loss), transaction.Now) };
                }

                return volume.With(holder with { RetireAs = "" });
            case { Duty: VolumeDuty.Follow, Copy: { } copy }
                when holder.Copy is not { } stored || copy.Stamp.Epoch > stored.Stamp.Epoch
                    || copy.TakenAt > stored.TakenAt + StoredEvery:
                holder = holder with { Copy = copy };
                break;
        }

        bool isDone = status.IsDone && volume.Move?.Target == node
            && volume.Phase is VolumePhase.Copying or VolumePhase.Arriving;
        return volume.With(holder) with { IsDone = volume.IsDone || isDone };
    }

    private static VolumeAdvice Advise(StoreView view, VolumeRecord volume, Heard heard)
    {
        VolumeAdvice advice = new(volume.Id, volume.Epoch);
        if (Current(volume.NodeId) is not { } home) return advice;
        VolumeHolder[] holders = [.. volume.Holders.Where(static holder => !holder.IsLeaving)];
        bool isUrgent = volume is { Phase: VolumePhase.Copying, IsDone: false } && HasNewest(volume.Move!.Target);
        bool isAllHeard = holders.All(holder => heard.Statuses.ContainsKey(holder.NodeId)
            || view.GetNode(holder.NodeId) is not { Status.State: not NodeState.Down });
        IEnumerable<CopyStamp> needed = holders.Select(holder => heard.Statuses.GetValueOrDefault(holder.NodeId))
            .Append(home)
            .OfType<VolumeStatus>().SelectMany(static status => (CopyStamp[])[status.Newest, status.Fetching]);
        return advice with
        {
            Newest = volume.IsClosed ? default : home.Newest,
            WantsSnapshot = isUrgent || (volume.HasCopies && holders.Any(holder => HasNewest(holder.NodeId) || IsFailing(holder.NodeId))),
            IsUrgent = isUrgent,
            Needed = isAllHeard
                ? needed.Where(static stamp => !stamp.IsNone).Distinct().ToValueList() : default(ValueList<CopyStamp>?),
        };

        VolumeStatus? Current(NodeId node) =>
            heard.Statuses.GetValueOrDefault(node) is { } status && status.Epoch == volume.Epoch ? status : null;

        // The newest snapshot may be damaged on the primary, which only the next one repairs. A primary that shuts
        // down takes no other, and would conclude from the request that a replica has its final snapshot.
        bool IsFailing(NodeId node) => home.FinalSnapshot.IsNone && Current(node) is { Duty: VolumeDuty.Follow, Error.Length: > 0 };

        // A replica that is ahead of a primary whose disk was rolled back does not have its final snapshot.
        bool HasNewest(NodeId node) => Current(node) is { Duty: VolumeDuty.Follow } status
            && (home.FinalSnapshot.IsNone ? !home.Newest.IsAfter(status.Newest) : status.Newest == home.Newest);
    }

    /// <summary>
    /// The first text stays while the error lasts, since a text that varies would be written every second.
    /// </summary>
    private static string ErrorOf(string stored, VolumeStatus status) => status.Error.Length == 0 ? ""
        : stored.Length > 0 ? stored
        : TextRules.Printable(status.Error[..Math.Min(MaxError, status.Error.Length)]);

    private sealed class Heard(PrimaryLease lease, ClusterTime now)
    {
        public PrimaryLease Lease => lease;

        public Dictionary<NodeId, VolumeStatus> Statuses { get; } = [];

        public ReplicaMonitor Replicas { get; } = new(now);
    }
}
