using Cluster.Control.Orchestrator;

namespace Cluster.Control.Members;

/// <summary>Answers what the maintenance of one node means for the members that run on it.</summary>
public sealed class NodeMembers(StoreView view, NodeRecord node)
{
    /// <summary>Whether the node runs a member on which others may count.</summary>
    public bool AreAny => Sets.Any(static set => set.Members.Count > 1);

    private IEnumerable<MemberSet> Sets =>
        MemberSet.Of(
            view,
            view.TasksOfNode(node.Id)
                .Where(static task => task.IsCurrent())
                .Select(static task => task.ServiceId)
                .Distinct()
                .Select(view.GetService)
                .OfType<ServiceRecord>()
        );

    /// <summary>Says what a restart of the node has to wait for, or returns null.</summary>
    /// <param name="keepsTasks">Whether the restart itself stops no members. It still risks them.</param>
    public string? FindRestartObstacle(bool keepsTasks)
    {
        foreach (MemberSet set in Sets.Where(set => !set.HasOnly(node.Id)))
        {
            Member[] own = [.. OnNode(set)];
            if (set.FindWait([.. own.Select(static member => member.Key)]) is { } wait)
            {
                return $"the restart of {node.Name} {wait.Text}";
            }

            if (
                !keepsTasks
                && own.Length > set.MaxUnavailable
                && Array.Exists(own, static member => member.IsAvailable)
            )
            {
                return $"the restart of {node.Name} would stop {MemberSet.NamesOf(own)} at once, unless it is drained first: "
                    + set.DescribeLimit(own[0].Service, set.MaxUnavailable, own.Length);
            }
        }

        return null;
    }

    /// <summary>Names the members that a drain can only put beside another one.</summary>
    public IEnumerable<string> DescribeDrain()
    {
        foreach (MemberSet set in Sets)
        {
            Member[] own = [.. OnNode(set)];
            NodeRecord[] others = [.. set.SuitableNodes().Where(other => other.Id != node.Id && other.IsAvailable())];
            int free = others.Count(other => set.Members.All(member => member.Task.NodeId != other.Id));
            if (others.Length > 0 && free < own.Length)
            {
                yield return $"no free node is left for {MemberSet.NamesOf(own)}: a member that moves will share a node with another. "
                    + $"When {node.Name} is active again, 'cluster service rebalance {own[0].Service.Spec.Name}' separates them";
            }
        }
    }

    private IEnumerable<Member> OnNode(MemberSet set) => set.Members.Where(member => member.Task.NodeId == node.Id);
}
