using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;

namespace Cluster.Agent.Standalone;

/// <summary>The work that runs while the controller waits for a running container to exit.</summary>
internal sealed partial class ContainerController
{
    /// <summary>The health check that the container was prepared with. Null if there is none.</summary>
    public HealthCheckConfig? Health { get; set; }

    /// <summary>
    /// Reconciles the stored state with the runtime's, before any other step. Completes at once, unless the result
    /// cannot be stored; then it retries. Never throws.
    /// </summary>
    public Task AdoptAsync(RuntimeTask? found, bool isNewBoot, CancellationToken ct)
    {
        Health = found?.Health;
        return PersistAsync("adoption", _ =>
        {
            Change(container => container.Adopt(found, isNewBoot, Now));
            return Task.CompletedTask;
        }, ct);
    }

    private async Task WatchAsync(CancellationToken ct)
    {
        using CancellationTokenSource watching = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task beside = Task.WhenAll(
            PersistAsync("maintaining the network", KeepNetworkAsync, watching.Token),
            PersistAsync("checking the health", CheckHealthAsync, watching.Token));
        try
        {
            await NoteEndAsync(ct);
        }
        finally
        {
            await watching.CancelAsync();
            await beside;
        }
    }

    /// <summary>Retries the work until it succeeds or is cancelled. Never throws.</summary>
    private async Task PersistAsync(string what, Func<CancellationToken, Task> work, CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            try
            {
                await work(ct);
                return;
            }
            catch (OperationCanceledException) when (ct.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e) // the edge: the container runs on
            {
                LogFailed(options.Logger, what, Container.Name, Container.Id, e.Message);
            }

            await PauseAsync(ct);
        }
    }

    /// <summary>
    /// Keeps the network up to date: DNS servers stop with the daemon's process, and a container may be renamed or
    /// change networks.
    /// </summary>
    private async Task KeepNetworkAsync(CancellationToken ct)
    {
        while (true)
        {
            (StandaloneContainer known, NetworkSandbox? network) =
                await WithNetworkLockAsync(async current => (current, await networks.KeepLocalAsync(current, ct)), ct);
            if (network is not null && known.Status.Attached != known.Places)
            {
                await options.Runtime.RefreshNetworkAsync(known.PlanIn(network), ct);
                lock (_lock) Become(_container.Attached(known.Places, network.Addresses));
            }

            await UntilAsync(container => container.Name != known.Name || container.Places != known.Places, ct);
        }
    }

    private async Task CheckHealthAsync(CancellationToken ct)
    {
        if (Health is not { } plan) return;
        HealthMonitor watch = new(plan, Container.Status.StartedAt);
        while (true)
        {
            await UntilAsync(static container => !container.Status.IsPaused, ct);
            ClusterTime now = Now;
            bool isStarting = Container.Status.Health is null or { State: LocalHealthState.Starting };
            await Task.Delay(watch.NextAt(isStarting, now) - now, options.TimeProvider, ct);
            ClusterTime beganAt = Now;
            watch.Begin(checkId: 1, beganAt);
            try
            {
                HealthResult result = await options.Runtime.CheckHealthAsync(_container.Id, plan, ct);
                lock (_lock) Become(_container.Checked(result, watch, beganAt, Now));
            }
            catch (RuntimeException)
            {
                watch.End(); // the machine's trouble, or it has just ended
            }
        }
    }
}
