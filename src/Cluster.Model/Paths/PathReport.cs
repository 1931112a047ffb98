namespace Cluster.Model.Paths;

/// <summary>The part of its <see cref="NodePaths"/> that a node tells the managers. It has no addresses.</summary>
/// <param name="Paths">The worst path to each peer, worst first.</param>
/// <param name="IsCutOff">Whether some service has ready tasks, and the node reaches none of them.</param>
public sealed record PathReport(ValueList<PeerPath> Paths, bool IsCutOff)
{
    /// <summary>Limits the leader's memory, and keeps a report below 1 kB, so that it passes an MTU black hole.</summary>
    public const int MaxPaths = 24;

    /// <inheritdoc cref="NodePaths.MeshObstacle"/>
    public string? MeshObstacle { get; init; }

    public static PathReport Of(NodePaths all)
    {
        IEnumerable<PeerPath> worst = all
            .Peers.Where(static path => path.State != PathState.Unknown)
            .OrderByDescending(static path => path.State)
            .ThenBy(static path => (path.IsOfEncryptedNetworks, path.Peer))
            .DistinctBy(static path => path.Peer);
        return new PathReport([.. worst.Take(MaxPaths)], IsCutOff: !all.CutOffServices.IsEmpty)
        {
            MeshObstacle = all.MeshObstacle,
        };
    }
}
