namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Runs a server that its program can do without. It is retried while it cannot listen, and its failure stops nothing
/// else.
/// </summary>
public static class OptionalServer
{
    public static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(10);

    /// <summary>Runs the server until cancelled.</summary>
    /// <param name="runAsync">Listens and serves; throws if it cannot.</param>
    /// <param name="onFailure">Receives the reason for a failure, once per reason.</param>
    /// <param name="timeProvider">Measures the delay between attempts.</param>
    /// <param name="ct">Stops the server.</param>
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
