namespace Cluster.Model.Objects;

/// <summary>What other nodes do with a task whose node the managers no longer hear.</summary>
public enum EndpointAbsence
{
    /// <summary>Nothing special: <see cref="TaskEndpoint.TakesConnections"/> decides.</summary>
    None,

    /// <summary>No replacement is ready. Nodes whose own probes reach the task keep sending connections to it.</summary>
    ServesIfReachable,

    /// <summary>The task will not serve again. Nodes reset their connections to it.</summary>
    Replaced,
}
