using Cluster.Api.RouteLogs;
using Cluster.Model.Time;

namespace Cluster.Proxy.RouteLogs;

/// <summary>
/// One query of this node's access log. It runs in clusterd and reads only files, so it neither needs nor delays the proxy.
/// </summary>
internal sealed class AccessLogSearch(
    V1.NodeRouteLogQuery query,
    RouteLogFilter filter,
    Func<V1.RouteLogBatch, Task> send,
    TimeProvider time
)
{
    private const int BatchBytes = 32 << 10;
    private const int EntriesPerTurn = 4096;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(5);

    /// <summary>The time in which a proxy stores the entries from just before the end of a range.</summary>
    private static readonly TimeSpan LastEntries = TimeSpan.FromSeconds(1);

    private readonly List<EntryCursor> _cursors = [];
    private readonly Dictionary<V1.RouteLogKind, long> _earliest = [];
    private HashSet<string>? _scope = query.Scoped ? [.. query.ScopeServiceIds] : null;
    private V1.RouteLogBatch _batch = new();
    private int _batchBytes;
    private long _sentAt = time.GetTimestamp();
    private long _dropped;
    private string _problem = "";

    /// <summary>Returns why the proxy stores no entries at present, or else an empty text.</summary>
    public Func<string> Problem { get; init; } = static () => "";

    public async Task RunAsync(string directory, CancellationToken ct)
    {
        try
        {
            foreach (V1.RouteLogKind kind in Enum.GetValues<V1.RouteLogKind>().Where(filter.MayMatch))
            {
                _cursors.Add(new(new(directory, kind)));
                await PlaceAsync(_cursors[^1], ct);
            }

            await CopyAsync(ct);
            _batch.CaughtUp = true;
            await SendWithPositionsAsync();
            if (query.Request.Follow)
            {
                await FollowAsync(ct);
            }
        }
        finally
        {
            _cursors.ForEach(static cursor => cursor.Dispose());
        }
    }

    private static string Describe(V1.RouteLogKind kind) =>
        kind switch
        {
            V1.RouteLogKind.ClientError => "client errors",
            V1.RouteLogKind.ServerError => "server errors",
            _ => "successful requests",
        };

    private async Task FollowAsync(CancellationToken ct)
    {
        // These limit only the past: the caller may get more services, and this node's clock may be behind.
        _scope = null;
        _earliest.Clear();
        bool isOver = false;
        while (!isOver)
        {
            await Task.Delay(PollPeriod, time, ct);
            isOver = (time.GetUtcNow() - LastEntries).UtcTicks > filter.UntilTicks;
            _cursors.ForEach(static cursor => cursor.Refresh());
            await CopyAsync(ct);
            if (_batch.Entries.Count + _batch.Warnings.Count > 0 || time.GetElapsedTime(_sentAt) > HeartbeatPeriod)
            {
                await SendWithPositionsAsync();
            }
        }
    }

    private async Task PlaceAsync(EntryCursor cursor, CancellationToken ct)
    {
        V1.RouteLogPosition? position = query.Request.Positions.FirstOrDefault(one => one.Kind == cursor.Kind);

        // A position beyond the end is from before somebody deleted the log.
        if (position is not null && position.Offset <= cursor.Segments.LastOrDefault().End)
        {
            cursor.Seek(position.Offset);
            return;
        }

        _earliest[cursor.Kind] = query.Request.ResumeTicks;
        long oldest = cursor.Segments.FirstOrDefault().Start;
        cursor.Seek(oldest);
        bool hasRange = filter.SinceTicks > 0 || filter.UntilTicks < long.MaxValue;
        if (hasRange && oldest > 0 && cursor.Read() is { } first && first.AtTicks > filter.SinceTicks)
        {
            _batch.Warnings.Add(
                $"{Describe(cursor.Kind)} before {new ClusterTime(first.AtTicks)} are no longer stored"
            );
        }

        long? tail = query.Request.HasTail ? await FindTailAsync(cursor, ct) : null;
        cursor.Seek(tail ?? oldest);
        cursor.HasMissed = false;
        cursor.HasSkipped = false;
    }

    /// <summary>Returns the end of the last match that is not in the tail, or null if all are. It reads the newest files first.</summary>
    private async Task<long?> FindTailAsync(EntryCursor cursor, CancellationToken ct)
    {
        int wanted = query.Request.Tail;
        foreach (Segment segment in Enumerable.Reverse(cursor.Segments))
        {
            List<long> ends = [];
            cursor.Seek(segment.Start);
            while (cursor.Read() is { } entry && entry.NextOffset <= segment.End)
            {
                if (query.Request.Tail == 0 || Matches(entry))
                {
                    ends.Add(entry.NextOffset);
                }
            }

            if (ends.Count > wanted)
            {
                return ends[^(wanted + 1)];
            }

            wanted -= ends.Count;
            await PauseAsync(ct);
        }

        return null;
    }

    /// <summary>Merges the cursors by time, up to their ends. The last batch is left to the caller.</summary>
    private async Task CopyAsync(CancellationToken ct)
    {
        PriorityQueue<(V1.RouteLogEntry Entry, EntryCursor Cursor), long> heads = new();
        _cursors.ForEach(Advance);
        for (int count = 1; heads.TryDequeue(out var head, out _); count++)
        {
            Add(head.Entry);
            Advance(head.Cursor);
            if (_batchBytes >= BatchBytes)
            {
                await SendAsync();
            }

            if (count % EntriesPerTurn == 0)
            {
                await PauseAsync(ct);
            }
        }

        AddWarnings();

        void Advance(EntryCursor cursor)
        {
            if (cursor.Read() is { } entry)
            {
                heads.Enqueue((entry, cursor), entry.AtTicks);
            }
        }
    }

    private void Add(V1.RouteLogEntry entry)
    {
        if (entry.AtTicks < _earliest.GetValueOrDefault(entry.Kind))
        {
            return;
        }

        if (Matches(entry))
        {
            _batch.Entries.Add(entry);
            _batchBytes += entry.CalculateSize();
        }
        else if (filter.Covers(entry.AtTicks))
        {
            _dropped += entry.Dropped;
        }
    }

    private bool Matches(V1.RouteLogEntry entry) =>
        entry.Dropped == 0 && filter.Matches(entry) && _scope?.Contains(entry.ServiceId) != false;

    private void AddWarnings()
    {
        if (_dropped > 0)
        {
            _batch.Warnings.Add($"{_dropped} entries were dropped, because the disk was full or too slow");
            _dropped = 0;
        }

        foreach (EntryCursor cursor in _cursors)
        {
            if (cursor.HasMissed)
            {
                _batch.Warnings.Add($"some {Describe(cursor.Kind)} were displaced by newer ones before they were read");
            }

            if (cursor.HasSkipped)
            {
                _batch.Warnings.Add(
                    $"some {Describe(cursor.Kind)} are missing, because a file is damaged or has a newer format"
                );
            }

            cursor.HasMissed = false;
            cursor.HasSkipped = false;
        }

        string problem = Problem();
        if (problem.Length > 0 && problem != _problem)
        {
            _batch.Warnings.Add(problem);
        }

        _problem = problem;
    }

    /// <summary>Gives the thread to the daemon's other work, and shows the manager that a long search goes on.</summary>
    private async Task PauseAsync(CancellationToken ct)
    {
        await Task.Yield();
        ct.ThrowIfCancellationRequested();
        if (time.GetElapsedTime(_sentAt) > HeartbeatPeriod)
        {
            await SendAsync();
        }
    }

    private Task SendWithPositionsAsync()
    {
        _batch.Positions.Add(
            _cursors.Select(static cursor => new V1.RouteLogPosition { Kind = cursor.Kind, Offset = cursor.Offset })
        );
        return SendAsync();
    }

    private async Task SendAsync()
    {
        await send(_batch);
        _batch = new();
        _batchBytes = 0;
        _sentAt = time.GetTimestamp();
    }
}
