using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Containers;

namespace Cluster.Daemon.Wiring;

/// <summary>Removes the containers, logs and networks of tasks when their node leaves the cluster.</summary>
internal static class TaskCleanup
{
    /// <summary>containerd may still be starting along with this daemon.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <exception cref="IOException">Everything was removed except what the message names.</exception>
    public static async Task RemoveAsync(ContainerEngine engine, StandaloneContainers containers, TimeProvider timeProvider, CancellationToken ct)
    {
        await Task.WhenAny(engine.WaitReadyAsync(ct), Task.Delay(Timeout, timeProvider, ct));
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
        await TryAsync(() => Task.Run(engine.Logs.RemoveRetained, ct));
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
