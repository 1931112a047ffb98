namespace Cluster.LabTests.Soak.Observers;

/// <summary>Waits without judging: the caller records the last state, and a check decides.</summary>
internal static class Waiting
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    public static async Task WhileAsync(Func<Task<bool>> holds, TimeSpan limit, CancellationToken ct)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (await holds() && TimeProvider.System.GetElapsedTime(start) < limit)
            await Task.Delay(Pause, TimeProvider.System, ct);
    }
}
