namespace Cluster.DockerFormat.Events;

/// <summary>
/// Formats the actor of a change for display. Managers record it as <c>local:ID</c>, <c>node:ID</c>, <c>user:NAME</c>,
/// <c>nodes</c> for the reports of many at once, or the name of one of their components.
/// </summary>
public static class ActorText
{
    /// <param name="actor">The actor as recorded in the log.</param>
    /// <param name="nameOf">Returns a node's name by its id.</param>
    public static string Of(string actor, Func<string, string> nameOf) => actor.Split(':', 2) switch
    {
        ["local", var node] => $"root on {nameOf(node)}",
        ["node", var node] => $"node {nameOf(node)}",
        ["user", var name] => name,
        ["kernel"] => "orchestrator",
        ["liveness"] => "managers",
        _ => actor,
    };

    /// <summary>Returns the actor with a node's name in place of its id, so that it stays readable when the node is gone.</summary>
    /// <param name="actor">The actor as recorded in the log.</param>
    /// <param name="nameOf">Returns a node's name by its id, or an empty string.</param>
    public static string WithName(string actor, Func<string, string> nameOf) =>
        actor.Split(':', 2) is [("local" or "node") and var kind, var node] && nameOf(node) is { Length: > 0 } name ? $"{kind}:{name}" : actor;

    /// <summary>Whether the actor is a part of the managers, and not a person or a node.</summary>
    public static bool IsOfManagers(string actor) => actor is "kernel" or "liveness" or Model.Scaling.ScalingStep.Actor;
}
