using Cluster.Control.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// What must hold of the data in volumes, judged by what the disks have and not by what the product says.
/// </summary>
internal sealed class DataChecks
{
    private readonly SimulationWorld _world;
    private readonly Dictionary<VolumeId, ClusterTime> _askedAt = [];
    private readonly Dictionary<(NodeId Node, string Volume), StoredVolume> _arrived = [];
    private readonly List<LostWrites> _lost = [];

    /// <summary>The nodes that have been in the cluster before a restore took it back.</summary>
    private readonly HashSet<NodeId> _beforeRestore = [];

    public DataChecks(SimulationWorld world)
    {
        _world = world;
        Lineage = new(world, Promises);
    }

    public DataPromises Promises { get; } = new();

    public DataLineage Lineage { get; }

    /// <summary>A container has started with the volume, and has not written yet.</summary>
    public void Opened(AgentNode node, string name, TaskId task)
    {
        StoredVolume volume = node.Contents.Volumes[name];
        Content origin = volume.Content.Origin;
        string starts = $"{node.Name} starts {Short.Of(task)}";
        AgentNode? other = _world.Agents.FirstOrDefault(one => one != node && Writes(one, name, origin) && !IsOutsider(one));
        BreachException.Require(other is null, Breach.TwoWriters, $"{starts} with {name} while {other?.Name} writes to its copy");
        Content? owed = Promises.OwedTo(task, node.Id, name);
        BreachException.Require(
            owed is null || owed == origin, Breach.StartedEmpty, $"{starts} with a new or different volume in place of {name}");
        bool isUsedElsewhere = _world.History.Head.VolumeClaims.Any(claim => claim.Identity.Id == volume.Identity.Id && claim.NodeId != node.Id);
        Content? lacking = owed is not null || isUsedElsewhere ? Lineage.FindLacking(volume) : null;
        BreachException.Require(lacking is null, Breach.StartedSuperseded, $"{starts} with {volume.Content} of {name}, without {lacking}");
        if (owed is not null) _world.Counts.Add("data: task starts on promised data");
        Lineage.GoOnWith(volume.Content);
        Promises.Started(origin);
    }

    public void Restored(AgentNode node, string volume, StoredSnapshot snapshot)
    {
        BreachException.Require(snapshot.IsSound, Breach.WritesLost,
            $"{node.Name} restores a copy of {volume} that was made of files in use");
        BreachException.Require(
            node.Contents.Volumes.GetValueOrDefault(volume)?.Content is not { } present
                || present.Origin == snapshot.Content.Origin || Lineage.IsRolledBack(present),
            Breach.VolumeOverwritten, $"{node.Name} replaces another volume called {volume}");
        _arrived[(node.Id, volume)] = snapshot.Volume;
    }

    /// <summary>The node has deleted a volume or snapshot, and no user has asked for that.</summary>
    public void Deleted(AgentNode node, string what, Content content)
    {
        if (!Promises.IsPromised(content.Origin) || !Lineage.LatestOf(content.Origin).Includes(content)) return;
        BreachException.Require(
            Lineage.HasCopyOf(content), Breach.LastDataDeleted, $"{node.Name} deletes {what}, the last copy of {content}");
    }

    public void RemovedByUser(AgentNode node, string name, Content content)
    {
        _lost.RemoveAll(lost => lost.Disk == node.Contents && lost.Volume == name);

        // Removing a stale copy says nothing about the volume that is in use.
        bool isClaimedHere = _world.History.Head.VolumeClaimsOfNode(node.Id).Any(claim => claim.Key.Volume == name);
        if (isClaimedHere || content.Includes(Lineage.LatestOf(content.Origin))) Promises.RemovedByUser(content.Origin);
    }

    /// <summary>The agent has said that a replica has all writes of the volume.</summary>
    public void Synced(AgentNode node, string name)
    {
        if (node.Contents.Volumes.GetValueOrDefault(name)?.Content is not { } content) return;
        _world.Counts.Add("volume: final sync");
        bool isReplicated = _world.Agents.Any(other => other != node && other.Contents.Offers(content)) || Lineage.WasDestroyed(content);
        BreachException.Require(isReplicated, Breach.WritesLost, $"{node.Name} shuts down, and no replica of {name} has its {content}");
    }

    /// <param name="start">The first state of the new incarnation.</param>
    /// <param name="recovered">What was found in the backup or log.</param>
    /// <param name="lastCommon">The last version that it shares with the committed history.</param>
    public void Recovered(StoreSnapshot start, StoreSnapshot recovered, ulong lastCommon)
    {
        StoreSnapshot head = _world.History.Head;
        foreach (VolumeClaim claim in recovered.VolumeClaims.Where(static claim => !claim.Identity.IsNone))
        {
            if (head.GetVolumeClaim(claim.Key) is { } later && later.Identity.Id == claim.Identity.Id && later.NodeId != claim.NodeId)
                _world.Counts.Add("data: restore takes back a move or failover");
        }

        _beforeRestore.UnionWith(_world.Agents.Select(static agent => agent.Id));
        Promises.Recovered(recovered, lastCommon);
        Lineage.Recovered(start);
    }

    public void Check(ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (change.Row is VolumeClaim claim) Trace(batch, change.Before as VolumeClaim, claim, change.IsDeletion);
            if (change is { IsDeletion: true, Row: VolumeRecord gone }) _world.Trace.Line("volume", $"v{batch.Version} {gone.Name} deleted");
            if (change.After is not VolumeRecord volume) continue;
            VolumeRecord? before = change.Before as VolumeRecord;
            Trace(batch, before, volume);
            if (before is null) continue;
            if (before.Phase == VolumePhase.Arriving && before.Move?.Target == volume.NodeId) Arrived(state, before, volume);
            if (volume.Phase == VolumePhase.Asking && before.Epoch != volume.Epoch)
                _askedAt[volume.Id] = _world.Queue.Now;
            if (volume.Move is { IsFailover: true } && before.Move is null) CheckChoice(state, before, volume);
            if (volume.Phase != before.Phase) _world.Volumes!.Entered(volume);
        }

        Lineage.NoteDownNodes(state);
        foreach (ChosenVolume chosen in Promises.Committed(batch, state))
        {
            if (DiskOf(chosen.Node)?.Volumes.GetValueOrDefault(chosen.Name) is not { } held) continue;

            // A claim may name a newer generation than its node has, until it follows that data.
            if (held.Identity.Id == chosen.Identity.Id && held.Identity.Satisfies(chosen.Identity)) Lineage.GoOnWith(held.Content);
        }
    }

    /// <summary>Says what is not as it should be after the calm, or returns null.</summary>
    public string? Find(StoreSnapshot state)
    {
        foreach (VolumeRecord volume in state.Volumes)
        {
            // A machine that has left takes its volumes along, unless all of a group can fail over.
            if (volume.Move is null && DiskOf(volume.NodeId) is null
                && state.VolumesOfNode(volume.NodeId).Any(static one => !one.IsGuarded)) continue;

            // A return waits for its node unless a task needs the volume. RecoveryChecks removes that node.
            if (volume.Phase == VolumePhase.Returning && DiskOf(volume.NodeId) is null) continue;

            // The operator has to decide about these. RecoveryChecks sees to it that the decision helps.
            if (volume.Move is null && NeedsOperator(state, volume)) continue;

            // Whether the awaited member may be unavailable is checked with its slot.
            if (volume is { Phase: VolumePhase.Copying, IsDone: true } && IsMoveHeld(state, volume)) continue;
            bool isBlocked = volume.Event is { Action: VolumeEvent.Blocked };
            if (volume.Move is not null || (volume.IsClosed && !isBlocked) || (volume.KeepsTasks && !isBlocked))
                return $"volume {volume.Name} is {volume.Phase}: {volume.Event?.Message} {volume.Error}";
            if (!volume.IsClosed
                && volume.Holders.Any(holder => (holder.IsLeaving || holder.RetireAs.Length > 0) && DiskOf(holder.NodeId) is not null))
                return $"a holder of volume {volume.Name} has not tidied up";
            if (state.GetNode(volume.NodeId) is not { Status.State: NodeState.Ready, Description: { SnapshotLack: "", CopiesVolumes: true } }
                || volume.NeedsRestart) continue;
            int able = state.Nodes.Count(node => node.Id != volume.NodeId && node.Description.CopiesVolumes
                && GlobalChecks.IsAvailable(state, node.Id));
            int complete = volume.Holders.Count(holder => CopiesOn(holder.NodeId, volume).Any());
            if (complete < Math.Min(able, volume.Policy.Copies - 1))
                return $"volume {volume.Name} has {complete} copies";
        }

        return null;
    }

    /// <summary>A node that is back has what a failover has left behind on it.</summary>
    public void CheckKept()
    {
        foreach (LostWrites lost in _lost)
        {
            if (_world.Agents.FirstOrDefault(agent => agent.Contents == lost.Disk) is not { } node) continue;

            // After a restore, a rejoin or a release, the data may have another name, or still be a volume.
            bool isSameNode = node.Id == lost.Loss.NodeId && _world.History.Head.Incarnation == lost.Incarnation
                && _world.History.Head.GetVolume(lost.Record) is not null;
            if (!isSameNode && !lost.WasLive) continue;
            bool isKept = isSameNode
                ? lost.Disk.SnapshotsOf(lost.Volume).GetValueOrDefault(lost.Loss.Snapshot)?.Content == lost.Content
                : Lineage.HasCopyOf(lost.Content) || !Promises.IsPromised(lost.Content.Origin)
                    || Lineage.LatestOf(lost.Content.Origin).Includes(lost.Content);
            _world.Counts.Add("volume: lost writes kept");
            BreachException.Require(
                isKept, Breach.LossNotKept, $"{node.Name} has no snapshot {lost.Loss.Snapshot} with {lost.Content} of {lost.Volume}");
        }
    }

    /// <summary>Returns the complete replicas of the volume on a node, the oldest first.</summary>
    public IEnumerable<(CopyStamp Stamp, StoredSnapshot Snapshot)> CopiesOn(NodeId node, VolumeRecord volume) =>
        (DiskOf(node)?.SnapshotsOf(volume.Name) ?? [])
            .Where(one => volume.Identity.IsNone || one.Value.Volume.Identity.Id == volume.Identity.Id)
            .Select(one => (Stamp: CopyStamp.Parse(volume.Id, one.Key), one.Value))
            .Where(static one => !one.Stamp.IsNone && !one.Stamp.IsDraft).OrderBy(static one => one.Stamp);

    public DiskContents? DiskOf(NodeId node) => node.IsNone ? null : _world.Agents.FirstOrDefault(agent => agent.Id == node)?.Contents;

    private static bool IsMoveHeld(StoreSnapshot state, VolumeRecord volume) =>
        state.TasksOfNode(volume.NodeId)
            .Where(static task => task.Hold.StartsWith("the move of", StringComparison.Ordinal))
            .SelectMany(task => VolumeGroup.RecordsOf(state, task))
            .Any(held => held.Id == volume.Id || (!held.Group.IsNone && held.Group == volume.Group));

    private static bool Writes(AgentNode node, string name, Content origin) =>
        node.Disk?.IsWritten(name) == true && node.Contents.Volumes[name].Content.Origin == origin;

    /// <summary>A restored cluster cannot wait for a node that it does not know, or that a user has removed from it.</summary>
    private bool IsOutsider(AgentNode node)
    {
        if (!_beforeRestore.Contains(node.Id) || _world.History.Head.GetNode(node.Id) is not null) return false;
        _world.Counts.Add("exempt: a writer outside the restored cluster");
        return true;
    }

    private bool NeedsOperator(StoreSnapshot state, VolumeRecord volume)
    {
        if (state.VolumeClaimsOfNode(volume.NodeId).Any(static claim => claim.IsUnconfirmed)) return true;
        if (state.VolumesOfNode(volume.NodeId).Any(static one => one.IsUnconfirmed)) return true;
        if (volume.Phase == VolumePhase.Removing) return volume.Holders.Any(holder => DiskOf(holder.NodeId) is null);
        IEnumerable<(string Name, VolumeIdentity Identity)> expected = state.VolumeClaimsOfNode(volume.NodeId)
            .Select(static claim => (claim.Key.Volume, claim.Identity)).Append((volume.Name, volume.Identity));
        return DiskOf(volume.NodeId) is { } disk
            && expected.Any(one => disk.Volumes.GetValueOrDefault(one.Name)?.Identity.Satisfies(one.Identity) != true);
    }

    private void Arrived(StoreSnapshot state, VolumeRecord before, VolumeRecord after)
    {
        BreachException.Require(_arrived.Remove((after.NodeId, after.Name), out StoredVolume? arrived), Breach.WritesLost,
            $"{after.NodeName} becomes the home of {after.Name} without having it");
        Content content = arrived!.Content, latest = Lineage.LatestOf(content.Origin);
        if (!before.Move!.IsFailover || after.Loss is { IsNothingLost: true })
        {
            Content? lacking = Lineage.FindLacking(arrived);
            BreachException.Require(lacking is null, Breach.WritesLost, $"{after.Name} has moved with {content}, without {lacking}");
            if (before.Move.IsFailover) _world.Counts.Add("volume: failover without loss");
        }

        Lineage.GoOnWith(content);
        if (!before.Move.IsFailover) return;
        BreachException.Require(after.Loss is not null && after.Loss != before.Loss, Breach.WritesLost, $"{after.Name} fails over silently");
        AgentNode? former = _world.Agents.FirstOrDefault(agent => agent.Id == before.NodeId);
        BreachException.Require(
            former is null || !Writes(former, after.Name, content.Origin), Breach.TwoWriters,
                $"{after.Name} fails over while {former?.Name} writes to it");
        if (content.Includes(latest) || former?.Contents.Offers(latest) != true) return;
        bool wasLive = before.SealedEpoch == 0 && former.Contents.Volumes.GetValueOrDefault(after.Name)?.Content == latest;
        _lost.Add(new(former.Contents, after.Id, after.Name, after.Loss!, latest, state.Incarnation, wasLive));
    }

    /// <summary>
    /// A copy is within reach if its node is up and has had it since the holders were asked. In a group, it counts only
    /// with the other volumes' copies of the same round.
    /// </summary>
    private void CheckChoice(StoreSnapshot state, VolumeRecord before, VolumeRecord volume)
    {
        VolumeCopy chosen = volume.Move!.Snapshot!;
        ClusterTime asked = _askedAt.GetValueOrDefault(volume.Id);

        // A volume that no task uses with this one any more may still have the group's id, and fails over on its own.
        VolumeRecord[] group =
            [.. state.VolumesOfNode(volume.NodeId).Where(other => other is { Group.IsNone: false, Move: not null } && other.Group == volume.Group)];
        foreach (VolumeHolder holder in before.Holders)
        {
            if (state.GetNode(holder.NodeId) is not { Status.State: not NodeState.Down } node) continue;
            foreach (VolumeCopy copy in InReach(node.Id, volume).Where(copy => group.All(other => InReach(node.Id, other).Any(copy.IsSameRound))))
            {
                BreachException.Require(
                    !copy.Stamp.IsAfter(chosen.Stamp), Breach.OlderCopy,
                    $"{volume.Name} fails over with {chosen.Stamp}, and {node.Name} has {copy.Stamp}");
                BreachException.Require(
                    group.All(other => chosen.IsSameRound(other.Move!.Snapshot!)), Breach.WritesLost,
                    $"{volume.Name} and its group fail over to different rounds, although {node.Name} has a whole one");
                if (group.Length > 1) _world.Counts.Add("volume: a group fails over to one round");
            }
        }

        IEnumerable<VolumeCopy> InReach(NodeId node, VolumeRecord one) => CopiesOn(node, one)
            .Where(copy => copy.Snapshot.ArrivedAt < asked && one.FindHolder(node) is not null)
            .Select(static copy => new VolumeCopy(copy.Stamp, copy.Snapshot.TakenAt));
    }

    private void Trace(ChangeBatch batch, VolumeClaim? before, VolumeClaim claim, bool isDeleted)
    {
        if (!isDeleted && before is { IsUnconfirmed: true } && claim is { IsUnconfirmed: false, NodeId.IsNone: false })
            _world.Counts.Add(before.NodeId == claim.NodeId ? "data: confirmed in place" : "data: found elsewhere after a restore");
        _world.Trace.Line(
            "claim",
            $"v{batch.Version} {claim.Key.Service}.{claim.Key.Slot} {claim.Key.Volume} on {Short.Of(claim.NodeId)}: {claim.Identity}"
                + $"{(claim.IsUnconfirmed ? ", unconfirmed" : "")}{(isDeleted ? ", deleted" : "")}");
    }

    private void Trace(ChangeBatch batch, VolumeRecord? before, VolumeRecord volume)
    {
        bool isNews = volume.Event is not null && volume.Event != before?.Event;
        if (isNews) _world.Counts.Add($"volume: {volume.Event!.Action}");
        if (volume.Phase != before?.Phase) _world.Counts.Add($"volume: {volume.Phase}");
        string holders = string.Join(", ", volume.Holders.Select(static holder =>
            $"{Short.Of(holder.NodeId)} {holder.Copy?.Stamp.Epoch}-{holder.Copy?.Stamp.Number} "
                + $"{holder.RetireAs}{(holder.IsLeaving ? " leaving" : "")}"));
        _world.Trace.Line(
            "volume",
            $"v{batch.Version} {volume.Name} on {Short.Of(volume.NodeId)}, epoch {volume.Epoch}: {volume.Phase}{(volume.IsDone ? ", done" : "")}"
                + $"{(volume.LostAt.IsNone ? "" : ", lost")}{(volume.IsGuarded ? ", guarded" : "")}{(volume.IsUnconfirmed ? ", unconfirmed" : "")} "
                + $"[{holders}] {volume.Error} {(isNews ? volume.Event!.Message : "")}");
    }

    /// <param name="WasLive">False if the node had sealed the volume for a move, or had been told to.</param>
    private sealed record LostWrites(
        DiskContents Disk, VolumeId Record, string Volume, VolumeLoss Loss, Content Content, ulong Incarnation, bool WasLive);
}
