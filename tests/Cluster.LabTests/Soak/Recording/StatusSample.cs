using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Soak.Recording;

/// <summary>One run of <c>cluster status</c>.</summary>
/// <param name="Verdict">ok, warning, critical, unknown, or <see cref="NoResponse"/>.</param>
internal sealed record StatusSample(int ExitCode, string Verdict, IReadOnlyList<Problem> Problems) : Entry
{
    public const string NoResponse = "no response";

    /// <summary>Whether all nodes are ready, and the leader reaches all managers.</summary>
    public bool HasAllNodes { get; init; }

    public bool HasAllTasks { get; init; }

    /// <summary>Whether the leader lacks the response of a node.</summary>
    public bool HasUnknowns { get; init; }

    /// <param name="status">Of <c>cluster status --format json</c>.</param>
    public static StatusSample Parse(CommandResult status)
    {
        if (status.Output.Length == 0)
            return new(status.ExitCode, NoResponse, []);

        JsonNode json = JsonNode.Parse(status.Output)!;
        bool areNodesReady = json["Nodes"] is { } nodes && (int)nodes["Ready"]! == (int)nodes["Total"]!;
        bool areManagersReached = json["Managers"]!.AsArray().All(static one => (bool?)one!["Reachable"] == true);
        JsonNode services = json["Services"]!;
        JsonArray problems = json[nameof(Problems)]!.AsArray();
        return new(status.ExitCode, (string)json["Status"]!, [.. problems.Select(Problem.Parse)])
        {
            HasAllNodes = areNodesReady && areManagersReached,
            HasAllTasks = (int)services["Complete"]! == (int)services["Total"]!,
            HasUnknowns = json["Unknowns"]!.AsArray().Count > 0,
        };
    }
}
