using Cluster.Model.Certificates;

namespace Cluster.Model.Identities;

/// <summary>The record of one user certificate. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
public sealed record IdentityRecord
{
    public required IdentityId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required string Name { get; init; }

    public UserRole Role { get; init; }

    /// <summary>
    /// Null for the whole cluster. It is set exactly if the certificate is a scoped one. From
    /// <see cref="FeatureLevels.Fourth"/> on, its content moves to a personal team.
    /// </summary>
    public AccessScope? Scope { get; init; }

    /// <summary>The teams whose rights a scoped identity has.</summary>
    public ValueList<string> Teams { get; init; } = [];

    public IdentityOrigin Origin { get; init; }

    /// <summary>The account at the login provider, which stays the same when the name changes. Otherwise empty.</summary>
    public string Subject { get; init; } = "";

    /// <summary><c>user:NAME</c>, <c>local:NODE_NAME</c>, or a login provider. Empty if it is not known.</summary>
    public string IssuedBy { get; init; } = "";

    /// <summary>The certificate of the issuing user, if any.</summary>
    public IdentityId IssuerId { get; init; }

    /// <summary>The SHA-256 of the issuing root, in hexadecimal.</summary>
    public string RootDigest { get; init; } = "";

    public ClusterTime ExpiresAt { get; init; }

    /// <summary>Set only if this one certificate was revoked. A <see cref="RevokedName"/> may cover it, too.</summary>
    public Revocation? Revocation { get; init; }

    /// <summary>Whether its holder obtained it by logging in, and not from an administrator.</summary>
    public bool IsLogin => Origin is not (IdentityOrigin.CertIssue or IdentityOrigin.Unrecorded);

    /// <summary>Whether its holder ended it, and not an administrator.</summary>
    public bool IsLoggedOut => IsLogin && Revocation?.By == $"user:{Name}";

    /// <summary>The time from which the record may be deleted.</summary>
    public ClusterTime KeptUntil => ExpiresAt + KeptAfterExpiry;

    /// <summary>
    /// A revoked certificate would be valid again without its record, so the record must outlast a clock that is ahead.
    /// </summary>
    private TimeSpan KeptAfterExpiry =>
        (IsLogin, Revocation) switch
        {
            (true, null) => TimeSpan.FromDays(1),
            (false, not null) => TimeSpan.FromDays(1000),
            _ => TimeSpan.FromDays(30),
        };
}

/// <summary>How an identity came to exist.</summary>
public enum IdentityOrigin
{
    /// <summary><c>cluster cert issue</c>.</summary>
    CertIssue,

    /// <summary>
    /// It had no record when it was first used: an earlier release issued it, or it is newer than a restored backup.
    /// </summary>
    Unrecorded,

    /// <summary>A person's login at an OIDC provider.</summary>
    Oidc,

    /// <summary>The OIDC token of a CI job.</summary>
    CiToken,

    /// <summary>A one-time login link.</summary>
    Link,
}

public enum IdentityStatus
{
    Valid,
    Expired,
    Revoked,

    /// <summary>The root that issued it has been replaced.</summary>
    CaRotated,
}

/// <param name="By"><c>user:NAME</c>, or <c>local:NODE_NAME</c> for root on a manager.</param>
public sealed record Revocation(ClusterTime At, string By);
