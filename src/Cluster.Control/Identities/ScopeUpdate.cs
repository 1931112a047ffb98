using Cluster.Control.Api;
using Cluster.Control.Audit;
using Cluster.Control.Git;
using Cluster.Control.Teams;
using Cluster.Model.Audit;
using Cluster.Model.Identities;

namespace Cluster.Control.Identities;

/// <summary>A change of the stacks and grants of a team or of one user, as the administrator wrote it.</summary>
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
        Apply(transaction, name, transaction.IdentitiesOf(name), isWholeName: true);

    /// <summary>Changes the certificate with this id or id prefix.</summary>
    public Result<bool> ApplyToOne(WorkingTransaction transaction, string id)
    {
        Result<IdentityRecord> found = IdentityLookup.Find(transaction, id);
        return found.Error is { } error
            ? error
            : Apply(transaction, found.Value.Name, [found.Value], isWholeName: false);
    }

    /// <summary>Removing something that is not there is probably a typo, after which the right would stay.</summary>
    internal ClusterError? CheckRemovals(string holder, IReadOnlyList<AccessScope> scopes)
    {
        if (RemovedStacks.FirstOrDefault(stack => !scopes.Any(one => one.Stacks.Contains(stack))) is { } absent)
        {
            return ClusterError.NotFound($"stack: {holder} has no pattern '{absent}'; the scope is {scopes[0]}");
        }

        foreach (string text in RemovedGrants)
        {
            Result<Grant> grant = Grant.Parse(text);
            if (grant.Error is { } invalid)
            {
                return invalid;
            }

            if (!scopes.Any(one => one.Grants.Contains(grant.Value)))
            {
                return ClusterError.NotFound($"grant: {holder} has no grant '{text}'; the scope is {scopes[0]}");
            }
        }

        return null;
    }

    internal Result<AccessScope> ApplyTo(AccessScope scope)
    {
        IEnumerable<Grant> removed = RemovedGrants
            .Select(Grant.Parse)
            .Where(static one => one.IsOk)
            .Select(static one => one.Value);
        return AccessScope.Parse(
            scope.Stacks.Except(RemovedStacks).Concat(AddedStacks),
            scope.Grants.Except(removed).Select(static grant => grant.ToString()).Concat(AddedGrants)
        );
    }

    internal string Describe()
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

    private Result<bool> Apply(
        WorkingTransaction transaction,
        string name,
        IEnumerable<IdentityRecord> records,
        bool isWholeName
    )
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

        // A right that is removed here could stay through the team.
        if (
            valid
                .SelectMany(static one => one.Teams)
                .FirstOrDefault(one => transaction.GetTeam(one) is { IsPersonal: false }) is
            { } team
        )
        {
            return ClusterError.FailedPrecondition(
                $"user {name} has the rights of team {team}: change them with 'cluster auth team update {team}'"
            );
        }

        List<AccessScope> scopes = [.. valid.Select(record => TeamRights.ScopeOf(transaction, record)!)];
        if (CheckRemovals(name, scopes) is { } absent)
        {
            return absent;
        }

        foreach ((IdentityRecord record, AccessScope before) in valid.Zip(scopes))
        {
            Result<AccessScope> scope = ApplyTo(before);
            if ((scope.Error ?? TeamRights.CheckAssignment(transaction, scope.Value, [])) is { } invalid)
            {
                return invalid;
            }

            if (scope.Value != before)
            {
                Store(transaction, record, scope.Value, isWholeName);
            }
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

    private static void Store(
        WorkingTransaction transaction,
        IdentityRecord record,
        AccessScope scope,
        bool isWholeName
    )
    {
        if (PersonalTeams.Of(transaction, record) is not { } team)
        {
            transaction.Put(record with { Scope = scope });
        }
        else if (isWholeName)
        {
            transaction.Put(team with { Scope = scope });
        }
        else
        {
            // The user's other certificates, and the Git sources that those have set, keep their rights.
            IdentityRecord moved = PersonalTeams.Enroll(transaction, record with { Scope = scope, Teams = [] });
            transaction.Put(moved);
            foreach (StackRecord stack in GitAuthors.StacksOf(transaction, record))
            {
                transaction.Put(stack with { Git = stack.Git! with { Teams = moved.Teams } });
            }

            PersonalTeams.RemoveIfUnused(transaction, record);
        }
    }
}
