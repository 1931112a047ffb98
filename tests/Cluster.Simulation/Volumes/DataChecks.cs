using Cluster.Model.Ids;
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
internal sealed class DataChecks(SimulationWorld world)
{
    /// <summary>For each origin, the state with which the next task must begin.</summary>
    private readonly Dictionary<Content, Content> _latest = [];

    private readonly Dictionary<VolumeId, Content> _origins = [];
    private readonly Dictionary<VolumeId, ClusterTime> _askedAt = [];
    private readonly List<(AgentNode Node, SimulatedDisk Disk, string Volume, string Snapshot,
        Content Content)> _lost = [];

    public void Written(Content content) => _latest[content.Origin] = content;

    /// <summary>A container has started with the volume, and has not written yet.</summary>
    public void Opened(AgentNode node, string volume, TaskId task)
    {
        if (node.Disk?.Volumes.GetValueOrDefault(volume) is not { } content) return;
        AgentNode? other = world.Agents.FirstOrDefault(one => one != node && one.Disk is { } disk
            && disk.Volumes.GetValueOrDefault(volume)?.Origin == content.Origin && disk.IsWritten(volume));
        BreachException.Require(
            other is null, Breach.TwoWriters,
                $"{node.Name} starts {Short.Of(task)} with {volume} while {other?.Name} writes to its copy");
        Content latest = _latest.GetValueOrDefault(content.Origin, content);
        BreachException.Require(
            latest == content, Breach.WritesLost,
            $"{node.Name} starts {Short.Of(task)} with write {content.Writes} of {volume}, and the last one is {latest.Writes}");
        if (world.History.Head.FindVolume(node.Id, volume) is not { Phase: not VolumePhase.Removing } record) return;
        BreachException.Require(
            _origins.TryAdd(record.Id, content.Origin) || _origins[record.Id] == content.Origin, Breach.WritesLost,
            $"{node.Name} starts {Short.Of(task)} with a new volume in place of {volume}");
    }

    public void Restored(AgentNode node, string volume, StoredSnapshot snapshot)
    {
        BreachException.Require(snapshot.IsSound, Breach.WritesLost,
            $"{node.Name} restores a copy of {volume} that was made of files in use");
        BreachException.Require(
            node.Disk!.Volumes.GetValueOrDefault(volume) is not { } present
                || present.Origin == snapshot.Content.Origin,
            Breach.VolumeOverwritten, $"{node.Name} replaces another volume called {volume}");
    }

    public void Check(ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (change.After is not VolumeRecord volume) continue;
            VolumeRecord? before = change.Before as VolumeRecord;
            Trace(batch, before, volume);
            if (DiskOf(volume.NodeId)?.Volumes.GetValueOrDefault(volume.Name) is { } content)
                _origins.TryAdd(volume.Id, content.Origin);
            if (before is null) continue;
            if (before.NodeId != volume.NodeId) Arrived(before, volume);
            if (volume.Phase == VolumePhase.Asking && before.Epoch != volume.Epoch)
                _askedAt[volume.Id] = world.Queue.Now;
            if (volume.Move is { IsFailover: true } && before.Move is null) CheckChoice(state, volume);
            if (volume.Phase != before.Phase) world.Volumes!.Entered(volume);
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
            bool isBlocked = volume.Event is { Action: VolumeEvent.Blocked };
            if (volume.Move is not null || (volume.IsClosed && !isBlocked) || (volume.KeepsTasks && !isBlocked))
                return $"volume {volume.Name} is {volume.Phase}: {volume.Event?.Message} {volume.Error}";
            if (volume.Holders.Any(static holder => holder.IsLeaving || holder.RetireAs.Length > 0) && !volume.IsClosed)
                return $"a holder of volume {volume.Name} has not tidied up";
            if (state.GetNode(volume.NodeId) is not { Status.State: NodeState.Ready, Description.SnapshotLack: "" }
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
        foreach ((AgentNode node, SimulatedDisk disk, string volume, string snapshot, Content content) in _lost)
        {
            if (node.Disk != disk) continue;
            world.Counts.Add("volume: lost writes kept");
            BreachException.Require(
                disk.SnapshotsOf(volume).GetValueOrDefault(snapshot)?.Content == content, Breach.LossNotKept,
                $"{node.Name} has no snapshot {snapshot} with write {content.Writes} of {volume}");
        }
    }

    private void Arrived(VolumeRecord before, VolumeRecord after)
    {
        if (DiskOf(after.NodeId) is not { } disk) return; // the machine has left meanwhile
        Content? content = disk.Volumes.GetValueOrDefault(after.Name);
        BreachException.Require(content is not null, Breach.WritesLost,
            $"{after.NodeName} becomes the home of {after.Name} without having it");
        Content latest = _latest.GetValueOrDefault(content!.Origin, content);
        if (after.Loss is not { } loss || loss == before.Loss)
        {
            BreachException.Require(
                latest == content, Breach.WritesLost,
                    $"{after.Name} has moved with write {content.Writes}, and the last one is {latest.Writes}");
            return;
        }

        AgentNode? former = world.Agents.FirstOrDefault(agent => agent.Id == before.NodeId);
        BreachException.Require(
            former?.Disk!.IsWritten(after.Name) != true, Breach.TwoWriters,
                $"{after.Name} fails over while {former?.Name} writes to it");
        if (latest != content && former is not null)
            _lost.Add((former, former.Disk!, after.Name, loss.Snapshot, latest));
        _latest[content.Origin] = content;
    }

    /// <summary>A copy is within reach if its node is up and has had it since the holders were asked.</summary>
    private void CheckChoice(StoreSnapshot state, VolumeRecord volume)
    {
        CopyStamp chosen = volume.Move!.Snapshot!.Stamp;
        ClusterTime asked = _askedAt.GetValueOrDefault(volume.Id);
        foreach (VolumeHolder holder in volume.Holders)
        {
            if (state.GetNode(holder.NodeId) is not { Status.State: not NodeState.Down } node) continue;
            foreach ((CopyStamp stamp, StoredSnapshot snapshot) in CopiesOn(holder.NodeId, volume))
            {
                BreachException.Require(
                    !stamp.IsAfter(chosen) || snapshot.ArrivedAt >= asked, Breach.OlderCopy,
                    $"{volume.Name} fails over with {chosen}, and {node.Name} has {stamp}");
            }
        }
    }

    private IEnumerable<(CopyStamp Stamp, StoredSnapshot Snapshot)> CopiesOn(NodeId node, VolumeRecord volume) =>
        (DiskOf(node)?.SnapshotsOf(volume.Name) ?? [])
            .Select(one => (Stamp: CopyStamp.Parse(volume.Id, one.Key), one.Value))
            .Where(static one => !one.Stamp.IsNone && !one.Stamp.IsDraft).OrderBy(static one => one.Stamp);

    private SimulatedDisk? DiskOf(NodeId node) => world.Agents.FirstOrDefault(agent => agent.Id == node)?.Disk;

    private void Trace(ChangeBatch batch, VolumeRecord? before, VolumeRecord volume)
    {
        bool isNews = volume.Event is not null && volume.Event != before?.Event;
        if (isNews) world.Counts.Add($"volume: {volume.Event!.Action}");
        if (volume.Phase != before?.Phase) world.Counts.Add($"volume: {volume.Phase}");
        string holders = string.Join(", ", volume.Holders.Select(static holder =>
            $"{Short.Of(holder.NodeId)} {holder.Copy?.Stamp.Epoch}-{holder.Copy?.Stamp.Number} "
                + $"{holder.RetireAs}{(holder.IsLeaving ? " leaving" : "")}"));
        world.Trace.Line(
            "volume",
            $"v{batch.Version} {volume.Name} on {Short.Of(volume.NodeId)}, epoch {volume.Epoch}: {volume.Phase}{(volume.IsDone ? ", done" : "")}"
                + $"{(volume.LostAt.IsNone ? "" : ", lost")} [{holders}] {volume.Error} {(isNews ? volume.Event!.Message : "")}");
    }
}
