using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Logs;

/// <summary>
/// Collects the output of all tasks by polling the files that were written to, so nothing is lost while no collector
/// runs. Only <see cref="RunAsync"/> moves lines, apart from a catch-up for a reader and a task's final read.
/// </summary>
internal sealed partial class LogCollector(string directory, TimeProvider timeProvider, ILogger<LogCollector> logger) : IDisposable
{
    /// <summary>
    /// The interval between polls, however much is written, and between polls of all files: some file systems do not
    /// report every write.
    /// </summary>
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100), PeriodOfAll = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<TaskId, LogTail> _tails = new();
    private readonly OutputWatch _watch = new();
    private long _lookedAtAll;

    public LogDirectory Files(TaskId taskId) => new(Path.Combine(directory, taskId.ToString()));

    /// <summary>Returns a task's running tail, or null if its container is gone.</summary>
    public LogTail? Running(TaskId taskId) => _tails.GetValueOrDefault(taskId);

    /// <summary>
    /// Creates the task's log files and starts collecting them. Returns false if they are already being collected.
    /// </summary>
    public bool Attach(TaskId taskId, LogPolicy policy)
    {
        if (_tails.ContainsKey(taskId)) return false;
        Files(taskId).Create();
        bool isNew = Follow(taskId, policy);
        try
        {
            policy.Write(Files(taskId));
        }
        catch (IOException e)
        {
            LogNotNoted(e, taskId); // such as a full disk, of which the logs may be the reason: they are kept
        }

        return isNew;
    }

    /// <summary>Resumes the tasks of a previous collector of this directory. Returns false if there are none.</summary>
    public bool Resume()
    {
        foreach (string name in Names())
        {
            if (!TaskId.TryParse(name, out TaskId taskId)) continue;
            try
            {
                if (LogPolicy.Read(Files(taskId)) is { } policy) Follow(taskId, policy);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotTaken(e, taskId);
            }
        }

        return !_tails.IsEmpty;
    }

    private bool Follow(TaskId taskId, LogPolicy policy)
    {
        LogTail tail = new(Files(taskId), policy);
        bool isNew = _tails.TryAdd(taskId, tail);
        if (isNew) _watch.Wake();
        else tail.Dispose();
        return isNew;
    }

    /// <summary>Stores the details that are returned with each line of the task's log.</summary>
    public void Describe(TaskId taskId, string details)
    {
        if (details.Length == 0) return;
        Files(taskId).Create();
        File.WriteAllText(Files(taskId).Details, details);
    }

    public string DetailsOf(TaskId taskId) => File.Exists(Files(taskId).Details) ? File.ReadAllText(Files(taskId).Details) : "";

    /// <summary>
    /// Collects everything that the task has printed so far, for a reader that does not follow the log.
    /// </summary>
    public void CatchUp(TaskId taskId)
    {
        if (!_tails.TryGetValue(taskId, out LogTail? tail)) return;
        (long, long) printed;
        lock (tail)
        {
            if (tail.IsEnded) return;
            printed = tail.Printed;
        }

        while (!tail.HasStored(printed) && Pump(taskId, tail)) { }
    }

    /// <summary>
    /// Collects the remaining output of a container that is gone, even if it was not being collected before.
    /// </summary>
    public void Complete(TaskId taskId, LogPolicy policy)
    {
        if (!_tails.TryGetValue(taskId, out LogTail? tail))
        {
            if (!Directory.Exists(Files(taskId).Path)) return;
            tail = new LogTail(Files(taskId), policy);
        }

        lock (tail)
        {
            try
            {
                while (tail.Pump(timeProvider.GetUtcNow(), isLast: true)) { }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogNotTaken(e, taskId);
            }

            tail.Dispose();
            File.Delete(Files(taskId).Policy);
        }

        // Remove the tail last: a reader that finds no tail assumes that the stored log is complete.
        _tails.TryRemove(taskId, out _);
    }

    public void Remove(TaskId taskId)
    {
        if (_tails.TryRemove(taskId, out LogTail? tail)) lock (tail) tail.Dispose();
        string path = Files(taskId).Path;
        if (Directory.Exists(path)) Directory.Delete(path, recursive: true);
    }

    /// <summary>The names of all tasks that have logs.</summary>
    public IEnumerable<string> Names() =>
        Directory.Exists(directory) ? Directory.EnumerateDirectories(directory).Select(path => Path.GetFileName(path)) : [];

    /// <summary>Runs until it is cancelled, on its own thread, which sleeps while no container writes.</summary>
    public Task RunAsync(CancellationToken ct) =>
        Task.Factory.StartNew(() => Run(ct), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Run(CancellationToken ct)
    {
        using CancellationTokenRegistration waking = ct.Register(_watch.Wake);
        while (true)
        {
            bool hasMore = PumpAll();
            ct.ThrowIfCancellationRequested(); // behind the look, which takes the wake-up with the news
            if (hasMore) continue;
            if (_tails.Values.All(tail => tail.IsQuiet)) _watch.Wait(PeriodOfAll);
            ct.WaitHandle.WaitOne(Period);
        }
    }

    /// <summary>Polls once all files that may have new output. Returns true if one may still have more.</summary>
    internal bool PumpAll()
    {
        foreach (TaskId taskId in _watch.TakeNews())
        {
            if (_tails.TryGetValue(taskId, out LogTail? tail)) tail.IsQuiet = false;
        }

        bool hasMore = false, isAtAll = _lookedAtAll == 0 || timeProvider.GetElapsedTime(_lookedAtAll) >= PeriodOfAll;
        if (isAtAll) _lookedAtAll = timeProvider.GetTimestamp();
        foreach ((TaskId taskId, LogTail tail) in _tails)
        {
            if (isAtAll || !tail.IsQuiet) hasMore |= Pump(taskId, tail);
        }

        return hasMore;
    }

    public void Dispose()
    {
        foreach ((TaskId taskId, _) in _tails)
        {
            if (_tails.TryRemove(taskId, out LogTail? tail)) lock (tail) tail.Dispose();
        }

        _watch.Dispose();
    }

    private bool Pump(TaskId taskId, LogTail tail)
    {
        lock (tail)
        {
            if (tail.IsEnded) return false;
            try
            {
                bool isTold = _watch.TryExpect(taskId, Files(taskId).Path), // before the look: of what comes after it
                    hasMore = tail.Pump(timeProvider.GetUtcNow(), isLast: false);
                (tail.IsStuck, tail.IsQuiet) = (false, isTold && !hasMore);
                return hasMore;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // For example a full disk; the output waits in its file. Log this once, not at every poll.
                if (!tail.IsStuck) LogNotTaken(e, taskId);
                (tail.IsStuck, tail.IsQuiet) = (true, false);
                return false;
            }
        }
    }
}
