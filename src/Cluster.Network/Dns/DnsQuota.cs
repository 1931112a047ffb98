using Microsoft.Extensions.Logging;

namespace Cluster.Network.Dns;

/// <summary>
/// Limits the queries that tasks have forwarded and that wait for an answer. Each takes one of the node's 28,000 UDP
/// ports, so beyond a share that every task is sure of, all tasks draw on one reserve. Safe for any thread.
/// </summary>
internal sealed partial class DnsQuota(TimeProvider timeProvider, ILogger logger)
{
    public const int MaxOfTask = 1024, SureShare = 128, Reserve = 8192;

    private static readonly TimeSpan WarningPeriod = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<TaskId, int> _waiting = [];
    private int _fromReserve;
    private long? _warnedAt;

    /// <summary>After true, the caller calls <see cref="Release"/>.</summary>
    public bool TryTake(TaskId task)
    {
        int waiting;
        lock (_lock)
        {
            waiting = _waiting.GetValueOrDefault(task);
            if (waiting < SureShare || (waiting < MaxOfTask && _fromReserve < Reserve))
            {
                if (waiting >= SureShare) _fromReserve++;
                _waiting[task] = waiting + 1;
                return true;
            }

            if (_warnedAt is { } at && timeProvider.GetElapsedTime(at) < WarningPeriod) return false;
            _warnedAt = timeProvider.GetTimestamp();
        }

        LogFull(task, waiting);
        return false;
    }

    public void Release(TaskId task)
    {
        lock (_lock)
        {
            int waiting = --_waiting[task];
            if (waiting >= SureShare) _fromReserve--;
            if (waiting == 0) _waiting.Remove(task);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{Count} DNS queries of task {TaskId} are waiting for upstream name servers, and further ones fail with SERVFAIL: "
            + "check that the name servers respond")]
    private partial void LogFull(TaskId taskId, int count);
}
