using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Swarm;

/// <summary>A host fails as in a power cut.</summary>
internal static class HostFailure
{
    /// <param name="lab">The lab of the host.</param>
    /// <param name="host">The host that fails, with all its processes and containers.</param>
    /// <param name="measureRecovery">Gets the timestamp of the failure, and returns the time until the recovery.</param>
    /// <param name="ct">Cancels the measurement.</param>
    public static async Task<TimeSpan> MeasureAsync(
        BenchmarkLab lab,
        string host,
        Func<long, Task<TimeSpan>> measureRecovery,
        CancellationToken ct
    )
    {
        // The cable goes first. Otherwise the kernel would close the killed processes' connections, and so tell the
        // other nodes at once.
        await lab.RunAsync(["cut", host], ct);
        Task<TimeSpan> recovery = measureRecovery(TimeProvider.System.GetTimestamp());
        await Task.WhenAll(recovery, lab.RunAsync(["kill", host, "--all"], ct));
        return await recovery;
    }
}
