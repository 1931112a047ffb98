namespace Cluster.Model.Objects;

/// <summary>How often a node has restarted a task's container because it could not reach a leader.</summary>
/// <param name="Count">At least 1.</param>
/// <param name="LastAt">By the node's clock.</param>
/// <param name="Reason">Why the last container ended.</param>
public sealed record LocalRestarts(int Count, ClusterTime LastAt, string Reason);
