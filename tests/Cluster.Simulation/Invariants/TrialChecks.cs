using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// Checks canary and blue-green updates, and rollbacks because of requests, at each committed change.
/// </summary>
internal sealed class TrialChecks(SimulationWorld world)
{
    /// <summary>A task with this image fails every tenth request. No other task fails any.</summary>
    public const string FailingImage = "web:failing";

    public static bool IsForRequests(ServiceRecord service) =>
        service.Update?.Message.StartsWith("rolled back: the new tasks", StringComparison.Ordinal) == true;

    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (change is { Before: ServiceRecord was, After: ServiceRecord now }) Check(was, now, state);
            if (change is { Before: TaskRecord { DesiredState: TaskState.Running }, After: TaskRecord task }
                && task is { DesiredState: TaskState.Shutdown, Status.State: TaskState.Running })
                CheckStopped(before, task, state);
        }
    }

    private void Check(ServiceRecord was, ServiceRecord now, StoreSnapshot state)
    {
        string name = $"v{state.Version}: {now.Spec.Name}";
        if (was.Template != now.Template && IsForRequests(now))
        {
            world.Counts.Add(
                $"trial: {was.Update?.Trial?.Strategy ?? UpdateStrategy.Rolling} taken back for its requests");
            BreachException.Require(
                was.Spec.Container.Image == FailingImage, Breach.TrialBroken,
                $"{name} was good, and {now.Update!.Message}");
        }

        if (was.Template != now.Template || was.Update?.Trial is not { } earlier) return;
        if (now.Update!.Trial is not { } trial)
        {
            world.Counts.Add($"trial: {earlier.Strategy} passed");
        }
        else if (trial.Share > earlier.Share)
        {
            bool runs = state.TasksOfService(now.Id).Any(task => task.Template == now.Template
                && task.Status.State == TaskState.Running);
            BreachException.Require(runs, Breach.TrialBroken, $"{name} gives {trial.Share}% to tasks that do not run");
            BreachException.Require(!was.Update.IsPaused, Breach.TrialBroken, $"{name} went on although it was paused");
        }
    }

    /// <summary>A trial keeps an old task in every slot, unless that task has to leave its node.</summary>
    private static void CheckStopped(StoreSnapshot before, TaskRecord task, StoreSnapshot state)
    {
        if (state.GetService(task.ServiceId) is not { Update.Trial: not null } service
            || task.Template == service.Template
            || before.GetService(service.Id) is not { Update: { Trial: not null } update }
            || update.Withdrawn == task.Template
            || state.GetNode(task.NodeId)
                is not { Status.State: not NodeState.Down, Spec.Availability: not NodeAvailability.Drain })
            return;
        BreachException.Require(
            state.TasksOfSlot(service.Id, task.Slot).Any(other => other.DesiredState <= TaskState.Running
                && other.Template != service.Template),
            Breach.TrialBroken, $"v{state.Version}: the old task {Short.Of(state, task)} is stopped during a trial");
    }
}
