namespace Cluster.Model.Paths;

/// <summary>What one node can reach through its data paths.</summary>
/// <param name="Peers">The paths that it probes: to each node that it sends to, and to a few others.</param>
/// <param name="CutOffServices">Services that have ready tasks, all of them behind broken paths.</param>
public sealed record NodePaths(ValueList<PeerPath> Peers, ValueList<ServiceId> CutOffServices)
{
    /// <summary>The managers hear of at most this many <see cref="EjectedTasks"/>.</summary>
    public const int MaxReportedEjections = 64;

    /// <summary>The paths of a node that probes nothing.</summary>
    public static readonly NodePaths None = new([], []);

    /// <summary>Whether a route forwards only to tasks that their nodes report as failed or gone.</summary>
    public bool RoutesToFailedTasks { get; init; }

    /// <summary>Whether at least half of the services with a route or a published port are among <see cref="CutOffServices"/>.</summary>
    public bool MissesManySites { get; init; }

    /// <summary>For each service, one task that the node's proxy has ejected because it hangs or gives gateway errors.</summary>
    public ValueList<TaskId> EjectedTasks { get; init; } = [];

    /// <summary>Names the firewall that drops the mesh's traffic to the node's tasks, and the fix. Probes pass it.</summary>
    public string? MeshObstacle { get; init; }
}
