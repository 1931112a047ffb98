using Cluster.Control.Scheduler;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Finds tasks that violate their service's constraints because a node's labels, role or other properties have changed,
/// and starts an update that moves them under the service's update policy. A change of the constraints starts its own
/// update (<see cref="ServiceRevisions"/>). <see cref="GlobalOrchestrator"/> handles global services, whose slots are
/// tied to nodes, and a job's tasks may finish where they are. The platforms of a new image move nothing: running tasks
/// have the old image and are replaced by the update.
/// </summary>
internal sealed class ConstraintEnforcementLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change)
        {
            case { After: NodeRecord after } when change.Before is not NodeRecord before || !NodeFacts.AreSame(before, after):
                queue.Nodes.Add(after.Id);
                break;
            case { Before: TaskRecord { IsStandIn: true }, After: TaskRecord takenBack } when takenBack.IsCurrent():
                queue.Services.Add(takenBack.ServiceId);
                break;

            // Changes that happened during the update were deferred until its end.
            case { Before: ServiceRecord { Update: { IsOpen: true } }, After: ServiceRecord after }
                when after.Update is { IsOpen: false }:
                queue.Services.Add(after.Id);
                break;
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        SortedDictionary<ServiceId, PlacementConstraints> constraints = [];
        while (queue.Nodes.Count > 0 && context.MayStart(0))
        {
            NodeId id = queue.Nodes.Min;
            queue.Nodes.Remove(id);
            foreach (TaskRecord task in transaction.TasksOfNode(id))
            {
                context.Examined(1);
                if (!constraints.TryGetValue(task.ServiceId, out PlacementConstraints? required))
                {
                    required = PlacementConstraints.Of(transaction.GetService(task.ServiceId)?.Spec.Placement ?? new());
                    constraints.Add(task.ServiceId, required);
                }

                if (TaskHandover.IsMisplaced(transaction, task, required)) queue.Services.Add(task.ServiceId);
            }
        }

        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            queue.Services.Remove(id);
            if (transaction.GetService(id) is { Removing: false, Spec.Placement.Constraints.IsEmpty: false } service
                && service is { Spec.Mode: ServiceMode.Replicated, Update: null or { IsOpen: false } }
                && TaskHandover.HasMisplaced(transaction, service))
                context.Put(service, ServiceRevisions.Move(transaction, service));
        }

        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty };
    }
}
