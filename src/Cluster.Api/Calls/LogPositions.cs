using Cluster.Api.V1;
using Google.Protobuf;

namespace Cluster.Api.Calls;

/// <summary>
/// Tracks a reader's position in the logs of a set of tasks, and filters out the lines that it already has when reading
/// resumes there. Lines may share a timestamp, so those with the last timestamp are counted. Thread-safe.
/// </summary>
public sealed class LogPositions
{
    private readonly Dictionary<string, Position> _tasks = new(StringComparer.Ordinal);
    private readonly HashSet<string> _notes = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    /// <param name="positions">The positions that a reader has reached through another source. That reader itself
    /// filters out the lines that it has with those timestamps.</param>
    public static LogPositions From(IEnumerable<TaskLogPosition> positions)
    {
        LogPositions result = new();
        foreach (TaskLogPosition position in positions) result._tasks[position.TaskId] = new Position { At = position.AtTicks };
        return result;
    }

    /// <summary>Returns the positions of all tasks that had lines, for resuming elsewhere.</summary>
    public IReadOnlyList<TaskLogPosition> List()
    {
        lock (_lock)
            return [.. _tasks.OrderBy(static task => task.Key, StringComparer.Ordinal)
                .Select(static task => new TaskLogPosition { TaskId = task.Key, AtTicks = task.Value.At })];
    }

    /// <summary>Returns the time of the task's last line, or null if there was none.</summary>
    public long? LastOf(string taskId)
    {
        lock (_lock) return _tasks.TryGetValue(taskId, out Position? position) ? position.At : null;
    }

    /// <summary>Prepares for a resumed stream, which starts no later than each task's last line.</summary>
    public void BeginAgain()
    {
        lock (_lock)
        {
            foreach (Position position in _tasks.Values) (position.Known, position.IsFound) = (position.Lines, false);
        }
    }

    /// <summary>
    /// Removes everything from the batch that is not new. A note about missing logs is passed once, until lines arrive
    /// again.
    /// </summary>
    /// <returns>Whether anything is left.</returns>
    public bool Take(LogBatch batch)
    {
        lock (_lock)
        {
            int kept = 0;
            foreach (LogLine line in batch.Lines)
            {
                if (IsNew(line)) batch.Lines[kept++] = line;
            }

            while (batch.Lines.Count > kept) batch.Lines.RemoveAt(batch.Lines.Count - 1);
            if (kept > 0) _notes.Clear();
            string[] notes = [.. batch.Notes.Where(_notes.Add)];
            batch.Notes.Clear();
            batch.Notes.Add(notes);
            return kept + notes.Length + batch.Sources.Count + batch.Warnings.Count > 0 || batch.HasRetained;
        }
    }

    private bool IsNew(LogLine line)
    {
        if (!_tasks.TryGetValue(line.TaskId, out Position? position)) _tasks[line.TaskId] = position = new Position();
        if (position.Known > 0 && line.AtTicks <= position.At)
        {
            // A reader that saw only the tail may have started in the middle of the lines with one timestamp.
            position.IsFound |= line.AtTicks == position.At && line.Data == position.First;
            if (position.IsFound) position.Known--;
            return false;
        }

        position.Known = 0;
        if (position.Lines == 0 || line.AtTicks != position.At) (position.At, position.First, position.Lines) = (line.AtTicks, line.Data, 0);
        position.Lines++;
        return true;
    }

    private sealed class Position
    {
        public long At { get; set; }

        /// <summary>The number of lines with the last timestamp.</summary>
        public int Lines { get; set; }

        /// <summary>The first line with the last timestamp.</summary>
        public ByteString First { get; set; } = ByteString.Empty;

        /// <summary>The number of already delivered lines that the resumed stream has yet to repeat.</summary>
        public int Known { get; set; }

        /// <summary>Whether the resumed stream has repeated the first line.</summary>
        public bool IsFound { get; set; }
    }
}
