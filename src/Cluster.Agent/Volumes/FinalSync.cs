using Cluster.Agent.Tasks;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The last replication before the machine shuts down. Once the tasks of a volume have stopped, its primary takes a
/// final snapshot, and waits until a replica has it or nothing suggests that one will. Deterministic.
/// </summary>
/// <param name="gracePeriod">The longest stop grace period of the tasks that have to stop first.</param>
internal sealed class FinalSync(AgentEvent.MachineStopping stopping, TimeSpan gracePeriod, ClusterTime began)
{
    private readonly ClusterTime _deadline =
        began
        + (gracePeriod < FinalSyncLimits.MaxGracePeriod ? gracePeriod : FinalSyncLimits.MaxGracePeriod)
        + FinalSyncLimits.Timeout;

    private readonly SortedDictionary<VolumeId, VolumeAdvice> _advice = [];
    private ClusterTime _managersTimeoutAt = began + FinalSyncLimits.ManagersTimeout;
    private bool _hasEnded;

    public ClusterTime?[] Wakes => _hasEnded ? [] : [_deadline, _managersTimeoutAt];

    public void Answered(IEnumerable<VolumeAdvice> advice, ClusterTime now)
    {
        _managersTimeoutAt = now + FinalSyncLimits.ManagersTimeout;
        foreach (VolumeAdvice one in advice)
        {
            _advice[one.Id] = one;
        }
    }

    /// <summary>Returns the snapshot after which nothing has written to the volume or will, or none.</summary>
    public CopyStamp FinalSnapshotOf(VolumeStateMachine volume) => IsShared(volume) ? default : volume.FinalSnapshot;

    /// <summary>Returns the result for each volume, once, when the machine need not wait any longer.</summary>
    /// <param name="primaries">The replicated volumes whose primary is this node.</param>
    public IReadOnlyList<FinalSyncResult>? TryEnd(IEnumerable<VolumeStateMachine> primaries, ClusterTime now)
    {
        if (_hasEnded)
        {
            return null;
        }

        List<FinalSyncResult> results = [];
        foreach (VolumeStateMachine volume in primaries)
        {
            if (Judge(volume, now) is not { } outcome)
            {
                return null;
            }

            results.Add(new(volume.Assignment.Name, outcome));
        }

        _hasEnded = true;
        return results;
    }

    /// <summary>Returns null while it is worth waiting.</summary>
    private FinalSyncOutcome? Judge(VolumeStateMachine volume, ClusterTime now)
    {
        VolumeAdvice? advice = _advice.GetValueOrDefault(volume.Assignment.Id);
        bool hasSnapshot = !volume.FinalSnapshot.IsNone;

        // The leader wants the next snapshot when a replica has the newest one. Leaders of all versions say that.
        if (hasSnapshot && advice is { WantsSnapshot: true } && advice.Newest == volume.FinalSnapshot)
        {
            return IsShared(volume) ? FinalSyncOutcome.StillInUse : FinalSyncOutcome.Replicated;
        }

        if (now >= _deadline)
        {
            return volume.WantsFinalSnapshot ? FinalSyncOutcome.TimedOut : FinalSyncOutcome.StillInUse;
        }

        // Tasks that are stopping get their grace period in any case.
        if (!volume.WantsFinalSnapshot)
        {
            return null;
        }

        if (now >= _managersTimeoutAt)
        {
            return FinalSyncOutcome.NoManagers;
        }

        if (advice is { AreReplicasDown: true })
        {
            return FinalSyncOutcome.NoReplica;
        }

        VolumeStatus status = volume.Status();
        bool cannotTakeSnapshot = status.IsMissing || status.Error.Length > 0;
        return !hasSnapshot && volume.Operation is null && cannotTakeSnapshot ? FinalSyncOutcome.NoSnapshot : null;
    }

    private bool IsShared(VolumeStateMachine volume) => stopping.StandaloneVolumes.Contains(volume.Assignment.Name);
}

/// <summary>How long a final sync may hold up a shutdown. TimeoutStopSec of the systemd unit must cover it.</summary>
public static class FinalSyncLimits
{
    /// <summary>The time for the snapshots and their transfer, in addition to the tasks' grace period.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>A longer grace period takes its time from <see cref="Timeout"/>.</summary>
    public static readonly TimeSpan MaxGracePeriod = TimeSpan.FromMinutes(2);

    /// <summary>Enough to find another manager and elect a leader. Otherwise the managers are shutting down too.</summary>
    public static readonly TimeSpan ManagersTimeout = TimeSpan.FromSeconds(15);

    public static TimeSpan Total => MaxGracePeriod + Timeout;
}

public sealed record FinalSyncResult(string Volume, FinalSyncOutcome Outcome);

public enum FinalSyncOutcome
{
    /// <summary>A replica has everything that was written.</summary>
    Replicated,

    /// <summary>A container could still write: a standalone one, or a task that did not stop.</summary>
    StillInUse,

    /// <summary>The volume is missing, or the snapshot has failed several times.</summary>
    NoSnapshot,

    /// <summary>The nodes of all replicas are down.</summary>
    NoReplica,

    /// <summary>No majority of the managers has responded.</summary>
    NoManagers,

    TimedOut,
}
