namespace Cluster.Model.Objects;

/// <summary>
/// Object metadata that the store sets: the version (see the store's README) and cluster time of the first and the last
/// change.
/// </summary>
public readonly record struct ObjectMeta(ulong CreatedVersion, ulong Version, ClusterTime CreatedAt, ClusterTime UpdatedAt);

/// <summary>
/// The result of a mutation, kept for a while so that a retry returns it instead of applying the mutation twice.
/// </summary>
public sealed record RequestRecord(RequestId Id, ClusterTime At, string Operation, UInt128 ObjectId);
