using Cluster.Control.Volumes;

namespace Cluster.Control.NodeFailures;

/// <summary>Reads from the result of a <see cref="Rehearsal"/> what becomes of each local volume and its data.</summary>
internal sealed class VolumeOutcomes(LeaderView leader, StoreView after, bool hasQuorum)
{
    private readonly StoreView _before = leader.State;

    public IEnumerable<VolumeForecast> Find(IReadOnlyList<NodeRecord> failed)
    {
        HashSet<NodeId> lost = [.. failed.Select(static node => node.Id)];
        IEnumerable<NodeId> primaries = _before.Volumes.Where(IsAffected).Select(static volume => volume.NodeId);
        foreach (VolumeGroup group in lost.Union(primaries).Order().SelectMany(id => VolumeGroup.OfNode(_before, id)))
        {
            ServiceRecord[] users = [.. group.Services(_before)];
            foreach (string name in group.Names)
            {
                VolumeRecord? record = _before.FindVolume(group.Home, name);
                VolumeForecast volume = new(name, VolumeTexts.NameOf(_before, group.Home), VolumeEffect.Unavailable)
                {
                    Services = [.. users.Select(static service => service.Id)],
                    IsOfClone = users.Length > 0 && users.All(_before.IsOfClone),
                    Interval = record is { HasCopies: true } ? record.Policy.Every : TimeSpan.Zero,
                };
                if (lost.Contains(group.Home))
                {
                    yield return WithoutPrimary(volume, group, record);
                }
                else if (record is not null && IsAffected(record))
                {
                    yield return volume with
                    {
                        Effect = IsFenced(record) ? VolumeEffect.Fenced : VolumeEffect.LosesReplica,
                        Source = DataSource.Primary,
                        Loss = TimeSpan.Zero,
                    };
                }
            }
        }

        bool IsAffected(VolumeRecord volume)
        {
            bool losesReplica = volume.Holders.Any(holder => !holder.IsLeaving && lost.Contains(holder.NodeId));
            return volume.IsLeased && after.IsUp(volume.NodeId) && (losesReplica || IsFenced(volume));
        }
    }

    private bool IsFenced(VolumeRecord volume) => !hasQuorum && WitnessRules.IsFencedWithoutQuorum(after, volume);

    private VolumeForecast WithoutPrimary(VolumeForecast volume, VolumeGroup group, VolumeRecord? record)
    {
        if (record is null || FindNewestReplica(record) is not { } replica)
        {
            ClusterTime? backup = LastBackup.Find(_before, group.Home, volume.Name);
            return volume with
            {
                Source = backup is null ? DataSource.None : DataSource.Backup,
                Loss = leader.Now - backup,
                Reasons =
                [
                    record is { HasCopies: true } ? "no remaining node has a complete replica" : "it is not replicated",
                ],
            };
        }

        volume = volume with
        {
            Source = DataSource.Replica,
            Loss = replica.Age,
            Reasons =
                replica.State == ReplicaState.Stale
                    ? [$"the replica on {replica.NodeName} is stale: {replica.Reason}"]
                    : [],
        };
        VolumeRecord result = after.GetVolume(record.Id) ?? record;
        if (after.IsUp(result.NodeId))
        {
            return volume with { Effect = VolumeEffect.FailsOver, Target = result.NodeName };
        }

        return FindObstacle(group, result, replica) is { } obstacle
            ? volume with
            {
                Reasons = [obstacle, .. volume.Reasons],
            }
            : volume with
            {
                Effect = VolumeEffect.Idle,
            };
    }

    private ReplicaHealth? FindNewestReplica(VolumeRecord volume) =>
        leader
            .Volumes[volume.Id]
            .Replicas.Where(replica =>
                after.IsUp(replica.NodeId) && CopyOf(volume, replica)?.Stamp.Epoch >= volume.RestoredEpoch
            )
            .MaxBy(replica => CopyOf(volume, replica)!.Stamp);

    private VolumeCopy? CopyOf(VolumeRecord volume, ReplicaHealth replica) =>
        leader.Volumes[volume.Id].Volume.FindHolder(replica.NodeId)?.Copy;

    /// <summary>Says why a volume with a replica has not failed over. Null if it would once a task needs it.</summary>
    private string? FindObstacle(VolumeGroup group, VolumeRecord volume, ReplicaHealth replica)
    {
        if (!hasQuorum)
        {
            return "without quorum, no volume fails over";
        }

        if (volume.Event is { Action: VolumeEvent.Blocked } blocked)
        {
            return blocked.Message;
        }

        if (volume.LostAt.IsNone || volume.IsClosed || group.IsUnconfirmed(after))
        {
            return "it is not ready to fail over: see 'cluster volume ls'";
        }

        if (
            group.Names.FirstOrDefault(name => after.FindVolume(group.Home, name) is not { LostAt.IsNone: false }) is
            { } other
        )
        {
            return $"it is used together with volume {other}, which cannot fail over";
        }

        return FailoverRules.FindStaleness(volume, CopyOf(volume, replica)!, replica.NodeName);
    }
}
