using Cluster.Model.Doctor;

namespace Cluster.Agent.Doctor;

/// <summary>The checks of one part of a host, such as its container engine. They change nothing. Thread-safe.</summary>
public interface IHostChecks
{
    Task<IReadOnlyList<Finding>> CheckAsync(CheckScope scope, CancellationToken ct);

    /// <summary>
    /// Returns what keeps every task from starting, or null. It is called every few seconds, so it must be cheap on a
    /// healthy host. A task's failure may cause a closer look, but is never the evidence.
    /// </summary>
    Task<Finding?> FindTaskObstacleAsync(CancellationToken ct);
}

/// <summary>Selects the checks that are not always wanted.</summary>
public sealed record CheckScope
{
    /// <summary>Leaves out the test container, and reuses results that only a reboot changes.</summary>
    public bool IsQuick { get; init; }

    /// <summary>The cluster encrypts traffic, even if this node has none yet.</summary>
    public bool NeedsWireGuard { get; init; }

    /// <summary>Reads from the firewall's rules whether the cluster's ports are open, where no other node probes them.</summary>
    public bool ReadsPortRules { get; init; }

    /// <summary>The node is a worker, so nobody connects to it on the managers' port.</summary>
    public bool IsWorker { get; init; }
}
