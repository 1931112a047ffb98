using Cluster.Model.Ids;
using Cluster.Model.Time;

namespace Cluster.Model.Volumes;

/// <summary>What the leader must know about the promises that extend the lease of a volume without it.</summary>
public sealed record PromiseStatus
{
    /// <summary>On the primary: the holders that must all promise.</summary>
    public ValueList<NodeId> Witnesses { get; init; } = [];

    /// <summary>On the primary: the terms of the lease that they extend.</summary>
    public LeaseTerms Terms { get; init; }

    /// <summary>On a holder: it has made no promise for at least this long.</summary>
    public TimeSpan QuietFor { get; init; }

    /// <summary>On a holder: the time of its last promise, by the primary's clock.</summary>
    public ClusterTime PromisedAt { get; init; }
}
