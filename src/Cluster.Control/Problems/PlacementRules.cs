using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Model.Placement;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds tasks that keep running on a node that their constraints exclude, because no other node takes them.</summary>
internal static class PlacementRules
{
    /// <summary>Covers moving a label from one node to another.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    public static Symptom? Find(Situation situation, ServiceFacts facts)
    {
        StoreView view = situation.View;
        ServiceRecord service = facts.Service;
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            return null;
        }

        // A misplaced task keeps an update open, so the tasks of all other services need not be read.
        if (
            service
            is not { Update.IsOpen: true, Spec: { Mode: ServiceMode.Replicated, Placement.Constraints.IsEmpty: false } }
        )
        {
            return null;
        }

        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        NodeRecord? node = view.TasksOfService(service.Id)
            .Where(task => TaskHandover.IsMisplaced(view, task, constraints))
            .Select(task => view.GetNode(task.NodeId)!)
            .MinBy(static one => one.Name, StringComparer.Ordinal);
        if (node is null)
        {
            return null;
        }

        bool hasOtherNode = view.Nodes.Any(other => other.IsAvailable() && constraints.Matches(other));
        if (hasOtherNode && !view.TasksOfService(service.Id).Any(GetsNoNode))
        {
            return null;
        }

        string name = service.Spec.Name;
        ConstraintExpression[] unmet = [.. constraints.Unmet(node)];
        string reason =
            $"{node.Name} does not meet {ConstraintAdvice.Name(unmet)}, "
            + "and no other node can take the task, so it is not replaced if it stops; "
            + ConstraintAdvice.Of(unmet, node, name, view.Nodes);
        return Symptom
            .Of(ProblemKinds.MisplacedTask, service)
            .Says($"service {name} runs on a node that its constraints exclude", reason, $"cluster explain {name}") with
        {
            Grace = Grace,
            Causes = [.. DeployRules.AsCause(facts)],
        };
    }

    /// <summary>A task that waits while its volume moves is making progress.</summary>
    private static bool GetsNoNode(TaskRecord task) =>
        SchedulerLoop.IsPending(task) && task.Status is { Error.Length: > 0, Cause: not TaskCause.AwaitingVolume };
}
