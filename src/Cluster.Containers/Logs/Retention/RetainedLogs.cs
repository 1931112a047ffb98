using Cluster.Containers.Files;
using Cluster.Containers.Logs.Search;
using Cluster.Model.Logs;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Logs.Retention;

/// <summary>
/// Keeps the logs of removed tasks, within limits of age, size, count and free disk space. The directories are the
/// truth; the list in memory is read from them at the first use. Thread-safe.
/// </summary>
internal sealed partial class RetainedLogs(string directory, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>A nearly full disk leaves this much: it would free nothing of note, and may explain the fault.</summary>
    private const long MinBytes = 16 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <summary>A task that starts this soon after another one of its slot is taken for a restart.</summary>
    private static readonly TimeSpan RepeatWindow = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<TaskId, RetainedLog> _logs = [];
    private readonly SemaphoreSlim _limitsChanged = new(0);
    private volatile Limits? _limits;
    private RetentionClock? _clock;
    private string? _failure;

    /// <summary>Enough for a week of a job that runs every minute.</summary>
    public int MaxCount { get; init; } = 10_080;

    /// <summary>Returns how many bytes the disk lacks to have 5 % or 1 GiB free, whichever is less.</summary>
    public Func<long> ReadShortage { get; init; } =
        () =>
        {
            DriveInfo disk = new(directory);
            return Math.Min(disk.TotalSize / 20, 1L << 30) - disk.AvailableFreeSpace;
        };

    /// <summary>Never waits for the disk. <see cref="RunAsync"/> applies a change.</summary>
    public void Use(LogRetention retention)
    {
        if (_limits?.Retention != retention)
        {
            _limits = new Limits(retention);
            _limitsChanged.Release();
        }
    }

    /// <summary>Moves a finished log here, if it is to be retained. The caller deletes whatever stays behind.</summary>
    public void Take(TaskId taskId, LogDirectory files) =>
        Guard(() =>
        {
            if (
                _limits is { Retention.IsOff: true }
                || LogSourceFile.Read(files, taskId) is not { } source
                || SegmentFile.FirstTimeOf(files) is not { } firstAt
            )
            {
                return;
            }

            RetentionClock clock = Load();
            if (_logs.TryGetValue(taskId, out RetainedLog? earlier))
            {
                Delete(earlier);
            }

            foreach (
                string file in (string[])
                    [files.Stdout, files.Stderr, files.Policy, files.Next, files.Target, files.Sent]
            )
            {
                File.Delete(file);
            }

            TimeSpan now = clock.Now;
            bool isRepeat = _logs.Values.Any(other => IsShortlyBefore(other, source, firstAt));
            string path = Path.Combine(directory, RetainedLog.NameOf(taskId, now, isRepeat));
            PrivateDirectory.Ensure(directory);
            Directory.Move(files.Path, path);
            _logs.Add(taskId, new RetainedLog(new LogDirectory(path), source, now, isRepeat, firstAt));
            Enforce(clock);
        });

    public RetainedLog? Find(TaskId taskId)
    {
        lock (_lock)
        {
            Load();
            return _logs.GetValueOrDefault(taskId);
        }
    }

    public RetainedLog[] List()
    {
        lock (_lock)
        {
            Load();
            return [.. _logs.Values];
        }
    }

    /// <exception cref="IOException">Something is left.</exception>
    public void Clear()
    {
        lock (_lock)
        {
            _logs.Clear();
            _clock = null;
            _limits = null;
            if (Directory.Exists(directory))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    /// <summary>Deletes what exceeds the limits.</summary>
    public void Sweep() => Guard(() => Enforce(Load()));

    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await _limitsChanged.WaitAsync(Period, ct);
            Sweep();
        }
    }

    public void Dispose() => _limitsChanged.Dispose();

    private static bool IsShortlyBefore(RetainedLog other, LogSource source, long firstAt)
    {
        bool isSameSlot = other.Source.ServiceId == source.ServiceId && other.Source.Slot == source.Slot;
        return isSameSlot && other.FirstAt <= firstAt && firstAt - other.FirstAt <= RepeatWindow.Ticks;
    }

    private RetentionClock Load()
    {
        if (_clock is not null)
        {
            return _clock;
        }

        _logs.Clear();
        foreach (string path in Directory.Exists(directory) ? Directory.GetDirectories(directory) : [])
        {
            if (RetainedLog.Read(path) is not { } log || !_logs.TryAdd(log.Source.TaskId, log))
            {
                Directory.Delete(path, recursive: true);
            }
        }

        TimeSpan latest = _logs.Values.Select(static log => log.RetainedAt).DefaultIfEmpty().Max();
        _clock = new RetentionClock(Path.Combine(directory, "clock"), latest, time);
        return _clock;
    }

    private void Enforce(RetentionClock clock)
    {
        if (_logs.Count == 0)
        {
            return;
        }

        // The defaults must not apply before a manager has said whether the cluster keeps more.
        LogRetention? retention = _limits?.Retention;
        TimeSpan now = clock.Now;
        foreach (RetainedLog expired in _logs.Values.Where(log => now - log.RetainedAt >= retention?.MaxAge).ToArray())
        {
            Delete(expired);
        }

        LogEviction.Enforce(_logs.Values, MaxCount, static _ => 1, Delete);
        long room = Math.Max(MinBytes, _logs.Values.Sum(static log => log.Bytes) - ReadShortage());
        long maxBytes = Math.Min(room, retention?.MaxBytes ?? long.MaxValue);
        LogEviction.Enforce(_logs.Values, maxBytes, static log => log.Bytes, log => !log.TryShorten() && Delete(log));
        clock.SaveIfDue();
    }

    private bool Delete(RetainedLog log)
    {
        if (Directory.Exists(log.Files.Path))
        {
            Directory.Delete(log.Files.Path, recursive: true);
        }

        return _logs.Remove(log.Source.TaskId);
    }

    /// <summary>A failure must not hold up the removal of a task. The next sweep tries again.</summary>
    private void Guard(Action work)
    {
        lock (_lock)
        {
            try
            {
                work();
                _failure = null;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                if (e.Message != _failure)
                {
                    LogFailed(logger, e.Message);
                }

                _failure = e.Message;
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "the logs of removed tasks cannot be retained or deleted: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);

    /// <summary>A reference, so that it can be replaced without the lock.</summary>
    private sealed record Limits(LogRetention Retention);
}
