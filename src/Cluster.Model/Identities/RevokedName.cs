using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Identities;

/// <summary>
/// Revokes all certificates that a name had at one moment: those that were recorded before <see cref="Version"/>, and
/// those without a record. Later certificates have a later record, so no clock takes part. It is never deleted. Stored
/// from <see cref="FeatureLevels.Third"/> on.
/// </summary>
public sealed record RevokedName
{
    /// <summary>Stands for all names. It is not a valid user name.</summary>
    public const string Everybody = "*";

    public required string Name { get; init; }

    /// <summary>The version of the store that has the revocation.</summary>
    public ulong Version { get; init; }

    public required Revocation Revocation { get; init; }

    /// <summary>Whether logins are refused for the name and for <see cref="Subjects"/>.</summary>
    public bool BlocksLogins { get; init; }

    /// <summary>The accounts at login providers that have used the name, so that a change of name does not help.</summary>
    public ValueList<string> Subjects { get; init; } = [];

    /// <param name="record">The record of a certificate of this name, or null if it has none.</param>
    public bool Covers(IdentityRecord? record) =>
        record is null || record.Origin == IdentityOrigin.Unrecorded || record.Meta.CreatedVersion < Version;
}

[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct RevokedNameKey(string Name) : IComparable<RevokedNameKey>
{
    public int CompareTo(RevokedNameKey other) => string.CompareOrdinal(Name, other.Name);
}
