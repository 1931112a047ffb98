using Cluster.Control.Problems;
using Cluster.Control.Volumes;

namespace Cluster.Control.NodeFailures;

/// <summary>The state, and what only the leader's memory has. It is immutable, so any thread may use it.</summary>
/// <param name="Volumes">The records in it have the snapshots that the replicas have last reported.</param>
public sealed record LeaderView(
    StoreSnapshot State,
    ClusterTime Now,
    IReadOnlyList<ManagerSignal> Managers,
    IReadOnlyDictionary<VolumeId, VolumeHealth> Volumes
)
{
    /// <summary>Null if the nodes were not asked.</summary>
    public RecordedMemory? Memory { get; init; }

    /// <summary>Must run on the event loop, which owns <paramref name="supervisor"/>.</summary>
    public static LeaderView Capture(
        StoreSnapshot state,
        ClusterTime now,
        IReadOnlyList<ManagerSignal> managers,
        VolumeSupervisor supervisor
    )
    {
        Dictionary<VolumeId, VolumeHealth> volumes = state.Volumes.ToDictionary(
            static volume => volume.Id,
            volume => supervisor.HealthOf(state, volume, now) with { Volume = supervisor.WithCopies(volume) }
        );
        return new(state, now, managers, volumes);
    }

    internal QuorumForecast QuorumWithout(IEnumerable<NodeRecord> nodes)
    {
        HashSet<ulong?> failed = [.. nodes.Select(static node => node.Manager?.RaftMemberId)];
        ManagerSignal[] voters = [.. Managers.Where(static member => member.IsVoter)];
        return new(voters.Length, voters.Count(voter => voter.IsReachable && !failed.Contains(voter.MemberId)));
    }
}
