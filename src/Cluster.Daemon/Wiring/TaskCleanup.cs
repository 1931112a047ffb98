using Cluster.Agent.Local;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Containers;

namespace Cluster.Daemon.Wiring;

/// <summary>Containers, logs and networks of tasks whose node leaves the cluster.</summary>
internal static class TaskRemains
{
    /// <summary>containerd may have begun to start with this daemon.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <exception cref="IOException">All but what this says was removed.</exception>
    public static async Task RemoveAsync(ContainerEngine engine, LocalContainers containers, TimeProvider timeProvider, CancellationToken ct)
    {
        await Task.WhenAny(engine.WaitReadyAsync(ct), Task.Delay(Patience, timeProvider, ct));
        IContainerRuntime runtime = containers.RuntimeOfCluster;
        List<string> obstacles = [];
        await TryAsync(async () =>
        {
            foreach (RuntimeTask task in await runtime.ListAsync(ct))
            {
                await TryAsync(() => runtime.RemoveAsync(task.TaskId, ct));
                await TryAsync(() => runtime.RemoveLogsAsync(task.TaskId, ct));
            }
        });
        await TryAsync(() => containers.NetworksOfCluster.ReconcileAsync([], ct));
        await TryAsync(() => containers.NetworksOfCluster.ApplyAsync(NetworkTable.Empty, ct));
        if (obstacles.Count > 0) throw new IOException(string.Join("; ", obstacles));

        async Task TryAsync(Func<Task> step)
        {
            try
            {
                await step();
            }
            catch (RuntimeException e)
            {
                obstacles.Add(e.Message); // one container that hangs in the kernel does not keep the others
            }
        }
    }
}
