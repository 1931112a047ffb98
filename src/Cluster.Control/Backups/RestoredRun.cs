using Cluster.Control.Allocator;
using Cluster.Control.Orchestrator;
using Cluster.Model.Backups;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Backups;

/// <summary>
/// A backup has the state from the middle of its own run. Without its real outcome, that run would fail with its
/// node, and the restored cluster would raise an alert about the backup from which it was restored.
/// </summary>
internal static class RestoredRun
{
    /// <summary>Part of the first change of a recovered cluster.</summary>
    public static void Complete(WorkingTransaction transaction)
    {
        if (transaction.Cluster?.Spec.Restore is not { CompletedAt: { IsNone: false } completedAt })
        {
            return;
        }

        ServiceRecord? service = BackupLabels.FindScheduledJob(transaction.Services);
        if (service is not { Job: { Present: { State: JobRunState.Running } run } job })
        {
            return;
        }

        // The tasks of later runs get no node until the restore has ended.
        TaskRecord[] tasks =
        [
            .. transaction
                .TasksOfService(service.Id)
                .Where(task => job.Includes(task) && task.IsCurrent() && task.HoldsNode()),
        ];
        if (tasks.Length == 0)
        {
            return;
        }

        TaskStatus completed = new()
        {
            State = TaskState.Complete,
            Since = transaction.Now,
            Message = "made the backup that was restored",
            ExitCode = 0,
        };
        foreach (TaskRecord task in tasks)
        {
            TaskClaims.Release(transaction, task, new TransactionWriter(transaction));
            transaction.Put(task with { Status = completed });
        }

        transaction.Put(service with { Job = JobHistory.Complete(job, run, completedAt, tasks.Length) });
    }
}
