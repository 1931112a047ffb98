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

/// <summary>
/// Works on the <see cref="DiskContents"/> of one node, and is its watchdog: the twin of VolumeRunner and what it calls.
/// A running container writes all the time, so a volume gets a new state whenever somebody looks at it.
/// </summary>
internal sealed class SimulatedDisk
{
    /// <summary>The time that stopping a container may take, with faults of the runtime.</summary>
    private static readonly TimeSpan Lately = TimeSpan.FromMinutes(2);

    private readonly SimulationWorld _world;
    private readonly AgentNode _node;
    private readonly SimulatedMachine _machine;
    private readonly Random _random;
    private readonly SortedDictionary<VolumeId, VolumeOperation> _running = [];
    private readonly Dictionary<long, ClusterTime> _sentAt = [];
    private SortedDictionary<TaskId, ClusterTime> _deadlines = [];
    private bool _isWatching;
    private ClusterTime _answeredAt, _silenceEndedAt;

    public SimulatedDisk(SimulationWorld world, AgentNode node, SimulatedMachine machine, Random random)
    {
        (_world, _node, _machine, _random) = (world, node, machine, random);
        Peers = new(world, node, random);
        machine.FindVolume = name => Volumes.GetValueOrDefault(name)?.Identity;
        machine.Prepared += id =>
        {
            foreach (string name in NamesOf(id)) Create(name);
            foreach (string name in NamesOf(id)) BeginUse(id, name);
            foreach (string name in NamesOf(id)) Checks.Promises.Mounted(id, name, Volumes[name].Content.Origin);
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

    public SimulatedPeerLink Peers { get; }

    /// <summary>Operations that need room fail.</summary>
    public bool IsFull { get; set; }

    /// <summary>Whether the agent has had a volume that needs a lease.</summary>
    public bool HasLeases { get; private set; }

    /// <summary>
    /// Whether the agent has lately been without an answer of the leader for as long as a lease lasts.
    /// </summary>
    public bool IsUnheard => Now - _answeredAt >= StopAfter || Now - _silenceEndedAt < Lately;

    private DataChecks Checks => _world.Data!;

    private TimeSpan StopAfter => new LeaseTerms(_world.Plan.Cluster.VolumeFailoverTimeout).StopAfter;

    private DiskContents Contents => _node.Contents;

    private SortedDictionary<string, StoredVolume> Volumes => Contents.Volumes;

    private ClusterTime Now => _world.Queue.Now;

    public bool IsWritten(string volume) =>
        _machine.Containers.Any(
            one => one.Value.State == RuntimeTaskState.Running && NamesOf(one.Key).Contains(volume));

    public string[] UnusedVolumes() => [.. Volumes.Keys.Where(name => !IsUsed(name))];

    /// <summary>A user's command on this node deletes the volume.</summary>
    /// <param name="isIntended">False if the command should have spared this volume.</param>
    public void RemoveVolume(string name, bool isIntended)
    {
        _world.Trace.Line(_node.Name, $"a user removes volume {name}");
        if (isIntended) Checks.RemovedByUser(_node, name, Volumes[name].Content);
        Retire(name, keepAs: null);
        Describe();
    }

    public void Perform(AgentEffect effect)
    {
        switch (effect)
        {
            case AgentEffect.StartVolumeOperation(var id, var operation):
                _running.Add(id, operation);
                _world.Queue.Schedule(DurationOf(operation), () => End(id, operation, isCancelled: false));
                break;
            case AgentEffect.StartVolumeRound(var takes):
                TimeSpan duration = DurationOf(takes[0].Operation);
                foreach ((VolumeId id, VolumeOperation take) in takes)
                {
                    _running.Add(id, take);
                    _world.Queue.Schedule(duration, () => End(id, take, isCancelled: false));
                }

                break;
            case AgentEffect.CancelVolumeOperation(var id) when _running.TryGetValue(
                id, out VolumeOperation? operation):
                _world.Queue.Schedule(_random.Between(0.001, 0.5), () => End(id, operation, isCancelled: true));
                break;
            case AgentEffect.Send { Message: AgentMessage.VolumeReport report }:
                _sentAt[report.Sequence] = Now;
                break;
            case AgentEffect.BeginPromiseRound round:
                _sentAt[round.Round] = Now;
                break;
            case AgentEffect.SendDatagram send:
                Peers.Send(send.Datagram);
                break;
            case AgentEffect.ListenToPeers listen:
                Peers.IsListening = listen.IsOn;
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
        if (!_answeredAt.IsNone && Now - _answeredAt >= StopAfter) _silenceEndedAt = Now;
        _answeredAt = _sentAt.GetValueOrDefault(answer.Sequence, _answeredAt);
    }

    /// <summary>The agent has died. An operation that was under way has happened completely or not at all.</summary>
    public void AgentEnded()
    {
        foreach (VolumeOperation operation in _running.Values)
            if (_random.OneIn(2)) Try(operation);
        _running.Clear();
        _sentAt.Clear();
        Peers.IsListening = false;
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

        bool isLeaderLongGone = Now - _answeredAt > VolumeLease.FailOverAfter;
        if (isLeaderLongGone && next.Values.Any(deadline => deadline > Now)) _world.Counts.Add("volume: promises outlast the lease");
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
        VolumeAction.Fetch when Contents.SnapshotsOf(operation.Volume).Count == 0 => _random.Between(0.5, 8),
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
            Identity = IdentityOf(operation.Volume),
        };

        // As in VolumeRunner, the managers learn what the node holds before they learn that a duty is done.
        Describe();
        _node.Give(new AgentEvent.VolumeOperationEnded(id, error, listing));
    }

    private IEnumerable<VolumeSnapshot> ListSnapshots(string volume) => Contents.SnapshotsOf(volume)
        .Select(one => new VolumeSnapshot(volume, one.Key, one.Value.TakenAt.ToUtc(), 1) { Identity = one.Value.Volume.Identity });

    /// <summary>Returns the error, or null.</summary>
    private string? Try(VolumeOperation operation)
    {
        (VolumeAction action, string volume, string name) = operation;
        SortedDictionary<string, StoredSnapshot> snapshots = Contents.SnapshotsOf(volume);
        if (action != VolumeAction.Restore && !IdentityOf(volume).Satisfies(operation.Identity))
            return "the volume is not the assigned one";
        if (action is VolumeAction.List or VolumeAction.Pull or VolumeAction.Carry or VolumeAction.RemoveCarried
            || (action == VolumeAction.Prepare && Contents.Prepared.Contains(volume))) return null;
        if (IsFull && action != VolumeAction.Remove) return "no space left on device";
        if (IsUsed(volume) && action is VolumeAction.Prepare or VolumeAction.Restore or VolumeAction.Retire)
            return "the volume is in use";
        switch (action)
        {
            case VolumeAction.Prepare:
                Contents.Prepared.Add(volume);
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
                if (source.Contents.SnapshotsOf(volume).GetValueOrDefault(name) is not { } found)
                    return "no such snapshot";
                snapshots.TryAdd(name, found with { ArrivedAt = Now });
                break;
            case VolumeAction.Restore:
                if (!snapshots.TryGetValue(name, out StoredSnapshot? restored)) return "no such snapshot";
                Restore(operation, restored);
                break;
            case VolumeAction.Retire:
                Retire(volume, operation.KeepAs);
                break;
            default:
                if (snapshots.Remove(name, out StoredSnapshot? removed) && removed.IsSound)
                    Checks.Deleted(_node, $"snapshot {name} of {volume}", removed.Content);
                break;
        }

        return null;
    }

    private void Restore(VolumeOperation operation, StoredSnapshot snapshot)
    {
        string name = operation.Volume;
        Checks.Restored(_node, name, snapshot);
        Keep(name, operation.KeepAs);
        StoredVolume? replaced = Volumes.GetValueOrDefault(name);
        Volumes[name] = snapshot.Volume with { NextGeneration = Math.Max(snapshot.Volume.NextGeneration, operation.NextGeneration) };
        Contents.Tombstones.RemoveAll(removed => removed.Name == name && removed.Identity.Id == snapshot.Volume.Identity.Id);
        Contents.Prepared.Add(name);
        if (replaced is not null) Checks.Deleted(_node, $"volume {name}", replaced.Content);
    }

    private void Retire(string name, string? keepAs)
    {
        Keep(name, keepAs);
        Contents.Prepared.Remove(name);
        if (!Volumes.Remove(name, out StoredVolume? retired)) return;
        if (keepAs is null) Contents.Tombstones.Insert(0, new HeldVolume(name, retired.Identity, HeldVolumeKind.Removed));
        Checks.Deleted(_node, $"volume {name}", retired.Content);
    }

    private void Keep(string volume, string? name)
    {
        if (name is null || !Volumes.ContainsKey(volume)) return;
        bool isWritten = IsWritten(volume);
        if (isWritten) Write(volume);
        Contents.SnapshotsOf(volume).TryAdd(name, new(Volumes[volume], !isWritten || Contents.Prepared.Contains(volume), Now, Now));
        if (isWritten) Write(volume);
    }

    private void Create(string volume)
    {
        if (Volumes.ContainsKey(volume)) return;
        Content empty = new(null, new VolumeIdentity(_world.Ids.Next(), Generation: 1));
        Volumes[volume] = new(empty, empty.WrittenAs);
        Checks.Promises.Created(empty);
        _world.Trace.Line(_node.Name, $"creates volume {volume}: {empty.WrittenAs}");
        DescribeLater();
    }

    /// <summary>A volume that has arrived from another node, or was adopted, gets its generation at the first use.</summary>
    private void BeginUse(TaskId task, string name)
    {
        StoredVolume volume = Volumes[name];
        long minimum = _machine.Containers[task].Plan.ExpectedVolumes.FirstOrDefault(one => one.Name == name)?.PendingGeneration ?? 0;
        if (volume.NextGeneration == 0 && volume.Identity.Generation >= minimum) return;
        Volumes[name] = new(volume.Content, volume.Identity.Next(Math.Max(volume.NextGeneration, minimum)));
        DescribeLater();
    }

    private void Write(string name)
    {
        if (_node.Disk != this) return;
        StoredVolume volume = Volumes[name];
        Content next = new(volume.Content, volume.Identity);
        Volumes[name] = volume with { Content = next };
        Checks.Lineage.Written(next);
    }

    /// <summary>Brings the node's description up to date. Must not be called in the middle of an event of the agent.</summary>
    public void Describe()
    {
        if (_node.Disk == this) _node.Change(AddTo(_node.Description));
    }

    private Model.Objects.NodeDescription AddTo(Model.Objects.NodeDescription description)
    {
        description = description with { Inventory = NodeInventory.OfNames(Volumes.Keys) };
        VolumeHoldings holdings = new(
            [.. Volumes.Select(static one => new HeldVolume(one.Key, one.Value.Identity) { IsUnused = one.Value.NextGeneration != 0 })],
            [.. Contents.NamesWithSnapshots.SelectMany(ListSnapshots)],
            Contents.Tombstones);
        return description.IdentifiesVolumes ? holdings.AddTo(description) : description;
    }

    /// <summary>What a container does to a volume is reported a little later, perhaps after the task's status.</summary>
    private void DescribeLater() => _world.Queue.Schedule(_random.Between(0, 1), Describe);

    private VolumeIdentity IdentityOf(string volume) => Volumes.GetValueOrDefault(volume)?.Identity ?? default;

    private bool IsUsed(string volume) =>
        _machine.Containers.Any(one => one.Value.State != RuntimeTaskState.Absent && NamesOf(one.Key).Contains(volume));

    private IEnumerable<string> NamesOf(TaskId id) => _machine.Containers[id].Plan.Container.Mounts
        .Where(static mount => mount.Type == MountType.Volume).Select(static mount => mount.Source);
}
