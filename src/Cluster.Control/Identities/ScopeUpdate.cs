using Cluster.Control.Api;
using Cluster.Control.Audit;
using Cluster.Model.Audit;
using Cluster.Model.Identities;

namespace Cluster.Control.Identities;

/// <summary>A change of the stacks and grants of scoped identities, as the user wrote it.</summary>
public sealed record ScopeUpdate
{
    public static readonly RequestKind<bool> Request = new(
        "identity.update",
        static _ => UInt128.Zero,
        static (_, _) => true
    );

    public ValueList<string> AddedStacks { get; init; } = [];

    public ValueList<string> RemovedStacks { get; init; } = [];

    public ValueList<string> AddedGrants { get; init; } = [];

    public ValueList<string> RemovedGrants { get; init; } = [];

    /// <summary>Changes all valid certificates of the name.</summary>
    public Result<bool> ApplyToName(WorkingTransaction transaction, string name) =>
        Apply(transaction, name, transaction.IdentitiesOf(name));

    /// <summary>Changes the certificate with this id or id prefix.</summary>
    public Result<bool> ApplyToOne(WorkingTransaction transaction, string id)
    {
        Result<IdentityRecord> found = IdentityLookup.Find(transaction, id);
        return found.Error is { } error ? error : Apply(transaction, found.Value.Name, [found.Value]);
    }

    private Result<bool> Apply(WorkingTransaction transaction, string name, IEnumerable<IdentityRecord> records)
    {
        if (!IdentityRules.AreRecorded(transaction))
        {
            return FeatureLevels.TooLow("identities cannot be changed");
        }

        List<IdentityRecord> valid = [.. IdentityRules.Valid(transaction, records, transaction.ScheduleNow)];
        if (valid.Count == 0)
        {
            return ClusterError.NotFound($"'{name}' has no such valid identity: 'cluster cert ls' lists them");
        }

        // Skipping it would let the administrator believe that the name is limited.
        if (valid.Find(static record => record.Scope is null) is { } unscoped)
        {
            return ClusterError.FailedPrecondition(
                $"identity {unscoped.Id} of {name} is for the whole cluster, and cannot get a scope: "
                    + "revoke it and issue one with --stack, or choose a scoped one with --id"
            );
        }

        Result<AccessScope> removed = ReadRemoved(name, valid);
        if (removed.Error is { } absent)
        {
            return absent;
        }

        foreach (IdentityRecord record in valid)
        {
            Result<AccessScope> scope = AccessScope.Parse(
                record.Scope!.Stacks.Except(removed.Value.Stacks).Concat(AddedStacks),
                record
                    .Scope.Grants.Except(removed.Value.Grants)
                    .Select(static grant => grant.ToString())
                    .Concat(AddedGrants)
            );
            if (scope.Error is { } invalid)
            {
                return invalid;
            }

            transaction.Put(record with { Scope = scope.Value });
        }

        if (!transaction.IsEmpty)
        {
            AuditEntry entry = AuditCommands.EntryOf(
                transaction,
                AuditKind.Identity,
                Request.Operation,
                $"user {name}"
            );
            AuditCommands.Append(transaction, entry with { Detail = Describe() });
        }

        return true;
    }

    /// <summary>Removing something that is not there is probably a typo, after which the right would stay.</summary>
    private Result<AccessScope> ReadRemoved(string name, List<IdentityRecord> records)
    {
        if (
            RemovedStacks.FirstOrDefault(stack => !records.Exists(one => one.Scope!.Stacks.Contains(stack))) is
            { } absent
        )
        {
            return ClusterError.NotFound($"stack: {name} has no pattern '{absent}'; the scope is {records[0].Scope}");
        }

        List<Grant> grants = [];
        foreach (string text in RemovedGrants)
        {
            Result<Grant> grant = Grant.Parse(text);
            if (grant.Error is { } invalid)
            {
                return invalid;
            }

            if (!records.Exists(one => one.Scope!.Grants.Contains(grant.Value)))
            {
                return ClusterError.NotFound($"grant: {name} has no grant '{text}'; the scope is {records[0].Scope}");
            }

            grants.Add(grant.Value);
        }

        return new AccessScope { Stacks = RemovedStacks, Grants = [.. grants] };
    }

    private string Describe()
    {
        string[] parts =
        [
            .. AddedStacks.Select(static stack => $"added stack:{stack}"),
            .. AddedGrants.Select(static grant => $"added {grant}"),
            .. RemovedStacks.Select(static stack => $"removed stack:{stack}"),
            .. RemovedGrants.Select(static grant => $"removed {grant}"),
        ];
        return string.Join(", ", parts);
    }
}
