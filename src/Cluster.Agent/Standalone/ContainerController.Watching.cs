using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;

namespace Cluster.Agent.Local;

/// <summary>What goes on beside the wait for the end of a container that runs.</summary>
internal sealed partial class ContainerKeeper
{
    /// <summary>As the container was prepared with it; null: its health is not checked.</summary>
    public HealthPlan? Health { get; set; }

    /// <summary>
    /// What is remembered meets what the machine has, before anything else is done. Completes at once, unless that cannot be stored: then it is tried
    /// again. Never throws.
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
            PersistAsync("keeping the network", KeepNetworkAsync, watching.Token),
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

    /// <summary>Until it is done or cancelled. Never throws.</summary>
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

    /// <summary>Name servers end with a process, and a container may get another name, and other networks.</summary>
    private async Task KeepNetworkAsync(CancellationToken ct)
    {
        while (true)
        {
            LocalContainer known = Container;
            NetworkSandbox? network = await networks.KeepLocalAsync(known, ct);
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
        HealthWatch watch = new(plan, Container.Status.StartedAt);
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
