using Cluster.Model;
using Microsoft.Extensions.Logging;

namespace Cluster.Volumes.Pool;

/// <summary>
/// Looks after the pool's space in two loops. One follows the disk's free space, and must never wait for long. The
/// other returns deleted data to the disk.
/// </summary>
/// <param name="pool">The pool.</param>
/// <param name="isInCluster">Whether the machine is a node, also while it is locked or shuts down.</param>
/// <param name="time">Paces the loops.</param>
/// <param name="logger">Gets the failures.</param>
internal sealed partial class PoolKeeper(VolumePool pool, Func<bool> isInCluster, TimeProvider time, ILogger logger)
{
    /// <summary>A smaller drift waits for <see cref="SettlePeriod"/>.</summary>
    private const long UrgentDrift = 128 * PoolBudget.MiB;

    /// <summary>Settling slows writers down, so it rests this many times as long as it has worked.</summary>
    private const int RestFactor = 10;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SettlePeriod = TimeSpan.FromMinutes(1);

    /// <summary>A daemon knows this long after its start whether it belongs to a cluster.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(5);

    private long _started;
    private long _settled;

    public async Task RunAsync(CancellationToken ct)
    {
        _started = time.GetTimestamp();
        _settled = _started;
        if (!pool.HasImage && !Directory.Exists(pool.Root))
        {
            await pool.FirstUse.WaitAsync(ct);
        }

        await await Task.WhenAny(RepeatAsync(BalanceAsync, ct), RepeatAsync(SettleAsync, ct));
    }

    private Task BalanceAsync(CancellationToken ct)
    {
        bool isAlone = !isInCluster() && time.GetElapsedTime(_started) > StartTime;
        if (isAlone || pool.FeatureLevel >= FeatureLevels.Third)
        {
            pool.ImageSpace.MakeSparse();
        }

        pool.Balance();
        return Task.CompletedTask;
    }

    private async Task SettleAsync(CancellationToken ct)
    {
        long drift = Math.Abs(pool.ImageSpace.Drift);
        bool isOverdue = drift >= PoolBudget.MiB && time.GetElapsedTime(_settled) > SettlePeriod;
        if (drift < UrgentDrift && !isOverdue)
        {
            return;
        }

        long since = time.GetTimestamp();
        await Task.Factory.StartNew(
            () => pool.ImageSpace.Settle(ct),
            ct,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        _settled = time.GetTimestamp();
        TimeSpan rest = RestFactor * time.GetElapsedTime(since);
        await Task.Delay(rest < RetryPeriod ? rest : RetryPeriod, time, ct);
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> stepAsync, CancellationToken ct)
    {
        string? failure = null;
        while (true)
        {
            await Task.Delay(failure is null ? Period : RetryPeriod, time, ct);
            try
            {
                await stepAsync(ct);
                failure = null;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                if (e.Message != failure)
                {
                    LogFailed(logger, e.Message);
                }

                failure = e.Message;
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "clusterd cannot manage the space of the volume pool: {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
