using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes.Promises;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Runs the state machines of the volumes that have copies or are moving (<see cref="VolumeStateMachine"/>), reports them to
/// the leader, and keeps their leases: a task starts only while the leases of its volumes hold, and the watchdog knows
/// of it before. When the machine shuts down, it drives the <see cref="FinalSync"/>.
/// </summary>
internal sealed class VolumeController(AgentCoreOptions options, TaskStore tasks, StepBuilder step)
{
    private readonly SortedDictionary<VolumeId, VolumeStateMachine> _volumes = [];

    /// <summary>Volumes without an assignment whose last operation has yet to end.</summary>
    private readonly SortedDictionary<VolumeId, VolumeStateMachine> _dropped = [];
    private List<ReplicationRounds> _rounds = [];
    private GuardedTask[] _guarded = [];
    private VolumeStatus[] _reported = [];

    /// <summary>Counts reports and rounds of promises.</summary>
    private long _sequence;
    private long _lastReport;
    private ClusterTime _nextRoundAt;
    private bool _isListening;
    private ClusterTime _sentAt, _now;
    private bool _isAsking, _isConnected;
    private bool _hasLeftSlowManager;
    private FinalSync? _finalSync;

    public bool IsEmpty => _volumes.Count == 0;

    /// <summary>Whether this node is the primary of a volume that could fail over.</summary>
    public bool HasPrimaries => Primaries.Any();

    /// <summary>Whether a move that has stopped the tasks still needs this node.</summary>
    public bool IsNeeded => _volumes.Values.Any(
        static volume => volume.Assignment.Duty is VolumeDuty.Hold or VolumeDuty.Seal or VolumeDuty.Return);

    /// <summary>On a drained node, a task keeps running only until its volume is copied to the next home.</summary>
    public bool IsMovingOut => IsNeeded || tasks.All.Any(
        task => !task.IsTerminal && Of(task).Any(static volume => volume.Assignment.Duty == VolumeDuty.Write));

    public ClusterTime? NextWake => IsEmpty ? null : _volumes.Values
        .SelectMany(static volume => (ClusterTime?[])[volume.NotBefore, volume.StopAt])
        .Append(_isConnected && !_isAsking ? _sentAt + VolumeLease.Period : null)
        .Append(OverdueAt)
        .Append(_isListening ? _nextRoundAt : _now + VolumeLease.Period)
        .Concat(_finalSync?.Wakes ?? [])
        .Where(time => time > _now).Min();

    private IEnumerable<VolumeStateMachine> Primaries => _volumes.Values.Where(static volume => volume.Assignment.IsLeased);

    /// <summary>
    /// Heartbeats take up to eight seconds to reveal a dead manager, and a short lease would end meanwhile. So the agent
    /// tries another manager sooner, but only once for each answer, since all of them may just be slow.
    /// </summary>
    private ClusterTime? OverdueAt => !_isAsking || _hasLeftSlowManager ? null : Primaries
        .Where(static volume => volume.LeaseTerms.IsShort)
        .Min(volume => (ClusterTime?)(_sentAt + (volume.LeaseTerms.StopAfter / 3)));

    public void Assign(IReadOnlyList<VolumeAssignment> assignments)
    {
        foreach ((VolumeId id, VolumeStateMachine gone) in _volumes.Where(held => assignments.All(one => one.Id != held.Key))
            .ToArray())
        {
            _volumes.Remove(id);
            if (gone.Operation is null) continue;
            _dropped[id] = gone;
            step.Do(new AgentEffect.CancelVolumeOperation(id));
        }

        foreach (VolumeAssignment assignment in assignments)
        {
            if (!_volumes.TryGetValue(assignment.Id, out VolumeStateMachine? volume))
                _volumes[assignment.Id] = _dropped.Remove(assignment.Id, out volume)
                    ? volume : volume = new(assignment);
            if (volume.Assign(assignment)) step.Do(new AgentEffect.CancelVolumeOperation(assignment.Id));
        }

        _rounds = ReplicationRounds.Assign(_volumes.Values);
    }

    public void Ended(AgentEvent.VolumeOperationEnded ended, ClusterTime now)
    {
        if (!_dropped.Remove(ended.VolumeId) && _volumes.TryGetValue(ended.VolumeId, out VolumeStateMachine? volume))
            volume.End(ended.Error, ended.Listing, IsInUse(volume), now);
    }

    public void Progressed(AgentEvent.VolumeProgressed progress)
    {
        if (_volumes.GetValueOrDefault(progress.VolumeId) is { Operation: not null } volume)
            volume.Progress = (progress.Done, progress.Total);
    }

    public void Answered(ManagerMessage.VolumeAnswer answer, ClusterTime now)
    {
        if (!_isAsking || answer.Sequence != _lastReport) return;
        _isAsking = false;
        _hasLeftSlowManager = false;
        _finalSync?.Answered(answer.Advice, now);
        foreach (VolumeAdvice advice in answer.Advice)
        {
            if (!_volumes.TryGetValue(advice.Id, out VolumeStateMachine? volume)) continue;
            volume.Advise(advice);
            volume.Promises.Advise(advice, now);
            if (advice.RenewsLease) volume.Renew(_lastReport, _sentAt, advice.LeaseTerms);
        }
    }

    public void Received(byte[] datagram, ClusterTime now)
    {
        if (PromiseMessage.Read(datagram) is not { } message || !_volumes.TryGetValue(message.Volume, out VolumeStateMachine? volume)) return;
        if (volume.Promises.Receive(message, datagram, now) is not { } promise) return;
        if (volume.Promises.TakeTimeToStore() is { } time) step.Persist(new AgentStateChange.PutPromise(message.Volume, time));
        step.Do(new AgentEffect.SendDatagram(promise));
    }

    public void RestorePromises(AgentState state)
    {
        foreach (AgentStateChange.PutPromise promise in state.Promises)
            _volumes.GetValueOrDefault(promise.VolumeId)?.Promises.Restore(promise.PromisedAt);
    }

    /// <summary>Returns whether the session must be given up, because a report has had no answer for too long.</summary>
    public bool TakeOverdue(ClusterTime now)
    {
        bool isOverdue = OverdueAt <= now;
        _hasLeftSlowManager |= isOverdue;
        return isOverdue;
    }

    public void BeginFinalSync(AgentEvent.MachineStopping stopping, ClusterTime now)
    {
        TimeSpan gracePeriod = tasks.All.Where(task => task.MayRun && UsesPrimary(task))
            .Select(static task => TaskPlanner.Stop(task.Assignment).Grace).DefaultIfEmpty().Max();
        _finalSync ??= new(stopping, gracePeriod, now);
    }

    public bool MustStopForFinalSync(StoredTask task) => _finalSync is not null && UsesPrimary(task);

    /// <summary>Whether one of the task's volumes is replicated or moving.</summary>
    public bool Manages(StoredTask task) => Of(task).Any();

    public void SessionClosed() => (_isAsking, _isConnected, _reported) = (false, false, []);

    /// <summary>
    /// Starts the operations that are due, and tells the watchdog. The agent must know its containers.
    /// </summary>
    public void Advance(ClusterTime now)
    {
        foreach ((VolumeId id, VolumeStateMachine volume) in _volumes)
        {
            volume.WantsFinalSnapshot = _finalSync is not null && volume.Assignment.IsLeased && !MayBeWritten(volume);
            if (volume.Operation is null && volume.Begin(IsInUse(volume), now) is { } operation)
                step.Do(new AgentEffect.StartVolumeOperation(id, operation));
        }

        foreach (AgentEffect start in _rounds.SelectMany(rounds => rounds.Begin(now))) step.Do(start);
        ExchangePromises(now);
        if (_finalSync?.TryEnd(Primaries, now) is { } results) step.Do(new AgentEffect.FinalSyncEnded(results));
        if (IsEmpty && _guarded.Length == 0) return;
        GuardedTask[] guarded = IsEmpty ? [] : [.. tasks.All.Select(Guard).OfType<GuardedTask>()];
        if (!guarded.SequenceEqual(_guarded)) step.Do(new AgentEffect.GuardTasks(_guarded = guarded));
    }

    /// <summary>
    /// Returns the report to send now: one at a time, at once after a change and otherwise once in a period. Must be
    /// called at the end of every event.
    /// </summary>
    public AgentMessage.VolumeReport? TakeReport(bool isConnected, ClusterTime now)
    {
        (_now, _isConnected) = (now, isConnected);
        foreach (VolumeStateMachine volume in _volumes.Values)
            if (volume is { Assignment.IsLeased: true, LeasedSince.IsNone: true }) volume.LeasedSince = now;
        if (!isConnected || _isAsking || IsEmpty) return null;
        VolumeStatus[] statuses = [.. _volumes.Values.Select(StatusOf)];
        VolumeStatus[] news = [.. statuses.Select(WithoutProgress)];
        if (now < _sentAt + VolumeLease.Period && news.SequenceEqual(_reported)) return null;
        (_isAsking, _sentAt, _reported) = (true, now, news);
        _lastReport = ++_sequence;
        return new(_lastReport, statuses);
    }

    /// <summary>Returns a volume for which the task must wait, with the error that holds it up, or null.</summary>
    public (string Volume, string Error)? FindWait(StoredTask task, ClusterTime now)
    {
        foreach (VolumeStateMachine volume in Of(task))
        {
            if (_finalSync is not null) return (volume.Assignment.Name, "the machine is shutting down");
            if (volume.FindWait(now) is { } error) return (volume.Assignment.Name, error);
        }

        return null;
    }

    /// <summary>Returns a volume of the task whose lease is about to end, or null.</summary>
    public string? FindExpired(StoredTask task, ClusterTime now) => Of(task).FirstOrDefault(
        volume => !volume.LeasedSince.IsNone && volume.StopAt <= now)?.Assignment.Name;

    /// <summary>Returns the volume for which the watchdog has presumably killed the task while no agent ran, or null.</summary>
    public string? FindWatchdogKill(StoredTask task, ContainerExit exit)
    {
        if (exit is not { ExitCode: 137, OutOfMemory: false }) return null; // 137 is SIGKILL
        return Of(task).FirstOrDefault(volume => ClusterTime.FromUtc(exit.At) < volume.LeasedSince)?.Assignment.Name;
    }

    private GuardedTask? Guard(StoredTask task)
    {
        if (task.IsTerminal && !task.MayRun) return null;
        if (task.Assignment is null) return new(task.Id, 0);
        long[] reports =
        [
            .. Of(task).Where(static volume => volume.Assignment is { IsLeased: true } or { Duty: VolumeDuty.Retire })
                .Select(static volume => volume.Lease?.Report ?? 0),
        ];

        // A task that has no process yet waits for the old volume to be gone, and then uses another one.
        if (reports.Length == 0 || (!task.MayRun && reports.Min() == 0)) return null;
        return new(task.Id, reports.Min()) { Terms = Of(task).Select(static volume => volume.LeaseTerms).MinBy(static terms => terms.KillAfter) };
    }

    private void ExchangePromises(ClusterTime now)
    {
        bool wasListening = _isListening;
        _isListening = false;
        foreach (VolumeStateMachine volume in _volumes.Values)
        {
            volume.Promises.Advance(now);
            _isListening |= volume.Promises.IsAsking || volume.Promises.IsPromising;
        }

        if (_isListening != wasListening) step.Do(new AgentEffect.ListenToPeers(_isListening));
        if (!_isListening || now < _nextRoundAt) return;
        _nextRoundAt = now + VolumeLease.Period;
        step.Do(new AgentEffect.BeginPromiseRound(++_sequence));
        foreach (VolumePromises promises in _volumes.Values.Select(static volume => volume.Promises).Where(static one => one.IsAsking))
        {
            PromiseMessage request = promises.Ask(_sequence);
            foreach (VolumePeer peer in promises.Witnesses) step.Do(new AgentEffect.SendDatagram(new(peer, request.Sign(peer))));
        }
    }

    private static VolumeStatus WithoutProgress(VolumeStatus status) =>
        status with { FetchedBytes = 0, TotalBytes = 0, Promises = status.Promises! with { QuietFor = default } };

    private VolumeStatus StatusOf(VolumeStateMachine volume) => volume.Status() with
    {
        AcceptsLeaseTerms = true,
        Promises = volume.Promises.Status,
        FinalSnapshot = _finalSync?.FinalSnapshotOf(volume) ?? default,
    };

    private bool UsesPrimary(StoredTask task) => Of(task).Any(static volume => volume.Assignment.IsLeased);

    /// <summary>A container that was prepared in advance does not count: during a shutdown it never starts.</summary>
    private bool MayBeWritten(VolumeStateMachine volume) => tasks.All.Any(task =>
        Uses(task, volume) && (task.MayRun || task.IsEnding || task.Operation is not null));

    private bool IsInUse(VolumeStateMachine volume) => tasks.All.Any(task => Uses(task, volume));

    /// <summary>A container whose assignment is unknown may use any volume.</summary>
    private bool Uses(StoredTask task, VolumeStateMachine volume) =>
        task.Presence is not (ContainerPresence.None or ContainerPresence.Cleared)
        && (task.Assignment is null || NamesOf(task).Contains(volume.Assignment.Name));

    private IEnumerable<VolumeStateMachine> Of(StoredTask task) => IsEmpty || NamesOf(task).Length == 0
        ? []
        : _volumes.Values.Where(volume => NamesOf(task).Contains(volume.Assignment.Name));

    private string[] NamesOf(StoredTask task) => task.Assignment is not { } assignment ? [] : task.VolumeNames ??=
    [
        .. assignment.Template.Container.Mounts
            .Where(static mount => mount is { Type: MountType.Volume, Source.Length: > 0, Storage: null })
            .Select(mount => new TaskTemplateExpander(options, assignment).Expand(mount.Source, "volume"))
            .Where(static name => name.IsOk).Select(static name => name.Value),
    ];
}
