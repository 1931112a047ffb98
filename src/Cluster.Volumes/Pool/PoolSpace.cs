namespace Cluster.Volumes.Pool;

/// <summary>The capacity of a node's pool, as <c>df</c> shows it in a volume that has no size limit.</summary>
/// <param name="SizeBytes">The size of the pool's file system.</param>
/// <param name="FreeBytes">What volumes and snapshots can still take.</param>
public readonly record struct PoolSpace(long SizeBytes, long FreeBytes);
