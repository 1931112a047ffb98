using System.Text.Json.Nodes;

namespace Cluster.LabTests.Soak.Recording;

/// <summary>A row of <c>cluster status</c>.</summary>
/// <param name="Stack">Empty unless its subject is in a stack.</param>
internal sealed record Problem(string Kind, string Stack, string Summary)
{
    public const string WritesLost = "writes-lost";
    public const string MembersShareNode = "members-share-node";

    public string SubjectKind { get; init; } = "";

    public string SubjectName { get; init; } = "";

    public string Reason { get; init; } = "";

    public string NextCommand { get; init; } = "";

    /// <summary>Whether it is listed as EXPECTED, which alerts nobody.</summary>
    public bool IsExpected { get; init; }

    /// <summary>
    /// Whether it is true of a healthy lab too: a failover stays listed for an hour, and the hosts share the CPUs and
    /// the disk with whatever else runs on this machine. Such a problem explains no outage either.
    /// </summary>
    public bool IsBackground => Kind is WritesLost or "high-cpu" or "disk-filling";

    public static Problem Parse(JsonNode? json) =>
        new((string)json![nameof(Kind)]!, (string?)json[nameof(Stack)] ?? "", (string)json[nameof(Summary)]!)
        {
            SubjectKind = (string)json["Subject"]![nameof(Kind)]!,
            SubjectName = (string?)json["Subject"]!["Name"] ?? "",
            Reason = (string?)json[nameof(Reason)] ?? "",
            NextCommand = (string?)json[nameof(NextCommand)] ?? "",
            IsExpected = (bool)json["Expected"]!,
        };

    /// <summary>Whether it is about the stack, its client, or the nodes that all stacks share.</summary>
    public bool Concerns(string stack) =>
        Stack == stack || SubjectName == $"{stack}-client" || SubjectKind is "node" or "managers" or "cluster";

    public override string ToString() => $"{(IsExpected ? "expected " : "")}{Kind}: {Summary} ({Reason})";
}
