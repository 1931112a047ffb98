using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Production;

/// <summary>
/// In production, a slot of a job without a limit of its own is retried three times in a run at most. The check counts
/// tasks, and does not read the product's own record of the attempts.
/// </summary>
internal sealed class JobRetryChecks(SimulationWorld world)
{
    private const int MaxRetries = 3;

    /// <summary>For each task that is a retry, which one it is.</summary>
    private readonly Dictionary<TaskId, int> _retries = [];

    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        if (state.Cluster is not { Spec.Production: true })
        {
            return;
        }

        foreach (Change change in batch.Changes)
        {
            if (change is not { Before: TaskRecord was, After: TaskRecord now })
            {
                continue;
            }

            bool isGivenUp = was.DesiredState <= TaskState.Running && now.DesiredState == TaskState.Shutdown;
            if (isGivenUp && HasFailedByItself(state, was))
            {
                CheckRetry(before, state, was);
            }
        }
    }

    private void CheckRetry(StoreSnapshot before, StoreSnapshot state, TaskRecord failed)
    {
        if (state.GetService(failed.ServiceId) is not { Job: { } job } service)
        {
            return;
        }

        bool isUnbounded = service.Spec.Restart is { Condition: not RestartCondition.None, MaxAttempts: 0 };
        if (!isUnbounded || failed.Meta.CreatedVersion < job.Run)
        {
            return;
        }

        int retries = _retries.GetValueOrDefault(failed.Id);
        TaskRecord? retry = state
            .TasksOfSlot(service.Id, failed.Slot)
            .FirstOrDefault(task => before.GetTask(task.Id) is null);
        if (retry is null)
        {
            if (retries == MaxRetries)
            {
                world.Counts.Add("production: job fails at its limit");
            }

            return;
        }

        BreachException.Require(
            retries < MaxRetries,
            Breach.JobTwice,
            $"v{state.Version}: {Short.Of(state, failed)} is retried again after {retries} retries"
        );
        _retries[retry.Id] = retries + 1;
    }

    /// <summary>A task that its node has lost, or that has to leave its node, uses up no retry.</summary>
    private static bool HasFailedByItself(StoreSnapshot state, TaskRecord task)
    {
        bool hasFailed = task.Status.State is TaskState.Failed or TaskState.Rejected;
        return hasFailed && !task.ServesUntilReplaced && GlobalChecks.IsAvailable(state, task.NodeId);
    }
}
