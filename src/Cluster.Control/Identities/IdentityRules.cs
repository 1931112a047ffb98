using System.Collections.Immutable;
using Cluster.Control.Audit;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Login;

namespace Cluster.Control.Identities;

/// <summary>Decides from the records whether a user certificate still counts, and whether a user may log in.</summary>
public static class IdentityRules
{
    private const string UserPrefix = "user:";

    /// <summary>Whether the cluster records identities.</summary>
    public static bool AreRecorded(StoreView view) => AuditCommands.IsKept(view);

    /// <summary>Returns the revocation of the certificate, of its name or of all names. Null if there is none.</summary>
    /// <param name="view">The state.</param>
    /// <param name="name">The name in the certificate.</param>
    /// <param name="record">Its record, or null if it has none.</param>
    public static Revocation? RevocationOf(StoreView view, string name, IdentityRecord? record)
    {
        if (record?.Revocation is { } own)
        {
            return own;
        }

        if (view.GetRevokedName(name) is { } ofName && ofName.Covers(record))
        {
            return ofName.Revocation;
        }

        return view.GetRevokedName(RevokedName.Everybody) is { } ofAll && ofAll.Covers(record)
            ? ofAll.Revocation
            : null;
    }

    /// <summary>Returns why a certificate that chains to the cluster's root is not accepted, or null if it is.</summary>
    public static string? WhyRefused(StoreView view, UserIdentity user, IdentityId id)
    {
        const string Advice = "ask an administrator for a new one";
        IdentityRecord? record = view.GetIdentity(id);
        if (user.IsScoped && record?.Scope is null)
        {
            return $"the cluster has no record of the scoped certificate of user {user.Name}, "
                + $"perhaps because it was restored from an older backup: {Advice}";
        }

        // Without its record, the removal of its provider or rule would not end the session.
        if (record is null && LoginNames.IsOfProvider(user.Name))
        {
            return $"the cluster has no record of this session of user {user.Name}: log in again ('cluster login')";
        }

        string next = record is { IsLogin: true } ? "log in again ('cluster login')" : Advice;
        return RevocationOf(view, user.Name, record) is null
            ? null
            : $"the certificate of user {user.Name} was revoked: {next}";
    }

    /// <summary>Returns null unless an administrator has revoked the name, or a name that the account has used.</summary>
    /// <param name="view">The state.</param>
    /// <param name="name">The name that the login would get.</param>
    /// <param name="subject">The account at the provider, or empty.</param>
    public static ClusterError? CheckLogin(StoreView view, string name, string subject = "")
    {
        RevokedName? block = view.RevokedNames.FirstOrDefault(revoked =>
            revoked.BlocksLogins && (IsSameName(revoked.Name, name) || revoked.Subjects.Contains(subject))
        );
        if (block is null)
        {
            return null;
        }

        return new ClusterError(
            ErrorKind.PermissionDenied,
            $"user {block.Name} was revoked, and cannot log in until an administrator runs 'cluster cert unblock {block.Name}'"
        );
    }

    /// <param name="view">The state.</param>
    /// <param name="record">The identity.</param>
    /// <param name="now">The wall clock, by which certificates expire.</param>
    /// <param name="roots">From <see cref="TrustedRootDigests"/>.</param>
    public static IdentityStatus StatusOf(
        StoreView view,
        IdentityRecord record,
        ClusterTime now,
        ValueList<string> roots
    )
    {
        if (RevocationOf(view, record.Name, record) is not null)
        {
            return IdentityStatus.Revoked;
        }

        if (!roots.Contains(record.RootDigest))
        {
            return IdentityStatus.CaRotated;
        }

        return now > record.ExpiresAt ? IdentityStatus.Expired : IdentityStatus.Valid;
    }

    /// <summary>Returns those of the records that are accepted now.</summary>
    public static IEnumerable<IdentityRecord> Valid(
        StoreView view,
        IEnumerable<IdentityRecord> records,
        ClusterTime now
    )
    {
        ValueList<string> roots = TrustedRootDigests(view);
        return records.Where(record => StatusOf(view, record, now, roots) == IdentityStatus.Valid);
    }

    public static ValueList<string> TrustedRootDigests(StoreView view) =>
        view.Cluster is { } cluster ? [.. RootChain.Trusted(cluster).Select(DigestOf)] : [];

    /// <summary>Returns the <see cref="IdentityRecord.RootDigest"/> of a root certificate.</summary>
    public static string DigestOf(ImmutableArray<byte> rootDer) =>
        Convert.ToHexStringLower(RootAuthority.DigestOf(rootDer).AsSpan());

    /// <summary>Returns the name of the user who issued the identity, or null if no user did.</summary>
    public static string? IssuerOf(IdentityRecord record) => UserOf(record.IssuedBy);

    /// <summary>Returns null unless the issuer of a new identity or a login link is a user who was revoked.</summary>
    public static ClusterError? CheckIssuer(StoreView view, string issuedBy, IdentityId issuerId)
    {
        if (issuerId.IsNone || UserOf(issuedBy) is not { } issuer)
        {
            return null;
        }

        return RevocationOf(view, issuer, view.GetIdentity(issuerId)) is null
            ? null
            : new ClusterError(
                ErrorKind.PermissionDenied,
                $"user {issuer} was revoked, and can no longer grant access"
            );
    }

    /// <summary>Whether the user who issued a recorded identity was revoked afterwards.</summary>
    public static bool IsIssuerRevoked(StoreView view, IdentityRecord record)
    {
        if (IssuerOf(record) is not { } issuer)
        {
            return false;
        }

        // The issuer's own record may have been pruned, but that of the name stays.
        bool isNameRevoked = view.GetRevokedName(issuer)?.Version > record.Meta.CreatedVersion;
        return isNameRevoked || view.GetIdentity(record.IssuerId)?.Revocation is not null;
    }

    private static string? UserOf(string actor) =>
        actor.StartsWith(UserPrefix, StringComparison.Ordinal) ? actor[UserPrefix.Length..] : null;

    /// <summary>Providers differ in the case of e-mail addresses.</summary>
    private static bool IsSameName(string one, string other) =>
        string.Equals(one, other, StringComparison.OrdinalIgnoreCase);
}
