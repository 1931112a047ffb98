using Cluster.Agent.Networking;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Reconciles the node's networks with its tasks, once after startup and on request: it repairs them and removes what a
/// crash left behind. It waits while there are containers whose network is unknown. No new preparation or removal
/// starts meanwhile. Running ones continue, since a preparation may take as long as its image pull; such a task's
/// network is among the wanted ones.
/// </summary>
internal sealed class NetworkReconciler(TaskStore store, TaskController machine, StepBuilder step)
{
    private enum Phase { Waiting, Running, Done }

    private Phase _phase;
    private bool _isDoubted;
    private int _failures;

    /// <summary>
    /// When to retry after a failure. Null if no retry is needed, or it waits for something other than time.
    /// </summary>
    public ClusterTime? NextWake { get; private set; }

    public void Advance(TaskAdopter adopter, ClusterTime now)
    {
        if (NextWake is { } at && at > now) return;
        NextWake = null;
        if (_phase != Phase.Waiting || !machine.IsAdopted || adopter.HasUnknownContainers) return;
        machine.AreNetworksBusy = true;
        _phase = Phase.Running;
        step.Do(new AgentEffect.ReconcileNetworks([.. store.All.Where(machine.NeedsNetwork).Select(task => RequestFor(task, now))]));
    }

    /// <summary>
    /// Requests a new reconciliation, even if one is running: state that it has already checked may have changed.
    /// </summary>
    public void Doubt()
    {
        NextWake = null;
        if (_phase == Phase.Running) _isDoubted = true;
        else _phase = Phase.Waiting;
    }

    public void Ended(string? error, ClusterTime now)
    {
        if (_phase != Phase.Running) return;
        machine.AreNetworksBusy = false;
        _phase = error is null && !_isDoubted ? Phase.Done : Phase.Waiting;
        _isDoubted = false;
        if (error is not null) NextWake = now + AgentCoreOptions.RetryDelay(++_failures);
    }

    /// <summary>A task that is stopping, or is already closed for draining, does not get its host ports back.</summary>
    private static NetworkRequest RequestFor(StoredTask task, ClusterTime now)
    {
        NetworkRequest request = TaskPlanner.Network(task.Assignment!);
        bool isClosed = task.IsEnding && (task.Drain is null || task.Drain.ClosingAt <= now);
        return isClosed ? request with { HostPorts = [] } : request;
    }
}
