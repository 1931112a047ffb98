namespace Cluster.LabTests.Outages.Site;

/// <summary>One row of the benchmark <c>outages</c>, and one fault of the soak test.</summary>
/// <param name="Name">Selects it in OUTAGE_FAULTS.</param>
/// <param name="Inject">Causes the fault, and registers its repair.</param>
internal sealed record Fault(string Name, Func<FaultyLab, Task> Inject)
{
    /// <summary>The default outlasts the managers' reaction to a silent node, which can fail requests too.</summary>
    public int HoldSeconds { get; init; } = 30;

    /// <summary>Runs before the site is deployed.</summary>
    public Func<FaultyLab, Task> Prepare { get; init; } = static _ => Task.CompletedTask;

    public string Page { get; init; } = SiteTiers.Page;

    /// <summary>What the health check of web requests.</summary>
    public string CheckedPage { get; init; } = SiteTiers.HostnamePage;

    /// <summary>How long the tasks of web and api take to start.</summary>
    public int BootSeconds { get; init; }

    /// <summary>Whether all tasks of web and api run on the worker.</summary>
    public bool UsesOnlyWorker { get; init; }

    /// <summary>Whether visitors avoid nodes that fail their health check.</summary>
    public bool HasBalancer { get; init; } = true;

    public bool AppliesToSwarm { get; init; } = true;

    /// <summary>Whether it applies to Swarm only with the routing mesh, which needs IPVS.</summary>
    public bool NeedsRoutingMesh { get; init; }

    /// <summary>Whether it hits a task of the site on the worker, or a process that serves those.</summary>
    public bool NeedsWorkerTasks { get; init; }
}
