using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>A service's first tasks start when those that it depends on run. (The workload asks for no other condition.)</summary>
internal static class DependencyChecks
{
    public static void Check(SimulationWorld world, StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (change is not { Table: Table.Tasks, After: TaskRecord { DesiredState: TaskState.Running, WaitsForOthers: false } task }
                || state.GetService(task.ServiceId) is not { Spec.DependsOn.IsEmpty: false } service || !HadToWait(before, change)) continue;

            // The old version of a service whose update is held back has had its wait.
            if (change.Before is null && task.Template != service.Template) continue;
            foreach (ServiceDependency dependency in service.Spec.DependsOn)
            {
                BreachException.Require(
                    Runs(before, dependency.Service) || Runs(state, dependency.Service),
                    Breach.StartedTooSoon,
                    $"v{state.Version}: {Short.Of(state, task)} is to start, and {dependency.Service} does not run");
                world.Counts.Add("dependency: started after the other");
            }
        }
    }

    /// <summary>Of a service that is being removed: another one has not got away from it, as its update is not at its end, or went back.</summary>
    public static bool IsNeeded(StoreSnapshot state, ServiceRecord service) => state.Services.Any(
        other => other is { Removing: false, Update: { IsGoingOn: true } or { IsPaused: true } or { State: UpdateState.RollbackCompleted } }
            && state.RevisionsOf(other.Id.Value).SelectMany(revision => revision.Services).Append(other.Spec).SelectMany(spec => spec.DependsOn)
                .Any(dependency => dependency.Service == service.Spec.Name));

    /// <summary>One that is new may have waited for no longer than the pass that made it.</summary>
    private static bool HadToWait(StoreSnapshot before, Change change) => change.Before is TaskRecord was
        ? was.WaitsForOthers
        : before.TasksOfService(((TaskRecord)change.Row).ServiceId).All(t => t.WaitsForOthers);

    /// <summary>Or is not to, or has ended as it should.</summary>
    private static bool Runs(StoreSnapshot state, string name) =>
        state.FindServiceByName(name) is not { Removing: false, Spec.Replicas: > 0 } service
        || state.TasksOfService(service.Id).Any(t => t is { DesiredState: <= TaskState.Running, Status.State: TaskState.Running }
            || (t.Status.State == TaskState.Complete && service.Spec.Restart.Condition != RestartCondition.Any));
}
