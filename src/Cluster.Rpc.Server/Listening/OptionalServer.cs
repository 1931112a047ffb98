namespace Cluster.Rpc.Server.Listening;

/// <summary>A server that its program can do without: while it cannot listen it is tried again, and nothing else ends with it.</summary>
public static class SpareServer
{
    public static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(10);

    /// <summary>Until cancelled.</summary>
    /// <param name="runAsync">Listens and serves; throws when it cannot.</param>
    /// <param name="onFailure">Told why, once for a reason.</param>
    /// <param name="timeProvider">For the time between two attempts.</param>
    /// <param name="ct">Ends it.</param>
    public static async Task RunAsync(
        Func<CancellationToken, Task> runAsync, Action<string> onFailure, TimeProvider timeProvider, CancellationToken ct)
    {
        string told = "";
        while (true)
        {
            try
            {
                await runAsync(ct);
            }
            catch (Exception e) when (!ct.IsCancellationRequested) // whatever is wrong with it: the rest goes on
            {
                if (e.Message != told) onFailure(told = e.Message);
            }

            await Task.Delay(RetryPeriod, timeProvider, ct);
        }
    }
}
