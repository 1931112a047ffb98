using Cluster.Agent.Logs;

namespace Cluster.Containers.Logs.Search;

/// <summary>
/// Merges logs by time. A log is opened only when the merge reaches its first line, so memory and open files depend on
/// how many tasks ran at the same time, not on how many there were. The lines of one log keep their order.
/// </summary>
internal static class CursorMerge
{
    /// <summary>Returns null wherever a block has been read.</summary>
    public static IEnumerable<FoundLogLine?> Read(IEnumerable<LogCursor> cursors)
    {
        Queue<LogCursor> waiting = new(cursors.OrderBy(static cursor => cursor.FirstAt));
        PriorityQueue<IEnumerator<FoundLogLine?>, (long Ticks, TaskId TaskId)> open = new();
        IEnumerator<FoundLogLine?>? current = null;
        try
        {
            while (waiting.Count + open.Count > 0)
            {
                long nextLineAt = open.TryPeek(out _, out (long Ticks, TaskId TaskId) next)
                    ? next.Ticks
                    : long.MaxValue;
                if (waiting.TryPeek(out LogCursor? cursor) && cursor.FirstAt <= nextLineAt)
                {
                    current = waiting.Dequeue().Read().GetEnumerator();
                    yield return null;
                }
                else
                {
                    current = open.Dequeue();
                    yield return current.Current;
                }

                while (current.MoveNext())
                {
                    if (current.Current is { } found)
                    {
                        open.Enqueue(current, (found.Line.At.UtcTicks, found.TaskId));
                        break;
                    }

                    yield return null;
                }
            }
        }
        finally
        {
            current?.Dispose();
            foreach ((IEnumerator<FoundLogLine?> lines, _) in open.UnorderedItems)
            {
                lines.Dispose();
            }
        }
    }
}
