using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Model.StackSnapshots;

namespace Cluster.Control.StackSnapshots;

/// <summary>
/// Keeps a stack stopped while its volumes are replaced. Its services give up their slots, because a task that merely
/// waited for a node would start later with the version of before.
/// </summary>
public static class StackHold
{
    /// <summary>Returns the names of the stack's services that may still run a container.</summary>
    public static IEnumerable<string> FindStopping(StoreView view, string stack) =>
        ServicesOf(view, stack)
            .Where(service => view.TasksOfService(service.Id).Any(static task => task.IsGoing()))
            .Select(static service => service.Spec.Name);

    /// <summary>A one-off task counts for the stack of its service.</summary>
    internal static string? StackOf(StoreView view, ServiceRecord service) => StackOf(view, service.Spec);

    /// <summary>A node that is cut off keeps its containers, which would reach the restored data when it is back.</summary>
    internal static ClusterError? CheckStoppable(StoreView view, string stack)
    {
        IEnumerable<ClusterError> errors =
            from service in ServicesOf(view, stack)
            from task in view.TasksOfService(service.Id)
            where task.HoldsNode()
            let node = view.GetNode(task.NodeId)
            where node is { Status.State: NodeState.Down }
            select ClusterError.FailedPrecondition(
                $"node {node.Name} is down, and may still run service {service.Spec.Name}: "
                    + $"start the node, or turn it off and run 'cluster node rm {node.Name}'"
            );
        return errors.FirstOrDefault();
    }

    internal static void Set(WorkingTransaction transaction, StackRecord stack, DataRollback rollback)
    {
        transaction.Put(stack with { DataRollback = rollback, OperationFailure = "" });
        foreach (ServiceRecord service in ServicesOf(transaction, stack.Name))
        {
            transaction.Put(service with { IsHeld = true });

            // It would otherwise start again, with the image of the replaced revision.
            if (service.Spec.Container.OneOff is not null)
            {
                ServiceCommands.Remove(transaction, service.Id, isWithOthers: true);
            }
        }
    }

    internal static void Release(WorkingTransaction transaction, StackRecord stack)
    {
        transaction.Put(stack with { DataRollback = null, Lock = null });
        foreach (ServiceRecord service in ServicesOf(transaction, stack.Name))
        {
            transaction.Put(service with { IsHeld = false });
        }
    }

    /// <summary>
    /// Stops the tasks of a service that is held. Slots whose task has ended for good stay, so that no job runs twice.
    /// Returns false if the budget ran out.
    /// </summary>
    internal static bool Stop(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        int[] slots =
        [
            .. transaction
                .TasksOfService(service.Id)
                .Where(static task => task.IsCurrent())
                .Select(static task => task.Slot),
        ];
        return slots.All(slot => SlotChanges.GiveUp(transaction, service, slot, context));
    }

    /// <summary>
    /// Makes the restored services start like new ones. As updates, they would run the replaced version until their
    /// dependencies hold, and return to it after a failure.
    /// </summary>
    internal static void ForgetReplacedVersion(WorkingTransaction transaction, string stack)
    {
        foreach (ServiceRecord service in ServicesOf(transaction, stack).Where(static service => !service.Removing))
        {
            ServiceRecord next = service with { Update = null, PreviousSpec = null };
            DependencyGate? gate = service.Gate is null
                ? null
                : DependencyGates.Close(transaction, next, previous: default);
            transaction.Put(next with { Gate = gate });
            if (service.Job is null)
            {
                FreeEndedSlots(transaction, service);
            }
        }
    }

    /// <summary>A task that has failed for good on the replaced data must not keep its successor from starting.</summary>
    private static void FreeEndedSlots(WorkingTransaction transaction, ServiceRecord service)
    {
        foreach (
            TaskRecord task in transaction.TasksOfService(service.Id).Where(static task => task.TakesSlot()).ToArray()
        )
        {
            bool isDone = task.Status.State == TaskState.Complete && task.Template == service.Template;
            if (!isDone || service.Spec.Restart.Condition == RestartCondition.Any)
            {
                transaction.Put(task with { DesiredState = TaskState.Remove, IsKept = true });
            }
        }
    }

    private static ServiceRecord[] ServicesOf(StoreView view, string stack) =>
        [.. view.Services.Where(service => StackOf(view, service) == stack)];

    internal static string? StackOf(StoreView view, ServiceSpec spec) =>
        spec.Container.OneOff is { } origin
            ? StackMembers.StackOf(view.GetService(origin.ServiceId))
            : spec.Labels.Get(StackRecord.Label);
}
