using Cluster.Control.Members;
using Cluster.Control.Orchestrator;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds sets of members without a primary, operations that their limit holds, and members that share a node.</summary>
internal static class MemberRules
{
    /// <summary>Longer than a usual failover, and still reported within a minute of a power cut.</summary>
    private static readonly TimeSpan PrimaryGrace = TimeSpan.FromSeconds(30);

    /// <summary>Every drain of two members waits for a moment.</summary>
    private static readonly TimeSpan HoldGrace = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan SpreadGrace = TimeSpan.FromMinutes(2);

    public static IEnumerable<Symptom?> Find(Situation situation)
    {
        IEnumerable<ServiceRecord> services = situation.Services.Select(static facts => facts.Service);
        foreach (MemberSet set in MemberSet.Of(situation.View, services.Where(MayHaveProblem)))
        {
            yield return FindMissingPrimary(set);
            yield return FindHold(set);
            yield return FindSharedNode(situation, set);
        }
    }

    /// <summary>Spares reading the tasks of the many services that only have a host name.</summary>
    private static bool MayHaveProblem(ServiceRecord service) =>
        !service.IsHeld && (service.Spec.Replicas > 1 || service.Spec.DeclaresMembers());

    private static Symptom? FindMissingPrimary(MemberSet set)
    {
        if (!set.LacksPrimary)
        {
            return null;
        }

        ServiceRecord service = set.Services.First(static one => one.Spec.Container.PrimaryCheck is not null);
        string name = service.Spec.Name;
        string subject = service.Spec.Members.Group is { Length: > 0 } group
            ? $"member group {group}"
            : $"service {name}";
        return Symptom
            .Of(ProblemKinds.NoPrimary, service)
            .Critical()
            .Says(
                $"{subject} has no primary",
                $"{ServiceHealth.NoPrimary}, so its clients are refused",
                $"cluster service logs {name}"
            ) with
        {
            Grace = PrimaryGrace,
        };
    }

    private static Symptom? FindHold(MemberSet set)
    {
        if (set.Members.FirstOrDefault(static member => member.Task.Hold.Length > 0) is not { } held)
        {
            return null;
        }

        string awaited = set.Unavailable.FirstOrDefault()?.Service.Spec.Name ?? held.Service.Spec.Name;
        return Symptom
            .Of(ProblemKinds.OperationHeld, held.Service)
            .Says(
                $"an operation on service {held.Service.Spec.Name} waits for another member",
                held.Task.Hold,
                $"cluster explain {awaited}"
            ) with
        {
            Grace = HoldGrace,
        };
    }

    /// <summary>More members than nodes is the user's choice, about which the deployment warns.</summary>
    private static Symptom? FindSharedNode(Situation situation, MemberSet set)
    {
        ILookup<NodeId, Member> byNode = set
            .Members.Where(static member => member.Task.HoldsNode())
            .ToLookup(static member => member.Task.NodeId);
        if (byNode.FirstOrDefault(static node => node.Count() > 1) is not { } shared)
        {
            return null;
        }

        NodeRecord[] free = [.. set.SuitableNodes().Where(node => !byNode.Contains(node.Id))];
        if (free.Length == 0)
        {
            return null;
        }

        NodeRecord? usable = Array.Find(free, static node => node.IsAvailable());
        string node = situation.View.GetNode(shared.Key)?.Name ?? "";
        string others = usable is null ? $"node {free[0].Name} is not available" : $"node {usable.Name} has no member";
        string services = string.Join(
            ' ',
            shared.Select(static member => member.Service.Spec.Name).Distinct().Order(StringComparer.Ordinal)
        );
        return Symptom
            .Of(ProblemKinds.MembersShareNode, set.Services[0])
            .Says(
                $"members {MemberSet.NamesOf([.. shared])} share node {node}",
                $"its failure would stop them together; {others}",
                $"cluster service rebalance {services}"
            ) with
        {
            Grace = usable is null ? situation.Limits.MaintenanceTimeout : SpreadGrace,
        };
    }
}
