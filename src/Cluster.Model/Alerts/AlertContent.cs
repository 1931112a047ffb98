namespace Cluster.Model.Alerts;

/// <summary>A problem as an alert tells it. It is a copy, because retries and the resolution outlast the problem.</summary>
public sealed record AlertContent
{
    public required string ProblemId { get; init; }

    public required string Kind { get; init; }

    public bool IsCritical { get; init; }

    public string SubjectKind { get; init; } = "";

    public string SubjectId { get; init; } = "";

    public string SubjectName { get; init; } = "";

    public string Stack { get; init; } = "";

    public ClusterTime Since { get; init; }

    public required string Summary { get; init; }

    public string Reason { get; init; } = "";

    public string NextCommand { get; init; } = "";

    /// <summary>The summaries of the first few problems that the alert covers too.</summary>
    public ValueList<string> Related { get; init; } = [];

    /// <summary>The number of all such problems.</summary>
    public int RelatedCount { get; init; }

    public string Severity => IsCritical ? "critical" : "warning";
}
