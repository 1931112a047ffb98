using Cluster.Api.V1;
using Cluster.Backups.Catalog;

namespace Cluster.Backups.Restoring;

/// <summary>What the user has asked of a restore from a repository.</summary>
internal sealed record RestoreOptions
{
    public required string Address { get; init; }

    public required IReadOnlyDictionary<Credential, byte[]> Credentials { get; init; }

    /// <summary>The name and addresses of this machine.</summary>
    public required RestoreRequest Node { get; init; }

    /// <summary>Null selects the newest complete backup.</summary>
    public string? Backup { get; init; }

    /// <summary>The number of nodes to wait for, including this one.</summary>
    public int Nodes { get; init; } = 1;

    /// <summary>The names of new nodes, by the names of the old nodes that they replace.</summary>
    public IReadOnlyDictionary<string, string> Map { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<string> SkippedVolumes { get; init; } = [];

    /// <summary>How long the services may take to start.</summary>
    public TimeSpan Timeout { get; init; }

    public bool IsDryRun { get; init; }

    public bool IsStateOnly { get; init; }

    public bool RemovesSchedules { get; init; }

    /// <summary>Whether to revoke all user certificates. Null if the user has not said.</summary>
    public bool? RevokesIdentities { get; init; }
}
