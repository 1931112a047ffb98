using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Identities;

/// <summary>
/// The rights and the quota that the members of a team and its Git sources share. Stored from
/// <see cref="FeatureLevels.Fourth"/> on.
/// </summary>
public sealed record TeamRecord
{
    public required string Name { get; init; }

    public ObjectMeta Meta { get; init; }

    public AccessScope Scope { get; init; } = AccessScope.Nothing;

    public TeamResources Quota { get; init; }

    /// <summary>
    /// The user whose own stacks and grants made this team, and who is its only member. Empty if an administrator
    /// created it.
    /// </summary>
    public string PersonalTo { get; init; } = "";

    public bool IsPersonal => PersonalTo.Length > 0;

    /// <summary>Whether its containers and builds are kept from the nodes' own ports and from link-local addresses.</summary>
    public bool IsFirewalled => !IsPersonal && !Scope.Allows(GrantKind.NodeAccess);
}

[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct TeamKey(string Name) : IComparable<TeamKey>
{
    public int CompareTo(TeamKey other) => string.CompareOrdinal(Name, other.Name);
}
