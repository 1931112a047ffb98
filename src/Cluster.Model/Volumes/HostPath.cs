namespace Cluster.Model.Volumes;

/// <summary>What a node has at the source of a bind mount.</summary>
public sealed record HostPath(string Path, HostPathState State)
{
    /// <summary>Whether it is on a network file system, so that other nodes may see the same files.</summary>
    public bool IsRemote { get; init; }
}

/// <summary>The numbers are stored and sent.</summary>
public enum HostPathState
{
    /// <summary>Reported only by the node that is expected to have the path.</summary>
    Missing = 0,
    Empty = 1,

    /// <summary>A directory with entries, or a regular file.</summary>
    Filled = 2,

    /// <summary>A socket, a device or a pipe.</summary>
    Special = 3,
}

/// <summary>A path at which every node is to look.</summary>
/// <param name="Homes">The nodes that are expected to have it.</param>
public sealed record WatchedPath(string Path, ValueList<NodeId> Homes);
