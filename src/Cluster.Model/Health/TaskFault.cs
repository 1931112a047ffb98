namespace Cluster.Model.Health;

/// <summary>Why a task does not run.</summary>
/// <param name="Detail">The error, the name of the node that is down, or the services that are awaited.</param>
public sealed record TaskFault(FaultCause Cause, string Detail)
{
    public string Describe() =>
        Cause switch
        {
            FaultCause.Node => $"node {Detail} is down",
            FaultCause.Dependency => $"it waits for {Detail}",
            _ => Detail,
        };
}

public enum FaultCause
{
    /// <summary>No node can take the task.</summary>
    Placement,

    /// <summary>Its node has rejected it, such as for a missing image.</summary>
    Settings,

    /// <summary>Its node is still trying to start it, or its health check has not passed yet.</summary>
    Start,

    /// <summary>Its program has failed, or it has stopped passing a check.</summary>
    Program,

    /// <summary>Its node is down.</summary>
    Node,

    /// <summary>It waits for other services.</summary>
    Dependency,
}

/// <summary>A fault, and the number of tasks that have it.</summary>
public sealed record CountedFault(TaskFault Fault, int Tasks);
