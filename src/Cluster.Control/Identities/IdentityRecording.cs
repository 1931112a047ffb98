using System.Globalization;
using Cluster.Control.Audit;
using Cluster.Control.Teams;
using Cluster.Model.Audit;
using Cluster.Model.Identities;

namespace Cluster.Control.Identities;

/// <summary>
/// Stores the records of new certificates, each with its entry in the audit trail. Each new record removes expired
/// ones, so an idle cluster writes nothing. The record of an unexpired certificate is never removed.
/// </summary>
public static class IdentityRecording
{
    public const int MaxRecords = 20_000;

    /// <summary>Logins stop here, so that administrators can still issue identities.</summary>
    public const int MaxRecordsForLogins = 15_000;

    /// <summary>One runaway CI job must not keep everybody else from logging in.</summary>
    public const int MaxLoginsOfName = 1_000;

    private const int MaxRemovals = 8;

    /// <summary>Recording a certificate again changes nothing.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="record">The record.</param>
    /// <param name="address">The client's address, for the audit trail.</param>
    public static Result<bool> Record(WorkingTransaction transaction, IdentityRecord record, string address)
    {
        if (!IdentityRules.AreRecorded(transaction))
        {
            return FeatureLevels.TooLow("identities cannot be recorded");
        }

        if (transaction.GetIdentity(record.Id) is not null)
        {
            return false;
        }

        if ((CheckPermission(transaction, record) ?? MakeRoom(transaction, record)) is { } error)
        {
            return error;
        }

        record = record with { IssuedBy = AuditCommands.NameOf(transaction, record.IssuedBy) };
        transaction.Put(PersonalTeams.Enroll(transaction, record));
        AuditCommands.Append(transaction, EntryOf(transaction, record) with { Address = address });
        return true;
    }

    /// <summary>The user or the issuer may have been revoked while the certificate was signed.</summary>
    private static ClusterError? CheckPermission(WorkingTransaction transaction, IdentityRecord record)
    {
        if (record.IsLogin && IdentityRules.CheckLogin(transaction, record.Name, record.Subject) is { } blocked)
        {
            return blocked;
        }

        return IdentityRules.CheckIssuer(transaction, record.IssuedBy, record.IssuerId)
            ?? TeamRights.CheckAssignment(transaction, record.Scope, record.Teams);
    }

    private static ClusterError? MakeRoom(WorkingTransaction transaction, IdentityRecord record)
    {
        ClusterTime now = transaction.ScheduleNow;
        if (record.IsLogin && transaction.IdentitiesOf(record.Name, now).Count() >= MaxLoginsOfName)
        {
            return new ClusterError(
                ErrorKind.LimitExceeded,
                $"user {record.Name} has {MaxLoginsOfName} unexpired identities, which is the limit: "
                    + "log in less often, or with a shorter lifetime"
            );
        }

        RemoveOld(transaction, transaction.IdentitiesByKeptUntil.TakeWhile(one => one.KeptUntil < now), MaxRemovals);
        int limit = record.IsLogin ? MaxRecordsForLogins : MaxRecords;
        int excess = transaction.CountOf(Table.Identities) + 1 - limit;
        RemoveOld(transaction, transaction.IdentitiesByExpiry.TakeWhile(one => one.ExpiresAt < now), excess);
        if (transaction.CountOf(Table.Identities) < limit)
        {
            return null;
        }

        return new ClusterError(
            ErrorKind.LimitExceeded,
            $"the cluster has {limit} unexpired identities, which is the limit: wait until some expire, and use shorter lifetimes"
        );
    }

    /// <summary>The author of a Git source stays, so that a revocation can still stop that source.</summary>
    private static void RemoveOld(WorkingTransaction transaction, IEnumerable<IdentityRecord> expired, int most)
    {
        List<IdentityRecord> removed =
        [
            .. expired
                .Where(one => one.Scope is null || Git.GitAuthors.StacksOf(transaction, one).Length == 0)
                .Take(most),
        ];
        foreach (IdentityRecord old in removed)
        {
            transaction.Delete(old);
            PersonalTeams.RemoveIfUnused(transaction, old);
        }
    }

    private static AuditEntry EntryOf(WorkingTransaction transaction, IdentityRecord record)
    {
        string holder = $"user:{record.Name}";
        (AuditKind kind, string actor, string action) = record.Origin switch
        {
            IdentityOrigin.CertIssue => (AuditKind.Identity, record.IssuedBy, "identity.issue"),
            IdentityOrigin.Unrecorded => (AuditKind.Identity, holder, "identity.first-use"),
            _ => (AuditKind.Login, holder, "login"),
        };
        string scope = record.Scope is null ? "" : $" of {IdentityText.Of(record.Scope, record.Teams)}";
        string source = record.IsLogin ? $", by {IdentityText.Of(record.Origin)} from {record.IssuedBy}" : "";
        string subject = record.Subject.Length > 0 ? $" as {record.Subject}" : "";
        string detail = string.Create(
            CultureInfo.InvariantCulture,
            $"{IdentityText.Of(record.Role)}{scope}, until {record.ExpiresAt.ToUtc():u}{source}{subject}, id {record.Id}"
        );
        return AuditCommands.EntryOf(transaction, kind, action, $"user {record.Name}") with
        {
            Actor = actor,
            Detail = detail,
        };
    }
}
