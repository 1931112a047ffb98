using Cluster.Agent.Tasks;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Keeps the volumes of one <see cref="VolumeAssignment.Group"/> in step. The primary takes their snapshots in one pause. A
/// replica fetches them together, and keeps its last whole round until the next is whole. Deterministic.
/// </summary>
internal sealed class ReplicationRounds
{
    private readonly VolumeStateMachine[] _members;

    private ReplicationRounds(VolumeStateMachine[] members) => _members = members;

    /// <summary>Until then, nobody knows which round is whole.</summary>
    public bool AreAllListed => _members.All(static member => member.WasListed);

    /// <summary>Gives each volume that has others in its group their rounds, and returns these.</summary>
    public static List<ReplicationRounds> Assign(IReadOnlyCollection<VolumeStateMachine> volumes)
    {
        List<ReplicationRounds> all =
        [
            .. volumes
                .Where(static one =>
                    one.Assignment
                        is { Group.IsNone: false, Duty: VolumeDuty.Write or VolumeDuty.Follow or VolumeDuty.Answer }
                )
                .GroupBy(static one => (one.Assignment.Group, IsPrimary: one.Assignment.Duty == VolumeDuty.Write))
                .Where(static group => group.Count() > 1)
                .Select(static group => new ReplicationRounds([.. group])),
        ];
        foreach (VolumeStateMachine volume in volumes)
        {
            volume.Rounds = null;
        }

        foreach (ReplicationRounds rounds in all)
        {
            Array.ForEach(rounds._members, member => member.Rounds = rounds);
        }

        return all;
    }

    /// <summary>Whether this node has a usable snapshot of each volume from the same round.</summary>
    public bool IsWhole(VolumeCopy copy) => _members.All(member => member.Usable.Any(copy.IsSameRound));

    /// <summary>Begins the operations that the volumes have held back, if all are ready.</summary>
    public IEnumerable<AgentEffect> Begin(ClusterTime now)
    {
        if (
            _members.Select(static member => member.HeldBack).FirstOrDefault(static held => held is not null)
            is not { } first
        )
        {
            return [];
        }

        return first.Action == VolumeAction.Take
            ? Take(_members.Any(static member => member.HeldBack is { IsFinal: true }), now)
            : Fetch(now);
    }

    private static AgentEffect.StartVolumeOperation Start(
        VolumeStateMachine member,
        VolumeOperation operation,
        ClusterTime now
    )
    {
        member.Begin(operation, now);
        return new(member.Assignment.Id, operation);
    }

    /// <summary>A round is due with its first volume, so the shortest interval applies to all.</summary>
    private AgentEffect[] Take(bool isFinal, ClusterTime now)
    {
        VolumeStateMachine[] taking = Array.FindAll(_members, member => member.TakesPartInRound(isFinal));
        bool isBusy = _members.Any(static member => member.Operation is not null);
        if (isBusy || taking.Length == 0 || !taking.All(member => member.IsReadyForRound(isFinal, now)))
        {
            return [];
        }

        return
        [
            new AgentEffect.StartVolumeRound([
                .. taking.Select(member => Start(member, member.NextSnapshot(isFinal), now)),
            ]),
        ];
    }

    /// <summary>A volume that went ahead could skip the very rounds that a slower one fetches. One that keeps failing holds up none.</summary>
    private AgentEffect[] Fetch(ClusterTime now)
    {
        if (_members.Any(member => !member.KeepsFailing && (member.Operation is not null || member.NotBefore > now)))
        {
            return [];
        }

        return
        [
            .. _members
                .Where(static member => member.HeldBack is not null)
                .Select(member => Start(member, member.HeldBack!, now)),
        ];
    }
}
