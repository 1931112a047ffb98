namespace Cluster.Model.Specs;

/// <summary>The explicit settings of a set of members. Stored from <see cref="FeatureLevels.Fourth"/> on.</summary>
public sealed record MemberPolicy
{
    public const int DefaultMaxUnavailable = 1;

    /// <summary>The services of a stack that name the same group are one set. Empty if the service is a set of its own.</summary>
    public string Group { get; init; } = "";

    /// <summary>How many members may be unavailable before planned operations wait. 0 means the default.</summary>
    public int MaxUnavailable { get; init; }

    public bool IsGiven() => Group.Length > 0 || MaxUnavailable != 0;
}
