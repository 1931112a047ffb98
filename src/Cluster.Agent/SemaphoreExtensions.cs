namespace Cluster.Agent;

internal static class SemaphoreExtensions
{
    /// <summary>Runs the work while holding the semaphore.</summary>
    public static async Task<T> RunAsync<T>(this SemaphoreSlim semaphore, Func<Task<T>> work, CancellationToken ct)
    {
        await semaphore.WaitAsync(ct);
        try
        {
            return await work();
        }
        finally
        {
            semaphore.Release();
        }
    }
}
