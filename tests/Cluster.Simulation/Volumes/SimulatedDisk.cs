using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes;
using Cluster.Api.Codec;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Volumes;

/// <summary>The state of a volume after one write. Two volumes with the same origin are copies of each other.</summary>
internal sealed class Content(Content? before)
{
    private readonly Content? _origin = before?.Origin;

    /// <summary>The first state of the volume, which was empty.</summary>
    public Content Origin => _origin ?? this;

    public int Writes { get; } = before?.Writes + 1 ?? 0;
}

/// <param name="IsSound">False for a plain copy of files that were in use.</param>
/// <param name="ArrivedAt">When this disk had all of it.</param>
internal sealed record StoredSnapshot(Content Content, bool IsSound, ClusterTime TakenAt, ClusterTime ArrivedAt)
{
    public VolumeIdentity Identity { get; init; }

    /// <summary>The generation that the volume was to get at its first use, or 0.</summary>
    public long NextGeneration { get; init; }
}

/// <summary>
/// The volumes and snapshots of one machine, and its watchdog: the twin of VolumeRunner and what it calls. A running
/// container writes all the time, so a volume gets a new state whenever somebody looks at it.
/// </summary>
internal sealed class SimulatedDisk
{
    /// <summary>The time that stopping a container may take, with faults of the runtime.</summary>
    private static readonly TimeSpan Lately = TimeSpan.FromMinutes(2);

    private readonly SimulationWorld _world;
    private readonly AgentNode _node;
    private readonly SimulatedMachine _machine;
    private readonly Random _random;
    private readonly SortedSet<string> _prepared = new(StringComparer.Ordinal);
    private readonly SortedDictionary<VolumeId, VolumeOperation> _running = [];
    private readonly Dictionary<long, ClusterTime> _sentAt = [];
    private SortedDictionary<TaskId, ClusterTime> _deadlines = [];
    private readonly Dictionary<string, long> _nextGenerations = [];
    private readonly List<HeldVolume> _tombstones = [];
    private uint _created;
    private bool _isWatching;
    private ClusterTime _answeredAt, _silenceEndedAt;

    public SimulatedDisk(SimulationWorld world, AgentNode node, SimulatedMachine machine, Random random)
    {
        (_world, _node, _machine, _random) = (world, node, machine, random);
        machine.FindVolume = name => Identities.TryGetValue(name, out VolumeIdentity identity) ? identity : null;
        machine.Prepared += id =>
        {
            foreach (string name in NamesOf(id)) Create(name);
            foreach (string name in NamesOf(id)) BeginUse(name);
        };
        machine.Started += id =>
        {
            foreach (string name in NamesOf(id)) Checks.Opened(node, name, id);
            foreach (string name in NamesOf(id)) Write(name);
        };
        machine.Ended += (id, _) =>
        {
            foreach (string name in NamesOf(id)) Write(name);
        };
    }

    public SortedDictionary<string, Content> Volumes { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, VolumeIdentity> Identities { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, Dictionary<string,
        StoredSnapshot>> Snapshots { get; } = new(StringComparer.Ordinal);

    /// <summary>Operations that need room fail.</summary>
    public bool IsFull { get; set; }

    /// <summary>Whether the agent has had a volume that needs a lease.</summary>
    public bool HasLeases { get; private set; }

    /// <summary>
    /// Whether the agent has lately been without an answer of the leader for as long as a lease lasts.
    /// </summary>
    public bool IsUnheard => Now - _answeredAt >= VolumeLease.StopAfter || Now - _silenceEndedAt < Lately;

    private DataChecks Checks => _world.Data!;

    private ClusterTime Now => _world.Queue.Now;

    public bool IsWritten(string volume) =>
        _machine.Containers.Any(
            one => one.Value.State == RuntimeTaskState.Running && NamesOf(one.Key).Contains(volume));

    public void Perform(AgentEffect effect)
    {
        switch (effect)
        {
            case AgentEffect.StartVolumeOperation(var id, var operation):
                _running.Add(id, operation);
                _world.Queue.Schedule(DurationOf(operation), () => End(id, operation, isCancelled: false));
                break;
            case AgentEffect.CancelVolumeOperation(var id) when _running.TryGetValue(
                id, out VolumeOperation? operation):
                _world.Queue.Schedule(_random.Between(0.001, 0.5), () => End(id, operation, isCancelled: true));
                break;
            case AgentEffect.Send { Message: AgentMessage.VolumeReport report }:
                _sentAt[report.Sequence] = Now;
                break;
            case AgentEffect.GuardTasks guard:
                Guard(guard.Tasks);
                break;
        }
    }

    public void Assigned(IEnumerable<PackedItem> items) => HasLeases |= items.Any(static item =>
        item.Key.Kind == AssignmentKind.Volume
            && AssignmentCodec.ReadContent(item, static _ => null) is VolumeAssignment { IsLeased: true });

    public void Answered(ManagerMessage.VolumeAnswer answer)
    {
        if (!answer.Advice.Any(static advice => advice.RenewsLease)) return;
        if (!_answeredAt.IsNone && Now - _answeredAt >= VolumeLease.StopAfter) _silenceEndedAt = Now;
        _answeredAt = _sentAt.GetValueOrDefault(answer.Sequence, _answeredAt);
    }

    /// <summary>The agent has died. An operation that was under way has happened completely or not at all.</summary>
    public void AgentEnded()
    {
        foreach (VolumeOperation operation in _running.Values)
            if (_random.OneIn(2)) Try(operation);
        _running.Clear();
        _sentAt.Clear();
    }

    /// <summary>The containers write for the last time, and the run directory with the deadlines is gone.</summary>
    public void LosePower()
    {
        foreach (string name in Volumes.Keys.Where(IsWritten).ToArray()) Write(name);
        _deadlines.Clear();
    }

    private void Guard(IReadOnlyList<GuardedTask> tasks)
    {
        SortedDictionary<TaskId, ClusterTime> next = [];
        foreach (GuardedTask task in tasks)
        {
            (TaskId id, long report) = task;
            if (_sentAt.TryGetValue(report, out ClusterTime sent)) next[id] = sent + task.Terms.KillAfter;
            else if (_deadlines.TryGetValue(id, out ClusterTime known)) next[id] = known;
        }

        _deadlines = next;
        if (!_isWatching) Watch();
    }

    private void Watch()
    {
        foreach ((TaskId id, ClusterTime deadline) in _deadlines.ToArray())
        {
            if (deadline > Now || _node.Disk != this
                || _machine.Containers.GetValueOrDefault(id)?.State != RuntimeTaskState.Running) continue;
            _world.Counts.Add("volume: watchdog kills");
            _node.EndContainer(id, 137, outOfMemory: false);
        }

        _isWatching = _deadlines.Count > 0 && _node.Disk == this;
        if (_isWatching) _world.Queue.Schedule(TimeSpan.FromSeconds(0.5), Watch);
    }

    private TimeSpan DurationOf(VolumeOperation operation) => operation.Action switch
    {
        VolumeAction.Fetch when SnapshotsOf(operation.Volume).Count == 0 => _random.Between(0.5, 8),
        VolumeAction.Fetch or VolumeAction.Pull => _random.Between(0.05, 2),
        VolumeAction.List => _random.Between(0.001, 0.02),
        _ => _random.Between(0.01, 0.6),
    };

    private void End(VolumeId id, VolumeOperation operation, bool isCancelled)
    {
        if (!ReferenceEquals(_running.GetValueOrDefault(id), operation)) return;
        _running.Remove(id);
        string? error = isCancelled ? "cancelled" : Try(operation);
        if (operation.Action != VolumeAction.List)
            _world.Trace.Line(_node.Name,
                $"{operation.Action} {operation.Volume} {operation.Snapshot} {operation.KeepAs}: {error ?? "done"}");
        VolumeListing listing = new(
            Volumes.ContainsKey(operation.Volume), _node.Description.SnapshotLack.Length == 0, [.. ListSnapshots(operation.Volume)])
        {
            Identity = Identities.GetValueOrDefault(operation.Volume),
        };
        _node.Give(new AgentEvent.VolumeOperationEnded(id, error, listing));
    }

    private IEnumerable<VolumeSnapshot> ListSnapshots(string volume) => SnapshotsOf(volume)
        .OrderBy(static one => one.Key, StringComparer.Ordinal)
        .Select(one => new VolumeSnapshot(volume, one.Key, one.Value.TakenAt.ToUtc(), 1) { Identity = one.Value.Identity });

    /// <summary>Returns the error, or null.</summary>
    private string? Try(VolumeOperation operation)
    {
        (VolumeAction action, string volume, string name) = operation;
        Dictionary<string, StoredSnapshot> snapshots = SnapshotsOf(volume);
        bool isUsed = _machine.Containers.Any(
            one => one.Value.State != RuntimeTaskState.Absent && NamesOf(one.Key).Contains(volume));
        if (action != VolumeAction.Restore && !Identities.GetValueOrDefault(volume).Satisfies(operation.Identity))
            return "the volume is not the assigned one";
        if (action is VolumeAction.List or VolumeAction.Pull
            || (action == VolumeAction.Prepare && _prepared.Contains(volume))) return null;
        if (IsFull && action != VolumeAction.Remove) return "no space left on device";
        if (isUsed && action is VolumeAction.Prepare or VolumeAction.Restore or VolumeAction.Retire)
            return "the volume is in use";
        switch (action)
        {
            case VolumeAction.Prepare:
                _prepared.Add(volume);
                Create(volume);
                break;
            case VolumeAction.Take:
                if (!Volumes.ContainsKey(volume)) return "no such volume";
                Keep(volume, name);
                break;
            case VolumeAction.Fetch:
                AgentNode? source = _world.Agents.FirstOrDefault(other => other.Id == operation.Source);
                if (source is not { IsRunning: true, HasSession: true } || !_node.HasSession)
                    return "the node is not reached";
                if (source.Disk!.SnapshotsOf(volume).GetValueOrDefault(name) is not { } found)
                    return "no such snapshot";
                snapshots.TryAdd(name, found with { ArrivedAt = Now });
                break;
            case VolumeAction.Restore:
                if (!snapshots.TryGetValue(name, out StoredSnapshot? restored)) return "no such snapshot";
                Checks.Restored(_node, volume, restored);
                Keep(volume, operation.KeepAs);
                Volumes[volume] = restored.Content;
                Identities[volume] = restored.Identity;
                _nextGenerations[volume] = Math.Max(restored.NextGeneration, operation.NextGeneration);
                _tombstones.RemoveAll(removed => removed.Name == volume && removed.Identity.Id == restored.Identity.Id);
                _prepared.Add(volume);
                break;
            case VolumeAction.Retire:
                Keep(volume, operation.KeepAs);
                Volumes.Remove(volume);
                _nextGenerations.Remove(volume);
                if (Identities.Remove(volume, out VolumeIdentity retired) && operation.KeepAs is null)
                    _tombstones.Insert(0, new HeldVolume(volume, retired, HeldVolumeKind.Removed));
                _prepared.Remove(volume);
                break;
            default:
                snapshots.Remove(name);
                break;
        }

        Describe();
        return null;
    }

    private void Keep(string volume, string? name)
    {
        if (name is null || !Volumes.ContainsKey(volume)) return;
        bool isWritten = IsWritten(volume);
        if (isWritten) Write(volume);
        SnapshotsOf(volume).TryAdd(name, new(Volumes[volume], !isWritten || _prepared.Contains(volume), Now, Now)
        {
            Identity = Identities[volume],
            NextGeneration = _nextGenerations.GetValueOrDefault(volume),
        });
        if (isWritten) Write(volume);
    }

    public Dictionary<string, StoredSnapshot> SnapshotsOf(string volume) =>
        Snapshots.TryGetValue(volume, out Dictionary<string, StoredSnapshot>? known) ? known : Snapshots[volume] = [];

    private void Create(string volume)
    {
        if (!Volumes.TryAdd(volume, new(null))) return;
        Identities[volume] = new VolumeIdentity(_node.Id.Value ^ ((UInt128)(++_created) << 96), Generation: 1);
        Describe();
    }

    /// <summary>A volume that has arrived from another node gets its generation at the first use.</summary>
    private void BeginUse(string volume)
    {
        if (!_nextGenerations.Remove(volume, out long next) || next == 0) return;
        Identities[volume] = Identities[volume].Next(next);
        Describe();
    }

    private void Write(string volume)
    {
        if (_node.Disk == this) Checks.Written(Volumes[volume] = new(Volumes[volume]));
    }

    /// <summary>Is posted, because the agent may be in the middle of an event.</summary>
    private void Describe() => _world.Queue.Schedule(TimeSpan.Zero, () =>
    {
        if (_node.Disk != this) return;
        VolumeHoldings holdings = new(
            [.. Identities.Select(static one => new HeldVolume(one.Key, one.Value))], [.. Snapshots.Keys.SelectMany(ListSnapshots)], _tombstones);
        Model.Objects.NodeDescription description = _node.Description with { Volumes = Volumes.Keys.ToValueList() };
        _node.Change(description.IdentifiesVolumes ? holdings.AddTo(description) : description);
    });

    private IEnumerable<string> NamesOf(TaskId id) => _machine.Containers[id].Plan.Container.Mounts
        .Where(static mount => mount.Type == MountType.Volume).Select(static mount => mount.Source);
}
