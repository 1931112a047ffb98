namespace Cluster.LabTests.Soak.Recording;

/// <summary>Which acknowledged writes an application may lose.</summary>
internal enum Durability
{
    /// <summary>None.</summary>
    Synchronous,

    /// <summary>Those that it took around a change of its primary, because it replicates them afterwards.</summary>
    Asynchronous,

    /// <summary>Those that <c>cluster status</c> reports as lost in a failover of its volume.</summary>
    ReplicatedVolume,
}
