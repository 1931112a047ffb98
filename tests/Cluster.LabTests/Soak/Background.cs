namespace Cluster.LabTests.Soak;

internal static class Background
{
    /// <summary>Runs endless loops for as long as the work takes. If a loop fails, so does this, at once.</summary>
    public static async Task RunAsync(Func<Task> work, IEnumerable<Func<CancellationToken, Task>> loops)
    {
        using CancellationTokenSource stop = new();
        Task[] running = [.. loops.Select(loop => loop(stop.Token))];
        try
        {
            await await Task.WhenAny([work(), .. running]);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
