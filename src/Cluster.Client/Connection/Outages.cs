using Grpc.Core;

namespace Cluster.Client.Connection;

/// <summary>Lets a command follow work that continues across elections and restarts of the daemon.</summary>
internal static class Outages
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(1);

    /// <summary>Repeats a read for up to a minute while the daemon or the leader is unavailable.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> read, TimeProvider clock, CancellationToken ct)
    {
        long started = clock.GetTimestamp();
        while (true)
        {
            try
            {
                return await read();
            }
            catch (Exception e) when (IsOutage(e) && clock.GetElapsedTime(started) < MaxOutage)
            {
                await Task.Delay(RetryPeriod, clock, ct);
            }
        }
    }

    private static bool IsOutage(Exception e) =>
        e
            is DaemonNotRunningException
                or RpcException { StatusCode: StatusCode.Unavailable or StatusCode.DeadlineExceeded };
}
