using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Tasks;
using Cluster.Api.Codec;
using RecordedStatus = Cluster.Api.V1.RecordedStatus;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Insight;

/// <summary>
/// Stores each status of a task in a <see cref="RecordFile"/>, for as long as the task is assigned to this node. The
/// agent's event loop writes, and any thread may read. A failure never stops the agent: the step is then missing.
/// </summary>
internal sealed class TimelineFiles(string directory, TimeProvider time)
{
    /// <summary>Reasons for waiting can repeat without end, and must leave room for the later states.</summary>
    private const int MaxBytesForReasons = 4 << 10, MaxBytes = 8 << 10;

    /// <summary>Records the result of one turn of the event loop.</summary>
    public void Record(IReadOnlyList<AgentStateChange> changes, IReadOnlyList<AgentEffect> effects)
    {
        foreach (AgentStateChange change in changes)
        {
            if (change is AgentStateChange.PutStatus { IsCleared: false } put)
                Append(put.TaskId, put.Status, put.Status.DrainingSince.IsNone ? MaxBytes : MaxBytesForReasons);
            else if (change is AgentStateChange.RemoveItem { Key.Kind: AssignmentKind.Task } removed)
                Guard(() => File.Delete(PathOf(new TaskId(removed.Key.Id))));
        }

        // The agent reports why a task waits, but does not store it.
        foreach (AgentEffect effect in effects)
        {
            if (effect is not AgentEffect.Send { Message: AgentMessage.Statuses report }) continue;
            foreach ((TaskId task, TaskStatus status) in report.Updates)
            {
                if (status.Error.Length > 0 && !status.State.IsTerminal() && File.Exists(PathOf(task)))
                    Append(task, status, MaxBytesForReasons);
            }
        }
    }

    /// <summary>Deletes the files of all other tasks, and mends these. Called when the agent starts.</summary>
    public void KeepOnly(IEnumerable<TaskId> tasks) => Guard(() =>
    {
        HashSet<string> kept = [.. tasks.Select(PathOf)];
        Directory.CreateDirectory(directory);
        foreach (string path in Directory.GetFiles(directory))
        {
            if (kept.Contains(path)) RecordFile.Mend(path);
            else File.Delete(path);
        }
    });

    public IEnumerable<RecordedStatus> Read(TaskId task) => RecordFile.Read(PathOf(task), RecordedStatus.Parser);

    private void Append(TaskId task, TaskStatus status, int limit) => Guard(() => RecordFile.Append(
        PathOf(task), new RecordedStatus { AtTicks = time.GetUtcNow().UtcTicks, Status = status.ToProto() }, limit));

    private string PathOf(TaskId task) => Path.Combine(directory, task.ToString());

    private static void Guard(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The agent's state file is on the same disk, and the agent logs its failures.
        }
    }
}
