namespace Cluster.Model.Specs;

/// <summary>The user's configuration of a node.</summary>
public sealed record NodeSpec
{
    /// <summary>
    /// The node's name in the cluster: its host name at join time, until an operator changes it. Unique, ignoring case.
    /// Empty only in records that the control loops have not named yet.
    /// </summary>
    public string Name { get; init; } = "";

    public Labels Labels { get; init; } = Labels.Empty;

    public NodeRole Role { get; init; } = NodeRole.Worker;

    public NodeAvailability Availability { get; init; } = NodeAvailability.Active;
}
