namespace Cluster.LabTests.Labs;

/// <summary>Waits for a condition by asking again and again, never by the clock alone.</summary>
internal static class Eventually
{
    /// <summary>The limit of a step that takes seconds on an idle machine. A busy one can be twenty times slower.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>Each look starts programs, which take the processors from what is waited for. So pauses grow with the wait.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250), LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Ends when <paramref name="unmet"/> returns null; after <paramref name="limit"/> fails with what it last said. The limit only keeps
    /// a broken system from hanging the run: it is generous and proves nothing about speed.
    /// </summary>
    public static async Task HoldsAsync(string what, TimeSpan limit, Func<CancellationToken, Task<string?>> unmet, CancellationToken ct)
    {
        var start = TimeProvider.System.GetTimestamp();
        for (var pause = FirstPause; ; pause = pause * 1.25 < LongestPause ? pause * 1.25 : LongestPause)
        {
            var reason = await unmet(ct);
            if (reason is null)
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(start) > limit)
            {
                throw new TimeoutException($"after {limit.TotalSeconds} s still not: {what}\n{reason}");
            }

            await Task.Delay(pause, TimeProvider.System, ct);
        }
    }
}
