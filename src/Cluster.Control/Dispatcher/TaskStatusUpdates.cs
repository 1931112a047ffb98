using Cluster.Control.Allocation;
using Cluster.Control.Orchestration;
using Cluster.Model.Validation;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Supervision;

/// <summary>
/// Takes in what agents report of their tasks: only of their own, only states that are theirs to write, never backwards. A report that
/// says nothing new writes nothing. A task that ends gives back its ports and addresses, and counts for its service's update, in the same
/// transaction. The time of a state is cluster time, not the node's clock.
/// </summary>
public static class StatusUpdates
{
    /// <summary>Reports for one transaction; the caller splits longer lists.</summary>
    public const int MaxBatch = 1_000;

    /// <summary>Longest message or error that is kept.</summary>
    public const int MaxText = 1_000;

    public static StatusUpdateResult Apply(WorkingTransaction transaction, NodeId node, IReadOnlyList<TaskStatusUpdate> updates)
    {
        int applied = 0;
        int refused = 0;
        foreach (TaskStatusUpdate update in updates)
        {
            TaskRecord? task = transaction.GetTask(update.TaskId);
            if (task is null) continue;
            if (task.NodeId != node || !IsAgentState(update.Status.State))
            {
                refused++;
                continue;
            }

            if (Next(task.Status, update.Status, transaction) is not { } status) continue;
            if (status.State.IsTerminal())
            {
                TaskClaims.Release(transaction, task, new TransactionWriter(transaction));
                if (!task.Status.State.IsTerminal()) UpdateRules.NoteEnd(transaction, task, status);
            }

            transaction.Put(task with { Status = status });
            applied++;
        }

        return new(applied, updates.Count - applied - refused, refused);
    }

    private static bool IsAgentState(TaskState state) =>
        state is TaskState.Accepted or TaskState.Preparing or TaskState.Ready or TaskState.Starting or TaskState.Running
            or TaskState.Complete or TaskState.Shutdown or TaskState.Failed or TaskState.Rejected;

    /// <summary>
    /// The new status, or null when the report is old or says nothing new. A task ends once: how it ended stands. Its process starts
    /// once: a report without it is of an agent that had not looked yet, perhaps overtaken on its way by a later one.
    /// </summary>
    private static TaskStatus? Next(TaskStatus known, TaskStatus reported, WorkingTransaction transaction)
    {
        if (reported.State < known.State || (known.State.IsTerminal() && reported.State != known.State)) return null;
        TaskStatus next = reported with
        {
            Since = reported.State == known.State ? known.Since : transaction.Now,
            Message = Cut(reported.Message),
            Error = Cut(reported.Error),
            ExitCode = reported.State.IsTerminal() ? reported.ExitCode : null,
            Pid = reported.State.IsTerminal() ? 0 : reported.Pid > 0 ? reported.Pid : known.Pid,
            DrainingSince = reported.State.IsTerminal() || reported.DrainingSince.IsNone ? default
                : known.DrainingSince.IsNone ? transaction.Now : known.DrainingSince,
        };
        return next == known ? null : next;
    }

    /// <summary>People see it in terminals, which would obey some of what a program, or a worker in wrong hands, puts into an error.</summary>
    private static string Cut(string text) =>
        TextRules.Printable(text.Length <= MaxText ? text : string.Concat(text.AsSpan(0, MaxText - 3), "..."));
}

/// <summary>What an agent says of one of its tasks.</summary>
public readonly record struct TaskStatusUpdate(TaskId TaskId, TaskStatus Status);

/// <param name="Applied">Reports that changed a row.</param>
/// <param name="Ignored">Old or known reports, and those of tasks that are deleted.</param>
/// <param name="Refused">Reports of other nodes' tasks, or of states that an agent may not write: a bug or an attack.</param>
public readonly record struct StatusUpdateResult(int Applied, int Ignored, int Refused);
