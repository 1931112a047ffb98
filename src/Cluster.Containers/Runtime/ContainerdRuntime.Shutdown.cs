using Cluster.Containers.Wire.Tasks;

namespace Cluster.Containers.Runtime;

/// <summary>Stops the containers before their machine shuts down.</summary>
internal sealed partial class ContainerdRuntime
{
    /// <summary>Each stop runs runc several times, at a few MB per process.</summary>
    private const int StopsAtOnce = 100;

    /// <summary>
    /// Stops all containers concurrently, each with its own signal and grace period, and collects their last output.
    /// Call it only once their controllers have stopped. After the next start they are found missing, as after a power
    /// failure, and are restarted as needed. Never throws.
    /// </summary>
    public async Task StopAllAsync(CancellationToken ct)
    {
        try
        {
            IReadOnlyList<Process> running = await GuardAsync("list containers", () => tasks.ListAsync(ct), ct);
            LogShutdown(running.Count);
            ParallelOptions atOnce = new() { MaxDegreeOfParallelism = StopsAtOnce, CancellationToken = ct };
            await Parallel.ForEachAsync(running, atOnce, async (process, token) => await StopForShutdownAsync(process.Id, token));
        }
        catch (RuntimeException e)
        {
            LogNoShutdown("all", e.Message);
        }
    }

    private async Task StopForShutdownAsync(string id, CancellationToken ct)
    {
        if (!TaskId.TryParse(id, out TaskId taskId)) return;
        try
        {
            TimeSpan grace = ContainerLabels.GraceOf(await GuardAsync("find a container", () => ContainerAsync(id, ct), ct));
            Task carrying = streams.IsOpen(taskId) ? CarryAsync(taskId, new NullExecClient(), ct) : Task.CompletedTask;
            await StopAsync(taskId, new StopOptions(Signal: null, grace), ct); // the signal stands beside the grace period
            await FinishAsync(taskId, ct);
            await carrying;
        }
        catch (RuntimeException e)
        {
            LogNoShutdown(id, e.Message);
        }
    }
}
