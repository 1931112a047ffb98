namespace Cluster.Benchmarks.Swarm;

/// <summary>Waits for a condition, and fails the benchmark if it never holds.</summary>
internal static class Poll
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>For waits that are not part of a measured time.</summary>
    public static Task UntilAsync(string condition, Func<Task<bool>> holds, CancellationToken ct) =>
        UntilAsync(condition, DefaultInterval, holds, ct);

    public static async Task UntilAsync(
        string condition,
        TimeSpan interval,
        Func<Task<bool>> holds,
        CancellationToken ct
    )
    {
        long begin = TimeProvider.System.GetTimestamp();
        while (!await holds())
        {
            if (TimeProvider.System.GetElapsedTime(begin) > Timeout)
            {
                throw new TimeoutException($"waited {Timeout} until {condition}");
            }

            await Task.Delay(interval, TimeProvider.System, ct);
        }
    }
}
