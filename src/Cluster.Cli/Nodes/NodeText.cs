using Cluster.Api.V1;

namespace Cluster.Cli.Nodes;

/// <summary>Parses and formats the names of roles and availabilities.</summary>
internal static class NodeText
{
    /// <summary>Null means active.</summary>
    public static NodeAvailability ParseAvailability(string? text) => text?.ToLowerInvariant() switch
    {
        null or "active" => NodeAvailability.Active,
        "pause" => NodeAvailability.Pause,
        "drain" => NodeAvailability.Drain,
        _ => throw new CliException($"unknown availability '{text}': you can use active, pause and drain"),
    };

    public static NodeRole ParseRole(string text) => text.ToLowerInvariant() switch
    {
        "worker" => NodeRole.Worker,
        "manager" => NodeRole.Manager,
        _ => throw new CliException($"unknown role '{text}': you can use worker and manager"),
    };

    /// <summary>
    /// Warns that a new manager joins the others only after the response, so that it does not look lost in the
    /// meantime.
    /// </summary>
    public static async Task TellPromotionAsync(CliContext context, IEnumerable<string> names, CancellationToken ct)
    {
        await context.Output.FlushAsync(ct);
        await context.Error.WriteLineAsync($"in a few seconds 'cluster node ls' will show {string.Join(" and ", names)} as Reachable");
    }

    /// <summary>The manager column of <c>node ls</c>: empty for workers.</summary>
    public static string ManagerStatus(Node node) =>
        node.Manager is null ? "" : node.Leader ? "Leader" : node.Unreachable || node.Status?.State == NodeState.Down ? "Unreachable" : "Reachable";
}
