using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// The last part of a run with volumes. Once every node may run every task, a service whose data is on a node must run
/// by itself, and the others after the commands that their tasks name. Then the replicas must advance, and no stale
/// volume may be left.
/// </summary>
internal sealed class RecoveryChecks(SimulationWorld world, DataChecks data, VolumeOperator volumeOperator)
{
    /// <summary>Enough for a lease to end and a failover to follow.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(75);

    private readonly ClusterTime _began = world.Queue.Now;
    private ClusterTime _actedAt = world.Queue.Now;

    /// <summary>Takes the operator's next step. Says what has yet to come right, or returns null.</summary>
    public string? Find(StoreSnapshot state)
    {
        if (!world.Workload.IsQuiet || world.Workload.RemoveObstacles(state))
        {
            _actedAt = world.Queue.Now;
            return "the operator is at work";
        }

        TaskRecord[] waiting = VolumeOperator.WaitingTasks(state);
        if (waiting.Length == 0)
        {
            return state.Volumes.Select(volume => FindOldReplica(state, volume)).FirstOrDefault(IsWrong)
                ?? state.VolumeClaims.Select(FindStaleVolume).FirstOrDefault(IsWrong);
        }

        if (world.Queue.Now - _actedAt >= Patience)
        {
            Help(state, waiting);
        }

        return $"{Short.Of(state, waiting[0])} waits: {waiting[0].Status.Error}";
    }

    private static bool IsWrong(string? finding) => finding is not null;

    private void Help(StoreSnapshot state, TaskRecord[] waiting)
    {
        _actedAt = world.Queue.Now;
        foreach (TaskRecord task in waiting.DistinctBy(static task => task.ServiceId))
        {
            AgentNode? holder = world.Agents.FirstOrDefault(agent => HasAllData(state, agent, task));
            BreachException.Require(
                holder is null,
                Breach.NotConverged,
                $"{Short.Of(state, task)} waits although {holder?.Name} has its newest data: {task.Status.Error}"
            );
            if (volumeOperator.FollowExplanation(state, task))
            {
                world.Counts.Add("data: an explanation is followed after the faults");
            }
        }
    }

    /// <summary>A volume that has only arrived may be from a move that failed, so a user has to adopt it.</summary>
    private bool HasAllData(StoreSnapshot state, AgentNode node, TaskRecord task) =>
        DataPromises
            .KeysOf(state, task)
            .All(key =>
                data.Promises.Of(key) is { } origin
                && node.Contents.Volumes.GetValueOrDefault(key.Volume) is { NextGeneration: 0 } volume
                && volume.Content == data.Lineage.LatestOf(origin)
                && volume.Identity.Satisfies(state.GetVolumeClaim(key)?.Identity ?? default)
            );

    private string? FindOldReplica(StoreSnapshot state, VolumeRecord volume)
    {
        bool canReplicate =
            volume is { HasCopies: true, NeedsRestart: false }
            && state.GetNode(volume.NodeId)
                is { Status.State: NodeState.Ready, Description: { SnapshotLack: "", CopiesVolumes: true } };
        StoredVolume? primary = data.DiskOf(volume.NodeId)?.Volumes.GetValueOrDefault(volume.Name);
        if (!canReplicate || primary is null || !primary.Identity.Satisfies(volume.Identity))
        {
            return null;
        }

        // The other volumes of a stopped service may be missing, and then nothing happens to the group.
        bool isInUse = world.Agents.Any(agent => agent.Id == volume.NodeId && agent.Disk!.IsWritten(volume.Name));
        foreach (VolumeHolder holder in isInUse ? volume.Holders : [])
        {
            StoredSnapshot? newest = data.CopiesOn(holder.NodeId, volume).LastOrDefault().Snapshot;
            if (newest is null || newest.TakenAt < _began || !primary.Content.Includes(newest.Content))
            {
                return $"the replica of {volume.Name} on {Short.Of(holder.NodeId)} does not advance";
            }
        }

        return null;
    }

    private string? FindStaleVolume(VolumeClaim claim)
    {
        string name = claim.Key.Volume;
        StoredVolume? primary = data.DiskOf(claim.NodeId)?.Volumes.GetValueOrDefault(name);
        if (claim.Identity.IsNone || primary is null || !primary.Identity.Satisfies(claim.Identity))
        {
            return null;
        }

        AgentNode? other = world.Agents.FirstOrDefault(agent =>
            agent.Id != claim.NodeId
            && agent.Contents.Volumes.GetValueOrDefault(name)?.Content.Origin == primary.Content.Origin
        );
        return other is null ? null : $"{other.Name} still has a stale volume {name}";
    }
}
