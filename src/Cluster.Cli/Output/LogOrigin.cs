namespace Cluster.Cli.Output;

/// <summary>The task or standalone container that has printed a log line.</summary>
internal sealed record LogOrigin
{
    /// <summary>Empty for a standalone container, and if it is no longer known.</summary>
    public string Service { get; init; } = "";

    /// <summary>0 in a global service. Null for a standalone container, and if it is no longer known.</summary>
    public int? Slot { get; init; }

    public string Task { get; init; } = "";

    public string Node { get; init; } = "";

    /// <summary>A standalone container, as the user has named it.</summary>
    public string Container { get; init; } = "";

    /// <summary>What stands before the line in text.</summary>
    public string Prefix { get; init; } = "";
}
