using System.Runtime.CompilerServices;
using Cluster.Agent.Logs;
using Cluster.Containers.Logs.Retention;
using Cluster.Model.Logs;

namespace Cluster.Containers.Logs.Search;

/// <summary>One search of a node's logs: selects them, merges their matching lines, and follows running tasks.</summary>
internal sealed class LogSearch(LogSearchPlan plan, LogCollector collector, RetainedLogs retained, TimeProvider time)
{
    /// <summary>With their sources, the lines of a step stay below the managers' limit for a message.</summary>
    private const int MaxStepLines = 256;
    private const int MaxStepBytes = 64 * 1024;

    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>A search shares the thread pool with the heartbeats.</summary>
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(20);

    private readonly SearchBlock _block = new(plan.Filter.Required);
    private bool _hasRetained;

    public async IAsyncEnumerable<LogSearchStep> RunAsync([EnumeratorCancellation] CancellationToken ct)
    {
        List<LogCursor> listed = [.. plan.Tasks.Select(OpenListed)];
        List<LogCursor> selected = OpenSelected();
        _hasRetained = selected.Count > 0;
        Dictionary<LogCursor, Task> followed = [];
        Watch(plan.Follow ? listed : [], followed);
        await foreach (LogSearchStep step in StepsAsync(ReadHistory(listed, selected), ct))
        {
            yield return step;
        }

        yield return new LogSearchStep([], _hasRetained, IsCaughtUp: true);
        while (followed.Count > 0)
        {
            await Task.WhenAny(followed.Values).WaitAsync(ct);
            LogCursor[] changed =
            [
                .. followed.Where(static log => log.Value.IsCompleted).Select(static log => log.Key),
            ];
            Watch(changed, followed);
            await foreach (LogSearchStep step in StepsAsync(CursorMerge.Read(changed), ct))
            {
                yield return step;
            }
        }
    }

    /// <summary>Call it before reading, so that no line is missed in between. A log that has ended is dropped.</summary>
    private void Watch(IEnumerable<LogCursor> cursors, Dictionary<LogCursor, Task> followed)
    {
        foreach (LogCursor cursor in cursors)
        {
            if (collector.Running(cursor.TaskId) is { IsEnded: false } tail)
            {
                followed[cursor] = tail.Changed;
            }
            else
            {
                followed.Remove(cursor);
            }
        }
    }

    private IEnumerable<FoundLogLine?> ReadHistory(List<LogCursor> listed, List<LogCursor> selected)
    {
        if (plan.Tail < 0)
        {
            return CursorMerge.Read([.. listed, .. selected]);
        }

        IEnumerable<FoundLogLine?> seeking = listed
            .Where(cursor => !plan.Positions.ContainsKey(cursor.TaskId))
            .SelectMany(cursor => cursor.SeekTail(plan.Tail))
            .Concat(
                selected
                    .GroupBy(static cursor => (cursor.Source!.ServiceId, cursor.Source.Slot))
                    .SelectMany(SeekTailOfSlot)
            );

        // The merge enumerates its argument only after the seeking.
        return seeking.Concat(CursorMerge.Read(listed.Concat(selected.Where(static cursor => cursor.TailLines > 0))));
    }

    /// <summary>The removed tasks of a slot share one tail, or a crash loop would give thousands of tails.</summary>
    private IEnumerable<FoundLogLine?> SeekTailOfSlot(IEnumerable<LogCursor> slot)
    {
        long left = plan.Tail;
        foreach (LogCursor cursor in slot.OrderByDescending(static cursor => cursor.FirstAt).TakeWhile(_ => left > 0))
        {
            foreach (FoundLogLine? progress in cursor.SeekTail(left))
            {
                yield return progress;
            }

            left -= cursor.TailLines;
        }
    }

    private async IAsyncEnumerable<LogSearchStep> StepsAsync(
        IEnumerable<FoundLogLine?> lines,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        List<FoundLogLine> step = [];
        int bytes = 0;
        long sentAt = time.GetTimestamp();
        long pausedAt = sentAt;
        foreach (FoundLogLine? next in lines)
        {
            bool isDue = false;
            if (next is { } found)
            {
                step.Add(found);
                bytes += found.Line.Data.Length + found.Line.Details.Length;
            }
            else if (time.GetElapsedTime(pausedAt) >= TimeSlice)
            {
                await Task.Yield();
                ct.ThrowIfCancellationRequested();
                pausedAt = time.GetTimestamp();
                isDue = time.GetElapsedTime(sentAt) >= ProgressPeriod;
            }

            if (isDue || step.Count >= MaxStepLines || bytes >= MaxStepBytes)
            {
                yield return new LogSearchStep(step, _hasRetained, IsCaughtUp: false);
                step = [];
                bytes = 0;
                sentAt = time.GetTimestamp();
            }
        }

        if (step.Count > 0)
        {
            yield return new LogSearchStep(step, _hasRetained, IsCaughtUp: false);
        }
    }

    private LogCursor OpenListed(TaskId taskId)
    {
        long since = plan.Positions.GetValueOrDefault(taskId, plan.Since);
        return new LogCursor(taskId, () => Locate(taskId), plan, since, _block)
        {
            FirstAt = SegmentFile.FirstTimeOf(Locate(taskId)) ?? 0,
        };
    }

    /// <summary>
    /// A task may have lost its record without the node knowing yet, so the logs that are not retained count too. They
    /// are listed first: one that moves meanwhile is then seen twice rather than never.
    /// </summary>
    private List<LogCursor> OpenSelected()
    {
        List<LogCursor> cursors = [];
        if (plan.Selector.IsEmpty)
        {
            return cursors;
        }

        HashSet<TaskId> taken = [.. plan.Tasks];
        foreach (string name in collector.Names())
        {
            // A follower gets a running task from the manager, once that knows of it.
            if (
                !TaskId.TryParse(name, out TaskId taskId)
                || taken.Contains(taskId)
                || (plan.Follow && collector.Running(taskId) is not null)
            )
            {
                continue;
            }

            if (LogSourceFile.Read(collector.Files(taskId), taskId) is { } source && IsSelected(source))
            {
                Add(source, SegmentFile.FirstTimeOf(collector.Files(taskId)) ?? 0);
            }
        }

        foreach (RetainedLog log in retained.List().Where(log => IsSelected(log.Source)))
        {
            Add(log.Source, log.FirstAt);
        }

        return cursors;

        void Add(LogSource source, long firstAt)
        {
            if (taken.Add(source.TaskId))
            {
                long since = Math.Max(plan.Since, plan.RetainedSince);
                cursors.Add(
                    new LogCursor(source.TaskId, () => Locate(source.TaskId), plan, since, _block)
                    {
                        Source = source,
                        FirstAt = firstAt,
                    }
                );
            }
        }
    }

    private bool IsSelected(LogSource source) => source.NodeId == plan.NodeId && plan.Selector.Matches(source);

    private LogDirectory Locate(TaskId taskId)
    {
        LogDirectory files = collector.Files(taskId);
        return Directory.Exists(files.Path) ? files : retained.Find(taskId)?.Files ?? files;
    }
}
