using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Simulation.Workload;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// No task of the <see cref="MigratedStack"/> is told to run code that is newer than the last migration that succeeded.
/// The check reads only tasks and their images, not the product's own record of what waits.
/// </summary>
internal sealed class MigrationChecks(SimulationWorld world)
{
    /// <summary>Like a database's schema, this is not rolled back with the cluster's state.</summary>
    private int _schema;

    public void Check(ChangeBatch batch, StoreSnapshot state)
    {
        ServiceRecord? migration = state.FindServiceByName(MigratedStack.Migration);
        TaskRecord[] tasks = [.. batch.Changes.Select(static change => change.After).OfType<TaskRecord>()];
        foreach (TaskRecord task in tasks.Where(task => task.ServiceId == migration?.Id))
        {
            if (task.Status.State == TaskState.Complete)
            {
                _schema = Math.Max(_schema, MigratedStack.ReleaseOf(state, task));
            }
        }

        foreach (TaskRecord task in tasks.Where(task => task.ServiceId != migration?.Id))
        {
            int release = MigratedStack.ReleaseOf(state, task);
            BreachException.Require(
                task.DesiredState != TaskState.Running || release <= _schema,
                Breach.StartedUnmigrated,
                $"v{state.Version}: {Short.Of(state, task)} is to run release {release}, and the schema is at {_schema}"
            );
        }

        foreach (Change change in batch.Changes)
        {
            Count(change, state);
        }
    }

    private void Count(Change change, StoreSnapshot state)
    {
        switch (change)
        {
            case { Before: null, After: TaskRecord task }
                when state.GetService(task.ServiceId) is { Gate: { } gate } service && task.Template == gate.Previous:
                world.Counts.Add($"migration: old version for a task of mode {service.Spec.Mode}");
                break;
            case { Before: ServiceRecord { Gate.HasFailed: false }, After: ServiceRecord { Gate.HasFailed: true } }:
                world.Counts.Add("migration: failure stops a service");
                break;
            case { Before: ServiceRecord { Gate.HasFailed: true }, After: ServiceRecord { Gate.HasFailed: false } }:
                world.Counts.Add("migration: runs again");
                break;
            case { Before: ServiceRecord { IsRunSkipped: false }, After: ServiceRecord { IsRunSkipped: true } }:
                world.Counts.Add("migration: skipped by a rollback");
                break;
        }
    }
}
