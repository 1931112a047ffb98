using FigureSample = Cluster.Api.V1.FigureSample;
using ProxyStatus = Cluster.Api.V1.ProxyStatus;

namespace Cluster.Agent.Metrics;

/// <summary>
/// Answers the leader's periodic question for the machine's figures and the proxy's requests. Each answer covers the time
/// since the last one, so no request is missed. It reads no containers, which keeps an idle node idle. Thread-safe.
/// </summary>
/// <param name="directory">A directory on the file system to measure.</param>
internal sealed class ProblemSampler(
    string directory,
    Func<CancellationToken, Task<ProxyStatus?>> readRequestsAsync,
    TimeProvider time
)
{
    private readonly long _started = time.GetTimestamp();
    private CounterReading? _last;

    public async Task<FigureSample> ReadAsync(CancellationToken ct)
    {
        ProxyStatus? proxy = await readRequestsAsync(ct);
        DateTimeOffset now = time.GetUtcNow();
        CounterReading reading = new(
            ClusterTime.FromUtc(now),
            time.GetElapsedTime(_started),
            MachineCounters.Read(directory, now),
            Tasks: [],
            proxy?.Counters
        );

        // The first answer has the disk, and no rates.
        CounterReading? last = Interlocked.Exchange(ref _last, reading);
        CounterReading before =
            last?.Uptime < reading.Uptime ? last : reading with { Uptime = reading.Uptime - TimeSpan.FromSeconds(1) };
        FigureSample sample = reading.Since(before);
        sample.Tasks.Clear();
        return sample;
    }
}
