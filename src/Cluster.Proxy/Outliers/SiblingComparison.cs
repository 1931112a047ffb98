using Cluster.Model.Scaling;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Outliers;

/// <summary>
/// Sends the same test request to a task and to a sibling. Visitors have no influence on the result, and neither do
/// long polls or slow endpoints.
/// </summary>
internal sealed class SiblingComparison(LiveRoute route, TimeProvider time)
{
    /// <summary>The task's time is counted in steps, so that a pause of the proxy costs it only one.</summary>
    private const int Steps = 5;

    private static readonly TimeSpan ShortestStep = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan SiblingTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Whether the task fails twice, while the sibling responds in a tenth of the time that the task had.</summary>
    public async Task<bool> IsWorseAsync(Backend task, Backend sibling)
    {
        if (await ServesWithinAsync(task, FirstTimeout))
        {
            return false;
        }

        using CancellationTokenSource ending = new();
        Task<bool> taskServes = ServesAsync(task, ending.Token);
        long began = time.GetTimestamp();
        bool siblingServes = await ServesWithinAsync(sibling, SiblingTimeout);
        TimeSpan step = ShortestStep + (2 * time.GetElapsedTime(began));
        for (int taken = 0; siblingServes && taken < Steps; taken++)
        {
            await ((Task)taskServes).WaitAsync(step, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ending.CancelAsync();
        return !await taskServes && siblingServes;
    }

    private async Task<bool> ServesWithinAsync(Backend task, TimeSpan limit)
    {
        using CancellationTokenSource timeout = new(limit, time);
        return await ServesAsync(task, timeout.Token);
    }

    private async Task<bool> ServesAsync(Backend task, CancellationToken ct)
    {
        if (!task.TryAcquire())
        {
            return false;
        }

        try
        {
            int status = await task.Probe.SendAsync(route, ct);
            return status != ProbeStatus.NoResponse && !OutlierDetector.IsGatewayError(status);
        }
        finally
        {
            task.Release();
        }
    }
}
