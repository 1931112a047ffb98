using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds managers that the leader cannot reach.</summary>
public static class QuorumRules
{
    private static readonly ProblemSubject Managers = new(ProblemSubject.Managers, "managers", "managers");

    /// <summary>Raft misses a dead manager first. Its node is marked as down within this many heartbeat periods.</summary>
    private const int GraceHeartbeats = 6;

    private static readonly TimeSpan ShortestGrace = TimeSpan.FromMinutes(1);

    /// <summary>Returns how many more voters can fail without a loss of quorum.</summary>
    public static int CountSpare(IReadOnlyList<ManagerSignal> members)
    {
        int majority = (members.Count(static member => member.IsVoter) / 2) + 1;
        return Math.Max(0, members.Count(static member => member is { IsVoter: true, IsReachable: true }) - majority);
    }

    /// <summary>Returns the problem that a manager reports when it reaches no leader.</summary>
    /// <param name="rejection">Why the other managers refuse this one, or null if they do not.</param>
    /// <param name="unreachable">The names of the managers to which this one cannot connect.</param>
    public static ProblemRecord DescribeLoss(string? rejection, IReadOnlyList<string> unreachable)
    {
        string reason =
            "a majority of the managers must be up and able to reach each other; "
            + "until then containers keep running, but nothing is changed or repaired, "
            + "and tasks stop if their replicated volume loses a replica";
        if (unreachable.Count > 0)
        {
            reason = $"it cannot reach {string.Join(", ", unreachable)}; {reason}";
        }

        return Symptom
            .Of(ProblemKinds.QuorumLost, Managers, stack: null)
            .Critical()
            .Says("this manager reaches no leader", rejection ?? reason, "cluster debug raft")
            .Problem;
    }

    internal static Symptom? Find(Situation situation)
    {
        if (situation.Signals.Managers is not { } members)
        {
            return Symptom.Keep(situation.Known(ProblemKinds.QuorumAtRisk, Managers.Id));
        }

        // A voter without a record is being removed.
        NodeRecord[] unreachable =
        [
            .. members
                .Where(static member => member is { IsVoter: true, IsReachable: false })
                .Select(member => situation.View.FindManager(member.MemberId))
                .OfType<NodeRecord>()
                .OrderBy(static node => node.Name, StringComparer.Ordinal),
        ];
        if (unreachable.Length == 0)
        {
            return null;
        }

        int spare = CountSpare(members);
        string names = string.Join(", ", unreachable.Select(static node => node.Name));
        return Symptom
            .Of(ProblemKinds.QuorumAtRisk, Managers, stack: null)
            .Critical(spare == 0)
            .Says(
                $"quorum is lost if {(spare == 0 ? "one more manager fails" : $"{spare + 1} more managers fail")}",
                $"the leader cannot reach {names}{SuggestNewAddress(unreachable)}",
                "cluster node ls"
            ) with
        {
            Grace = unreachable.All(situation.IsInMaintenance)
                ? situation.Limits.MaintenanceTimeout
                : GraceOf(situation),
            Causes = [.. unreachable.Select(static node => Situation.IdOf(ProblemKinds.NodeDown, node.Id))],
        };
    }

    /// <summary>A manager's agent connects from whatever address it has, but Raft needs the advertised one.</summary>
    private static string SuggestNewAddress(NodeRecord[] unreachable)
    {
        NodeRecord? node = Array.Find(unreachable, static one => one.Status.State == NodeState.Ready);
        return node is null
            ? ""
            : $"; if {node.Name} is no longer at {node.Manager!.Address}, restart its clusterd with --advertise-addr";
    }

    private static TimeSpan GraceOf(Situation situation)
    {
        TimeSpan grace = GraceHeartbeats * situation.View.Cluster!.Spec.HeartbeatPeriod;
        return grace > ShortestGrace ? grace : ShortestGrace;
    }
}
