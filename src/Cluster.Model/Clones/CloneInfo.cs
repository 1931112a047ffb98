using Cluster.Model.Identities;
using Cluster.Model.Routes;

namespace Cluster.Model.Clones;

/// <summary>Makes a stack an isolated copy of another. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
public sealed record CloneInfo
{
    /// <summary>The name of the original stack. Empty for a backup of several stacks.</summary>
    public required string Source { get; init; }

    /// <summary>Whether the content came from a backup, so that no current secret is copied.</summary>
    public bool IsFromBackup { get; init; }

    /// <summary>When the leader removes the clone, or none.</summary>
    public ClusterTime ExpiresAt { get; init; }

    public CloneAllowances Allowances { get; init; } = new();

    public ValueList<CloneRoute> Routes { get; init; } = [];

    /// <summary>The secrets, configs and volumes from outside the source of which the clone has copies.</summary>
    public ValueList<Grant> ExternalData { get; init; } = [];

    /// <summary>False while the volumes are being filled. The clone has no services until then.</summary>
    public bool IsStarted { get; init; }

    /// <summary>Set at the end of the removal. Until then the record stays, also while a node is down.</summary>
    public bool AreVolumesDeleted { get; init; }
}

/// <summary>The exceptions from a clone's isolation.</summary>
public sealed record CloneAllowances
{
    public bool Outbound { get; init; }

    /// <summary>The names of networks that services keep, beside their private substitutes.</summary>
    public ValueList<string> Networks { get; init; } = [];

    /// <summary>The host paths whose bind mounts are kept, read-only.</summary>
    public ValueList<string> Binds { get; init; } = [];
}

/// <summary>A host name of a clone. Either <see cref="ReplacedHost"/> or <see cref="Service"/> is set.</summary>
public sealed record CloneRoute(RouteSpec Route)
{
    /// <summary>The production host name whose routes get the host of <see cref="Route"/>.</summary>
    public string ReplacedHost { get; init; } = "";

    /// <summary>The service of the clone that gets <see cref="Route"/> as it is.</summary>
    public string Service { get; init; } = "";
}
