using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// A slot has one task that is meant to run, now or later. Two it has only while one takes the place of the other: by an update, or since a node is
/// drained. They run side by side only where the order is start-first.
/// </summary>
internal sealed class SlotChecks(SimulationWorld world)
{
    public void Check(StoreSnapshot before, StoreSnapshot state, ServiceId id, int slot)
    {
        TaskRecord[] current = [.. state.TasksOfSlot(id, slot).Where(static task => task.DesiredState <= TaskState.Running)];
        ServiceRecord? service = state.GetService(id);

        // Who may run beside another one does not wait for its end either.
        bool startsFirst = service is not null && UpdateChecks.PolicyOf(state, service).Order == UpdateOrder.StartFirst;
        if (startsFirst && current is [{ DesiredState: TaskState.Running } next])
        {
            foreach (TaskRecord old in before.TasksOfSlot(id, slot).Where(static task => task.DesiredState == TaskState.Running))
                world.MachineChecks.AreTogether(next.Id, old.Id);
        }

        if (current.Length < 2) return;
        bool areToRun = current.All(static task => task.DesiredState == TaskState.Running);
        bool mayBeTwo = current is [{ } one, { } other] && service is not null
            && (((service.Update is { IsGoingOn: true } or { IsPaused: true } || IsDrained(state, one) || IsDrained(state, other))
                    && (!areToRun || UpdateChecks.PolicyOf(state, service).Order == UpdateOrder.StartFirst))
                || (WasThere(before, one) && WasThere(before, other)));
        BreachException.Require(
            mayBeTwo, Breach.SlotTwice, $"v{state.Version}: slot {slot} of {service?.Spec.Name} has {current.Length} tasks that are to run: "
                + string.Join(", ", current.Select(task => Short.Of(state, task))));
        world.Counts.Add("update: both tasks of a slot");
        if (areToRun) world.MachineChecks.AreTogether(current[0].Id, current[1].Id);
    }

    /// <summary>After the calm, when what was begun by another order has been brought to the present one.</summary>
    public static bool AreTwoForNothing(StoreSnapshot state, ServiceRecord service, int current) =>
        current > 1 && service.Update is not { IsGoingOn: true }
        && !(service.Update is { IsPaused: true } && UpdateChecks.PolicyOf(state, service).Order == UpdateOrder.StartFirst);

    private static bool IsDrained(StoreSnapshot state, TaskRecord task) =>
        state.GetNode(task.NodeId) is { Spec.Availability: NodeAvailability.Drain };

    /// <summary>Somebody has changed the order since: the loops' next pass ends one of them.</summary>
    private static bool WasThere(StoreSnapshot before, TaskRecord task) => before.GetTask(task.Id) is not null;
}
