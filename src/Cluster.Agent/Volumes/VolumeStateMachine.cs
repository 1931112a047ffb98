using Cluster.Agent.Volumes.Promises;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The state machine of one volume on this node: chooses the next operation from the duty and from what the node has.
/// Nothing of it is stored, so a restarted agent looks again and repeats what it cannot see. It deletes only snapshots
/// that copies and moves have made or carried away, and the volume itself only when a user has removed it.
/// </summary>
internal sealed class VolumeStateMachine(VolumeAssignment assignment)
{
    /// <summary>The managers hear of an error after this many failures in a row, and then give a move up.</summary>
    private const int Attempts = 3;

    /// <summary>
    /// A move stops the tasks after a round that was this short, or hardly shorter than the one before.
    /// </summary>
    private static readonly TimeSpan ShortRound = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1), LongestRetry = TimeSpan.FromSeconds(15);

    private VolumeListing? _listing;

    /// <summary>The assigned identity when the running operation began, and when the one that gave the listing did.</summary>
    private VolumeIdentity _begunFor, _listedFor;
    private VolumeCopy[] _copies = [];
    private VolumeAdvice? _advice;
    private ValueList<string> _pulled = [];
    private bool _isListed, _isPrepared, _hasTriedToPrepare, _needsRestart, _isDone;

    /// <summary>Whether the snapshots of users were dealt with for this duty, and whether that has made the last round old.</summary>
    private bool _hasCarried, _isRoundOld;
    private int _failures;
    private string _error = "";
    private ClusterTime _beganAt, _takenAt;
    private TimeSpan? _lastRound;

    public VolumeAssignment Assignment { get; private set; } = assignment;

    /// <summary>The operation that runs, or null.</summary>
    public VolumeOperation? Operation { get; private set; }

    /// <summary>Null unless the volume is replicated together with others.</summary>
    public ReplicationRounds? Rounds { get; set; }

    /// <summary>The snapshot or fetch that is due, and that <see cref="Rounds"/> begins.</summary>
    public VolumeOperation? HeldBack { get; private set; }

    public bool WasListed => _listing is not null;

    public bool KeepsFailing => _failures >= Attempts;

    /// <summary>The snapshots with which a service could go on, oldest first.</summary>
    public IEnumerable<VolumeCopy> Usable => _copies.Where(copy => !copy.Stamp.IsDraft
        && _listing!.Snapshots.Any(one => one is { IsConsistent: true, IsDamaged: false }
            && one.Name == NameOf(copy.Stamp) && !IsOfOtherVolume(one)));

    public (long Done, long Total) Progress { get; set; }

    /// <summary>No operation begins before this time.</summary>
    public ClusterTime NotBefore { get; private set; }

    /// <summary>
    /// The report or round of promises that has last renewed the lease, and when it was sent. Null before the first renewal.
    /// </summary>
    public (long Report, ClusterTime SentAt)? Lease { get; private set; }

    /// <summary>The times of <see cref="Lease"/>.</summary>
    public LeaseTerms LeaseTerms { get; private set; }

    public VolumePromises Promises => field ??= new(this);

    /// <summary>Whether the machine shuts down, and no task can write to the volume any more.</summary>
    public bool WantsFinalSnapshot
    {
        get;
        set
        {
            // Earlier failures must neither delay the final snapshot nor count against it.
            if (value && !field)
            {
                _failures = 0;
                NotBefore = default;
            }

            field = value;
        }
    }

    /// <summary>The snapshot that was taken since then, or none.</summary>
    public CopyStamp FinalSnapshot { get; private set; }

    /// <summary>Since when this agent has waited for the first renewal. None while the volume needs no lease.</summary>
    public ClusterTime LeasedSince { get; set; }

    /// <summary>When the agent stops the tasks, unless the lease is renewed.</summary>
    public ClusterTime? StopAt => Assignment.IsLeased ? (Lease?.SentAt ?? LeasedSince) + LeaseTerms.StopAfter : null;

    private CopyStamp Newest => _copies.Length > 0 ? _copies[^1].Stamp : default;

    private CopyStamp NextStamp => new(Assignment.Epoch, Newest.Epoch == Assignment.Epoch ? Newest.Number + 1 : 1);

    /// <summary>The snapshot that a failover would restore.</summary>
    private VolumeCopy? Complete => LastWholeRound ?? Usable.LastOrDefault();

    private VolumeCopy? LastWholeRound => Rounds is null || Assignment.Duty == VolumeDuty.Write ? null : Usable.LastOrDefault(Rounds.IsWhole);

    /// <summary>Whether a snapshot is exact although containers run.</summary>
    private bool IsSound => _isPrepared && _listing!.CanSnapshot;

    private bool IsSnapshotWanted => _advice is { WantsSnapshot: true } && _advice.Newest == Newest;

    /// <summary>Whether the primary has neither the assigned data nor the snapshot into which it has sealed it.</summary>
    private bool IsMissing
    {
        get
        {
            bool needsData = Assignment.Duty is VolumeDuty.Write or VolumeDuty.Clean or VolumeDuty.Hold or VolumeDuty.Seal
                or VolumeDuty.Return or VolumeDuty.Prepare;
            if (!needsData || _listing is null || IsSealed) return false;

            // A new volume may have been created and reported after the listing was made.
            bool isListingOlder = _listedFor.IsNone && !Assignment.Identity.IsNone;
            if (Assignment.MustExist && !_listing.Exists && !isListingOlder) return true;

            // The managers may have learned of a higher generation after the listing was made.
            return _isListed && !Holds(Assignment.Identity) && !Holds(_listedFor);
        }
    }

    private bool IsSealed => Assignment.Duty is VolumeDuty.Seal or VolumeDuty.Hold or VolumeDuty.Return
        && !Assignment.Snapshot.IsNone && Has(NameOf(Assignment.Snapshot));

    private string Problem =>
        VolumeProblems.Find(new(Assignment.Name, Assignment.Identity), _listing is { Exists: true } ? _listing.Identity : null) ?? "";

    /// <summary>A move cannot continue without the data. A replicated volume that is in use fails over instead.</summary>
    private bool IsStuck => IsMissing && (Assignment.Duty is VolumeDuty.Seal or VolumeDuty.Prepare
        || (Assignment.Duty == VolumeDuty.Write && Assignment.Every == TimeSpan.Zero));

    /// <summary>Whether this node has answered a failover, and knows of a damaged replica.</summary>
    private bool IsAskedWithDamage => Assignment.Duty == VolumeDuty.Answer && _isDone
        && _listing!.Snapshots.Any(one => one.IsDamaged && !CopyStamp.Parse(Assignment.Id, one.Name).IsNone);

    private bool WantsPreparation => Assignment.Every > TimeSpan.Zero && !_isPrepared
        && _listing is { CanSnapshot: true };

    /// <summary>Returns whether the running operation is of no use any more.</summary>
    public bool Assign(VolumeAssignment next)
    {
        VolumeAssignment before = Assignment;
        Assignment = next;
        if (!next.IsLeased) (Lease, LeasedSince) = (null, default);
        if ((before.Epoch, before.Duty) == (next.Epoch, next.Duty)) return false;
        (_advice, _isDone, _failures, _lastRound, NotBefore, _takenAt) = (null, false, 0, null, default, default);
        if (next.Duty is not (VolumeDuty.Write or VolumeDuty.Hold)) (_isPrepared, _needsRestart) = (false, false);
        _hasTriedToPrepare = _isPrepared;
        _hasCarried = false;
        FinalSnapshot = default; // in the new epoch, replicas may not fetch it
        _isListed = false; // users may have created or removed the volume since the last look
        return Operation switch
        {
            { Action: VolumeAction.Fetch } fetch => next.Source != fetch.Source || next.Duty == VolumeDuty.Drop,
            { Action: VolumeAction.Carry or VolumeAction.RemoveCarried } => true,
            { Action: VolumeAction.Pull } => next.Duty != VolumeDuty.Follow,
            _ => false,
        };
    }

    /// <summary>A late answer does not replace a newer lease.</summary>
    public void Renew(long report, ClusterTime sentAt, LeaseTerms terms)
    {
        if (!Assignment.IsLeased || report <= Lease?.Report) return;
        Lease = (report, sentAt);
        LeaseTerms = terms;
    }

    public void Advise(VolumeAdvice advice) => _advice = advice.Epoch == Assignment.Epoch ? advice : null;

    /// <summary>Says why no task may use the volume now, or returns null. The text is empty for a short wait.</summary>
    public string? FindWait(ClusterTime now)
    {
        bool isHome = Assignment.Duty == VolumeDuty.Write;
        if (isHome && IsMissing) return Problem;
        bool isChanging = Operation is { Action: VolumeAction.Prepare or VolumeAction.Restore or VolumeAction.Retire };
        bool isUnready = isHome && Assignment.Every > TimeSpan.Zero
            && (_listing is null || (WantsPreparation && !_hasTriedToPrepare));
        bool lacksLease = Assignment.IsLeased
            && (Lease is not { } lease || now >= lease.SentAt + (LeaseTerms.StopAfter / 2));
        return Assignment.IsClosed || isChanging || isUnready || lacksLease
            ? (KeepsFailing ? _error : "") : null;
    }

    /// <summary>Returns the operation that begins now, or null.</summary>
    /// <param name="isInUse">Whether a task has a container with the volume.</param>
    public VolumeOperation? Begin(bool isInUse, ClusterTime now)
    {
        HeldBack = null;
        if (Operation is not null || NotBefore > now) return null;
        NotBefore = default;
        Progress = default;
        if (Next(isInUse, now) is not { } next)
        {
            _failures = 0;
        }
        else if (Rounds is not null && IsPartOfRound(next))
        {
            HeldBack = next;
        }
        else
        {
            Begin(next, now);
        }

        return Operation;
    }

    public void Begin(VolumeOperation operation, ClusterTime now)
    {
        Operation = operation;
        HeldBack = null;
        _beganAt = now;
        _begunFor = Assignment.Identity;
        _hasCarried |= operation.Action is VolumeAction.Carry or VolumeAction.RemoveCarried;
    }

    /// <summary>Whether the primary could take this volume's snapshot for a round. The others do not wait for one that it cannot.</summary>
    public bool TakesPartInRound(bool isFinal) => _isListed && !IsMissing && (isFinal ? Assignment.IsLeased : IsSound && !WantsFinalSnapshot);

    /// <summary>Whether a replica has fetched the last round, or none can. The final round waits for the tasks instead.</summary>
    public bool IsReadyForRound(bool isFinal, ClusterTime now) =>
        NotBefore <= now && (isFinal ? WantsFinalSnapshot : IsSnapshotWanted || _advice is { AreReplicasDown: true });

    public VolumeOperation NextSnapshot(bool isFinal) =>
        DoOnOwn(VolumeAction.Take, NextStamp with { IsDraft = !isFinal && !IsSound }) with { IsFinal = isFinal };

    /// <param name="error">Null if the operation has succeeded.</param>
    /// <param name="listing">Null if the host could not look.</param>
    public void End(string? error, VolumeListing? listing, bool isInUse, ClusterTime now)
    {
        VolumeOperation ended = Operation!;
        Operation = null;
        if (ended.Action == VolumeAction.Prepare)
            (_hasTriedToPrepare, _isPrepared, _needsRestart) = (true, error is null, error is not null && isInUse);
        if (ended.Action is VolumeAction.Restore or VolumeAction.Retire)
            (_hasTriedToPrepare, _isPrepared) = (false, false);
        Take(listing);
        if (error is not null)
        {
            (_error, NotBefore) = (error, now + BackOff.After(++_failures, FirstRetry, LongestRetry));
            return;
        }

        if (ended.Action != VolumeAction.List) _failures = 0;
        if (ended.Action == VolumeAction.Take) _takenAt = _beganAt;
        CopyStamp stamp = CopyStamp.Parse(Assignment.Id, ended.Snapshot);
        if (ended.IsFinal && Assignment.Duty == VolumeDuty.Write && stamp.Epoch == Assignment.Epoch) FinalSnapshot = stamp;
        if (ended.Action == VolumeAction.Carry) _isRoundOld = now - _beganAt > ShortRound;
        if (ended.Action == VolumeAction.Pull) _pulled = ended.Images;
        if (ended.Action == VolumeAction.Restore && ended.KeepAs == Assignment.KeepAs
            && Assignment.Duty is VolumeDuty.Arrive or VolumeDuty.Return) _isDone = true;
        if (ended.Action != VolumeAction.Fetch || Assignment.Duty != VolumeDuty.Follow
            || Newest.Epoch != Assignment.Epoch) return;
        TimeSpan round = now - _beganAt;
        bool hasEverything = _pulled == Assignment.Images && (_hasCarried || !Assignment.IsMoving) && !_isRoundOld;
        _isDone |= hasEverything && (round <= ShortRound || round >= _lastRound * 0.7);
        _lastRound = _isRoundOld ? null : round;
        _isRoundOld = false;
    }

    public VolumeStatus Status() => new(
        Assignment.Id, _isListed || KeepsFailing ? Assignment.Epoch : 0,
            Assignment.Duty) // 0 only renews the lease
    {
        IsDone = _isDone,
        Newest = Newest,
        Copy = Complete,
        Fetching = Operation is { Action: VolumeAction.Fetch } fetch
            ? CopyStamp.Parse(Assignment.Id, fetch.Snapshot) : default,
        FetchedBytes = Progress.Done,
        TotalBytes = Progress.Total,
        Error = FindError(),
        HasLease = Lease is not null,
        IsMissing = Assignment.Duty == VolumeDuty.Retire ? !Has(Assignment.KeepAs) : IsMissing,
        NeedsRestart = _needsRestart && WantsPreparation,
    };

    private string FindError()
    {
        if (IsStuck) return Problem;
        if (IsAskedWithDamage && Complete is null) return $"its replica is damaged: see 'cluster volume verify {Assignment.Name}'";
        return KeepsFailing && !(_needsRestart && Assignment.Duty == VolumeDuty.Write) ? _error : "";
    }

    private bool Holds(VolumeIdentity expected) =>
        expected.IsNone || (_listing is { Exists: true } && _listing.Identity.Satisfies(expected));

    /// <summary>After a user has adopted another volume, the replicas of the former one must not replace it.</summary>
    private bool IsOfOtherVolume(VolumeSnapshot snapshot) =>
        !snapshot.Identity.IsNone && !Assignment.Identity.IsNone && snapshot.Identity.Id != Assignment.Identity.Id;

    private void Take(VolumeListing? listing)
    {
        _isListed = listing is not null;
        if (listing is null) return;
        _listing = listing;
        _listedFor = _begunFor;
        _isPrepared &= listing.Exists;
        _copies =
        [
            .. listing.Snapshots.Select(snapshot => new VolumeCopy(
                    CopyStamp.Parse(Assignment.Id, snapshot.Name), ClusterTime.FromUtc(snapshot.TakenAt)))
                .Where(static copy => !copy.Stamp.IsNone).OrderBy(static copy => copy.Stamp),
        ];
    }

    private VolumeOperation? Next(bool isInUse, ClusterTime now)
    {
        if (!_isListed || _listedFor != Assignment.Identity) return Do(VolumeAction.List);
        VolumeAssignment duty = Assignment;
        if (IsMissing)
        {
            // There is nothing to return, so the move can end. The data may still appear.
            _isDone |= duty.Duty == VolumeDuty.Return;
            return _advice is null ? null : Consumed(Do(VolumeAction.List));
        }

        bool isOwn = _listing!.Exists && Holds(duty.Identity);
        bool exists = _listing.Exists, hasSnapshot = Has(NameOf(duty.Snapshot));
        if (duty.Duty == VolumeDuty.Write) return Write(now);
        if (duty.Duty == VolumeDuty.Follow) return Follow();

        // A failover may be waiting for a user to accept the damage.
        if (IsAskedWithDamage && _advice is not null) return Consumed(Do(VolumeAction.List));
        if (duty.Duty == VolumeDuty.Hold || _isDone) return null;
        bool needsRepair = _listing.Snapshots.Any(one => one.IsDamaged && one.Name == NameOf(duty.Snapshot));
        if (duty.Duty == VolumeDuty.Arrive && (!hasSnapshot || needsRepair)) return Do(VolumeAction.Fetch, duty.Snapshot);
        if (duty.Duty is VolumeDuty.Arrive or VolumeDuty.Drop && Carry() is { } carry) return carry with { IsFinal = duty.IsMoving };
        if (duty.IsClosed && isInUse) return null;
        VolumeOperation? next = duty.Duty switch
        {
            VolumeDuty.Seal when isOwn => DoOnOwn(VolumeAction.Retire) with { KeepAs = NameOf(duty.Snapshot) },
            VolumeDuty.Arrive or VolumeDuty.Return when hasSnapshot =>
                Do(VolumeAction.Restore, duty.Snapshot) with
                {
                    KeepAs = duty.KeepAs,
                    Identity = duty.Identity,

                    // Leaders below feature level 3 send no generation, but the former primary's data is outdated anyway.
                    NextGeneration = duty.Duty == VolumeDuty.Arrive ? Math.Max(duty.NextGeneration, 1) : 0,
                },
            VolumeDuty.Prepare when WantsPreparation => DoOnOwn(VolumeAction.Prepare),
            VolumeDuty.Retire when exists => Do(VolumeAction.Retire) with { KeepAs = duty.KeepAs },

            // The node had sealed the volume for a move when it was lost.
            VolumeDuty.Retire when duty.MustExist && !Has(duty.KeepAs) && Complete is { } last =>
                Do(VolumeAction.Restore, last.Stamp),
            VolumeDuty.Delete when isOwn => DoOnOwn(VolumeAction.Retire),
            VolumeDuty.Delete or VolumeDuty.Clean or VolumeDuty.Drop when _copies.Length > 0 =>
                Do(VolumeAction.Remove, _copies[0].Stamp),
            _ => null,
        };
        _isDone = next is null;
        return next;
    }

    private VolumeOperation? Write(ClusterTime now)
    {
        if (!FinalSnapshot.IsNone) return null;
        if (WantsFinalSnapshot) return NextSnapshot(isFinal: true);
        if (WantsPreparation && !(_hasTriedToPrepare && IsSnapshotWanted && _advice!.IsUrgent)) return DoOnOwn(VolumeAction.Prepare);
        if (Prune() is { } surplus) return surplus;
        if (!IsSnapshotWanted || !(_advice!.IsUrgent || (IsSound && now >= _takenAt + Assignment.Every))) return null;
        return NextSnapshot(isFinal: false);
    }

    private bool IsPartOfRound(VolumeOperation next) =>
        next.Action == VolumeAction.Fetch || (next.Action == VolumeAction.Take && TakesPartInRound(next.IsFinal));

    private VolumeOperation? Follow()
    {
        if (Prune() is { } surplus) return surplus;
        if (Carry() is { } carry) return carry;
        if (_copies.Length > 0 && _pulled != Assignment.Images)
            return Do(VolumeAction.Pull) with { Images = Assignment.Images };
        return _advice is { } advice && advice.Newest.IsAfter(Newest) ? Do(VolumeAction.Fetch, advice.Newest) : null;
    }

    /// <summary>The snapshots of users follow a volume that moves. They come after its first copy, on which they build.</summary>
    private VolumeOperation? Carry()
    {
        if (_hasCarried || Assignment.Source.IsNone) return null;
        if (Assignment.IsMoving) return _copies.Length > 0 ? Do(VolumeAction.Carry) : null;
        bool hasAny = _listing!.Snapshots.Any(static one => VolumeSnapshotNames.FollowsVolume(one.Name));
        return hasAny && Assignment.Duty != VolumeDuty.Arrive ? Do(VolumeAction.RemoveCarried) : null;
    }

    private VolumeOperation? Prune()
    {
        if (Rounds is { AreAllListed: false }) return null;
        return ReplicaRetention.FindPrunable(_copies, Complete, _advice?.Needed) is { } old ? Do(VolumeAction.Remove, old.Stamp) : null;
    }

    /// <summary>Lets the operation run once for each answer of the leader.</summary>
    private VolumeOperation Consumed(VolumeOperation operation)
    {
        _advice = null;
        return operation;
    }

    private VolumeOperation Do(VolumeAction action, CopyStamp stamp = default) =>
        new(action, Assignment.Name, stamp.IsNone ? "" : NameOf(stamp)) { Source = Assignment.Source, IsMoving = Assignment.IsMoving };

    /// <summary>Returns an operation that must not touch another volume of the same name.</summary>
    private VolumeOperation DoOnOwn(VolumeAction action, CopyStamp stamp = default) =>
        Do(action, stamp) with { Identity = Assignment.Identity };

    private string NameOf(CopyStamp stamp) => stamp.NameFor(Assignment.Id);

    private bool Has(string snapshot) => _listing?.Snapshots.Any(one => one.Name == snapshot) == true;
}
