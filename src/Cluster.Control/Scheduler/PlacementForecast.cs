using Cluster.Control.Allocator;
using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Model.Backups;
using Cluster.Model.Placement;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Predicts, before a deployment is applied, which of its services no node could take, with the reasons from
/// <see cref="PlacementReport"/>. It also predicts which services a change of a node leaves without a node.
/// </summary>
public static class PlacementForecast
{
    /// <summary>
    /// Returns one line for each unschedulable service. Conditions that the deployment may change are ignored: the
    /// stack's own tasks make room for each other, and constraints on other services do not count.
    /// </summary>
    /// <param name="plan">The state after the deployment. It must be discarded afterwards, because the stack's tasks
    /// are removed from it.</param>
    /// <param name="stack">The stack's name.</param>
    public static IReadOnlyList<string> Of(WorkingTransaction plan, string stack)
    {
        ServiceRecord[] services = [.. StackMembers.ServicesOf(plan, stack)];
        foreach (TaskRecord task in services.SelectMany(service => plan.TasksOfService(service.Id)).ToArray()) Remove(plan, task);
        NodeSet load = NodeSet.Of(plan);
        return
        [
            .. services.Where(static service => !service.Removing && (service.Spec.Mode.IsGlobal() || service.Spec.Replicas > 0))
                .OrderBy(static service => service.Spec.Name, StringComparer.Ordinal)
                .Select(service => Explain(plan, service, load) is { } reason ? $"service {service.Spec.Name}: {reason}" : null).OfType<string>(),
        ];
    }

    /// <summary>Returns one line for each service whose constraints only this node met, and that it meets no longer.</summary>
    /// <param name="view">The state before the change.</param>
    /// <param name="changed">The node with its new spec.</param>
    public static IReadOnlyList<string> OfNodeChange(StoreView view, NodeRecord changed)
    {
        if (view.GetNode(changed.Id) is not { } present) return [];
        NodeRecord before = WithWantedRole(present);
        NodeRecord after = WithWantedRole(changed);
        NodeRecord[] others = [.. view.Nodes.Where(node => node.Id != changed.Id && node.IsAvailable()).Select(WithWantedRole)];
        IEnumerable<ServiceSpec> services = view.Services
            .Where(static service => !service.Removing && !BackupLabels.IsTemporary(service.Spec))
            .Select(static service => service.Spec)
            .OrderBy(static service => service.Name, StringComparer.Ordinal);
        List<string> lines = [];
        foreach (ServiceSpec service in services)
        {
            PlacementConstraints constraints = PlacementConstraints.Of(service.Placement);
            bool losesNode = constraints.Matches(before) && !constraints.Matches(after);
            if (!losesNode || others.Any(constraints.Matches)) continue;
            ConstraintExpression[] unmet = [.. constraints.Unmet(after)];
            string effect = service.Mode == ServiceMode.Global ? $"stops on {after.Name}" : "can start no new task";
            lines.Add(
                $"service {service.Name} {effect}: {after.Name} no longer meets {ConstraintAdvice.Name(unmet)}, "
                    + $"and no other available node meets its constraints; {ConstraintAdvice.Of(unmet, after, service.Name, view.Nodes)}");
        }

        return lines;
    }

    /// <summary>Constraints read the role in the certificate, which follows the spec a few seconds later.</summary>
    private static NodeRecord WithWantedRole(NodeRecord node) => node with { Certificate = node.Certificate with { Role = node.Spec.Role } };

    /// <summary>Returns null if a node could take the service.</summary>
    private static string? Explain(StoreView plan, ServiceRecord service, NodeSet load)
    {
        Placement placement = service.Spec.Placement;
        PlacementConstraints constraints = PlacementConstraints.Of(placement);
        ServiceRecord alone = service with { Spec = service.Spec with { Placement = placement with { Constraints = constraints.OfNode } } };
        IReadOnlyList<NodeFit> nodes = PlacementReport.Of(plan, alone, load);
        if (nodes.Count == 0 || nodes.Any(static node => node.Reasons.All(Csi.CsiPlacement.IsPassing))) return null;
        string[] unmet = [.. nodes.Select(node => constraints.Unmet(node.Node).Select(static one => one.Text)).Aggregate(Enumerable.Intersect)];
        if (unmet.Length > 0) return $"no node meets {string.Join(" and ", unmet)}";
        IEnumerable<string> reasons = nodes.SelectMany(static node => node.Reasons.Select(reason => (node.Node.Name, Obstacle: reason)))
            .GroupBy(static found => found.Obstacle.Filter, StringComparer.Ordinal)
            .OrderByDescending(static filter => filter.Count()).ThenBy(static filter => filter.Key, StringComparer.Ordinal)
            .Select(static filter => $"{filter.Key} ({filter.First().Name}: {filter.First().Obstacle.Detail})");
        return $"no node can take a task: {string.Join("; ", reasons)}";
    }

    /// <summary>
    /// Removes the task and frees its host ports, on which it may be listening itself if it uses the host network.
    /// </summary>
    private static void Remove(WorkingTransaction plan, TaskRecord task)
    {
        foreach (PortClaim claim in HostPortClaims.Of(plan, task).ToArray())
        {
            plan.DeletePortClaim(claim.Key);
            if (plan.GetNode(task.NodeId) is not { } node || !node.Description.ListensOn(claim.Key.Protocol, claim.Key.Port)) continue;
            NodeDescription description = claim.Key.Protocol == PortProtocol.Tcp
                ? node.Description with { TcpPorts = node.Description.TcpPorts.Where(port => port != claim.Key.Port).ToValueList() }
                : node.Description with { UdpPorts = node.Description.UdpPorts.Where(port => port != claim.Key.Port).ToValueList() };
            plan.Put(node with { Description = description });
        }

        plan.DeleteTask(task.Id);
    }
}
