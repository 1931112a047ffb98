namespace Cluster.Model.Volumes;

/// <summary>
/// The times that keep two nodes from writing to one volume. The primary counts from the moment at which it asked for the
/// lease, and the leader from the later moment at which it answered, or at which it began to lead. These are the default
/// times, and the only ones that agents of feature level 2 know. <see cref="LeaseTerms"/> shortens them.
/// </summary>
public static class VolumeLease
{
    /// <summary>How often a node reports its volumes, which renews their leases.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>The agent stops the tasks with their stop signal.</summary>
    public static readonly TimeSpan StopAfter = TimeSpan.FromSeconds(25);

    /// <summary>The watchdog kills them.</summary>
    public static readonly TimeSpan KillAfter = TimeSpan.FromSeconds(30);

    /// <summary>The leader gives the volume to another node. Its clock may run a third too fast.</summary>
    public static readonly TimeSpan FailOverAfter = TimeSpan.FromSeconds(42);
}
