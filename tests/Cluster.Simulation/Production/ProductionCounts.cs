using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Production;

/// <summary>Counts what only the production defaults can have caused, because the service's spec says otherwise.</summary>
internal static class ProductionCounts
{
    public static void Add(SimulationCounts counts, ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (Describe(change, state) is { } what)
            {
                counts.Add($"production: {what}");
            }
        }
    }

    private static string? Describe(Change change, StoreSnapshot state) =>
        change switch
        {
            { Before: ClusterRecord was, After: ClusterRecord now } => DescribeSwitch(was, now, state),
            { Before: ServiceRecord was, After: ServiceRecord now } => DescribeRollback(was, now),
            { Before: TaskRecord was, After: TaskRecord now } => DescribeStart(was, now, state),
            _ => null,
        };

    private static string? DescribeSwitch(ClusterRecord was, ClusterRecord now, StoreSnapshot state)
    {
        if (was.Spec.Production == now.Spec.Production)
        {
            return null;
        }

        string what = now.Spec.Production ? "switched on" : "switched off";
        bool isUpdating = state.Services.Any(static service => service.Update is { IsGoingOn: true });
        return isUpdating ? $"{what} during an update" : what;
    }

    private static string? DescribeRollback(ServiceRecord was, ServiceRecord now)
    {
        bool wouldPause =
            was is { Update.State: UpdateState.Updating, Spec.Update.FailureAction: UpdateFailureAction.Pause };

        // A rollback by a user keeps the spec that it has replaced.
        bool isAutomatic = now is { Update.State: UpdateState.RollbackStarted, PreviousSpec: null };
        return wouldPause && isAutomatic ? "update rolls back" : null;
    }

    private static string? DescribeStart(TaskRecord was, TaskRecord now, StoreSnapshot state)
    {
        bool isStarted = was.DesiredState == TaskState.Ready && now.DesiredState == TaskState.Running;
        if (!isStarted || state.GetService(now.ServiceId) is not { } service)
        {
            return null;
        }

        bool wouldStopFirst =
            service.Spec is { Update.Order: UpdateOrder.StopFirst, Rollback.Order: UpdateOrder.StopFirst };
        int running = state
            .TasksOfSlot(service.Id, now.Slot)
            .Count(static task => task.DesiredState == TaskState.Running);
        return wouldStopFirst && running > 1 ? "task starts first" : null;
    }
}
