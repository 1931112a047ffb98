using Cluster.Control.Api;
using Cluster.Control.Audit;
using Cluster.Model.Audit;
using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Login;
using Cluster.Model.Parsing;

namespace Cluster.Control.Identities;

/// <summary>Revokes user certificates. Each command writes one record, however many certificates it ends.</summary>
public static class RevocationCommands
{
    public static readonly RequestKind<bool> RevokeRequest = new(
        "identity.revoke",
        static _ => UInt128.Zero,
        static (_, _) => true
    );

    public static readonly RequestKind<bool> UnblockRequest = new(
        "identity.unblock",
        static _ => UInt128.Zero,
        static (_, _) => true
    );

    private static ClusterError TooLow => FeatureLevels.TooLow("identities cannot be revoked");

    /// <summary>Revokes all certificates of a name, with or without a record, and blocks its logins.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="name">The user name.</param>
    /// <param name="force">Accepts a name that the cluster does not know.</param>
    public static Result<bool> RevokeName(WorkingTransaction transaction, string name, bool force)
    {
        if (!IdentityRules.AreRecorded(transaction))
        {
            return TooLow;
        }

        name = LoginNames.AsStored(name);
        if (UserIdentity.CheckAnyName(name) is { } invalid)
        {
            return invalid;
        }

        RevokedName? earlier = transaction.GetRevokedName(name);
        List<IdentityRecord> records = [.. transaction.IdentitiesOf(name)];
        if (records.Count == 0 && earlier is null && !force)
        {
            return Unknown(transaction, name);
        }

        // The subject of a CI token names a repository or a branch, which other identities may share.
        IEnumerable<string> subjects = records
            .Where(static record => record is { Origin: IdentityOrigin.Oidc, Subject.Length: > 0 })
            .Select(static record => record.Subject)
            .Concat(earlier?.Subjects ?? [])
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal);
        transaction.Put(RecordOf(transaction, name) with { BlocksLogins = true, Subjects = [.. subjects] });
        AppendToAudit(transaction, RevokeRequest, $"user {name}", "all certificates; logins are blocked");
        return true;
    }

    /// <summary>Revokes one certificate. Its name can still log in.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="id">The certificate's id, or a prefix of it.</param>
    public static Result<bool> RevokeOne(WorkingTransaction transaction, string id)
    {
        if (!IdentityRules.AreRecorded(transaction))
        {
            return TooLow;
        }

        Result<IdentityRecord> found = IdentityLookup.Find(transaction, id);
        if (found.Error is { } error)
        {
            return error;
        }

        IdentityRecord record = found.Value;
        if (record.Revocation is null || record.IsLoggedOut)
        {
            transaction.Put(record with { Revocation = RevocationOf(transaction) });
            AppendToAudit(transaction, RevokeRequest, $"user {record.Name}", $"id {record.Id}");
        }

        return true;
    }

    /// <summary>Revokes all certificates that exist now, with or without a record. People can log in again.</summary>
    public static Result<bool> RevokeAll(WorkingTransaction transaction)
    {
        if (!IdentityRules.AreRecorded(transaction))
        {
            return TooLow;
        }

        transaction.Put(RecordOf(transaction, RevokedName.Everybody));
        AppendToAudit(transaction, RevokeRequest, "all users", "all certificates");
        return true;
    }

    /// <summary>
    /// The same in the first change of a restored cluster, before it serves anybody. Its only manager runs this
    /// version, so the feature level of an older backup can be raised here.
    /// </summary>
    public static void RevokeAllAfterRestore(WorkingTransaction transaction)
    {
        ClusterRecord cluster = transaction.Cluster!;
        transaction.Put(cluster with { FeatureLevel = Math.Max(cluster.FeatureLevel, FeatureLevels.Supported) });
        Invariant.Check(RevokeAll(transaction).IsOk, "this version can revoke identities");
    }

    /// <summary>Lets a revoked name log in again. Its revoked certificates stay revoked.</summary>
    public static Result<bool> UnblockLogins(WorkingTransaction transaction, string name)
    {
        name = LoginNames.AsStored(name);
        if (transaction.GetRevokedName(name) is not { BlocksLogins: true } revoked)
        {
            return ClusterError.NotFound(
                $"the logins of '{name}' are not blocked: 'cluster cert ls' names those that are"
            );
        }

        transaction.Put(revoked with { BlocksLogins = false, Subjects = [] });
        AppendToAudit(transaction, UnblockRequest, $"user {name}", "logins are allowed again");
        return true;
    }

    private static ClusterError Unknown(WorkingTransaction transaction, string name)
    {
        IEnumerable<string> names = transaction
            .Identities.Select(static record => record.Name)
            .Distinct(StringComparer.Ordinal);
        string hint = NearestName.Of(name, names) is { } nearest ? $" (did you mean '{nearest}'?)" : "";
        return ClusterError.NotFound(
            $"no identity is named '{name}'{hint}. A certificate from an earlier release is not known until it is used, "
                + "nor is a person who has not logged in recently: to revoke the name anyway, add --force"
        );
    }

    private static RevokedName RecordOf(WorkingTransaction transaction, string name) =>
        new()
        {
            Name = name,
            Version = transaction.NextVersion,
            Revocation = RevocationOf(transaction),
        };

    private static Revocation RevocationOf(WorkingTransaction transaction) =>
        new(transaction.Now, AuditCommands.NameOf(transaction, transaction.Actor));

    private static void AppendToAudit(
        WorkingTransaction transaction,
        RequestKind<bool> request,
        string target,
        string detail
    )
    {
        AuditEntry entry = AuditCommands.EntryOf(transaction, AuditKind.Identity, request.Operation, target);
        AuditCommands.Append(transaction, entry with { Detail = detail });
    }
}
