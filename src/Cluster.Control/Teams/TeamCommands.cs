using Cluster.Control.Api;
using Cluster.Control.Identities;
using Cluster.Control.Login;
using Cluster.Model.Identities;
using Cluster.Model.Validation;

namespace Cluster.Control.Teams;

/// <summary>The commands with which administrators manage teams. A command that fails writes nothing.</summary>
public static class TeamCommands
{
    public const int MaxSharedTeams = 1_000;

    public static readonly RequestKind<bool> CreateRequest = ScopeUpdate.Request with { Operation = "team.create" };
    public static readonly RequestKind<bool> UpdateRequest = ScopeUpdate.Request with { Operation = "team.update" };
    public static readonly RequestKind<bool> RemoveRequest = ScopeUpdate.Request with { Operation = "team.remove" };

    public static Result<bool> Create(
        WorkingTransaction transaction,
        string name,
        ScopeUpdate rights,
        IEnumerable<string> quotas
    )
    {
        if (!TeamRights.AreStored(transaction))
        {
            return FeatureLevels.TooLow("teams cannot be created");
        }

        if (!TextRules.IsDnsLabel(name))
        {
            return ClusterError.Invalid(
                $"name: '{name}' is not a team name; you can use 1 to {SpecLimits.MaxName} letters, digits, '-' and '_', "
                    + "the first and last a letter or digit"
            );
        }

        if (transaction.GetTeam(name) is not null)
        {
            return ClusterError.AlreadyExists($"team {name} already exists: 'cluster auth team update' changes it");
        }

        return transaction.SharedTeams.Count() < MaxSharedTeams
            ? Store(transaction, "team.create", new TeamRecord { Name = name }, rights, quotas)
            : new ClusterError(ErrorKind.LimitExceeded, $"a cluster can have {MaxSharedTeams} teams");
    }

    /// <summary>A quota below the present use stops nothing, and only refuses growth.</summary>
    public static Result<bool> Update(
        WorkingTransaction transaction,
        string name,
        ScopeUpdate rights,
        IEnumerable<string> quotas
    )
    {
        if (transaction.GetTeam(name) is not { } team)
        {
            return TeamRights.NotFound(name);
        }

        return rights.CheckRemovals($"team {name}", [team.Scope]) is { } absent
            ? absent
            : Store(transaction, "team.update", team, rights, quotas);
    }

    /// <summary>Nothing may refer to the team, or a later team of that name would give it its rights.</summary>
    public static Result<bool> Remove(WorkingTransaction transaction, string name)
    {
        if (transaction.GetTeam(name) is not { } team)
        {
            return TeamRights.NotFound(name);
        }

        if (UsesOf(transaction, name).FirstOrDefault() is { } use)
        {
            return ClusterError.FailedPrecondition($"team {name} is in use: {use}");
        }

        transaction.Delete(team);
        LoginSettingsCommands.Audit(transaction, "team.remove", $"team {name}", "");
        return true;
    }

    private static IEnumerable<string> UsesOf(WorkingTransaction transaction, string name)
    {
        ClusterTime now = transaction.ScheduleNow;
        IEnumerable<string> members = IdentityRules
            .Valid(transaction, transaction.Identities.Where(record => record.Teams.Contains(name)), now)
            .Select(static record => $"user {record.Name} is in it ('cluster cert revoke --id {record.Id}')");
        IEnumerable<string> rules =
            from rule in transaction.LoginSettings.Rules
            where rule.Rights.Teams.Contains(name)
            select $"rule {rule.Name} gives its rights ('cluster auth rule rm {rule.Name}')";
        IEnumerable<string> links =
            from ticket in transaction.LoginTickets
            where LoginCommands.IsUsable(transaction, ticket, now) && ticket.Link!.Rights.Teams.Contains(name)
            select $"a login link gives its rights ('cluster auth link rm {ticket.Link!.Name}')";
        IEnumerable<string> sources =
            from stack in transaction.Stacks
            where stack.Git?.Teams.Contains(name) == true
            select $"stack {stack.Name} follows Git with its rights ('cluster stack git unfollow {stack.Name}')";
        IEnumerable<string> receivers =
            from receiver in transaction.Receivers
            where receiver.Teams.Contains(name)
            select $"receiver {receiver.Name} gets its alerts ('cluster alert rm {receiver.Name}')";
        return members.Concat(rules).Concat(links).Concat(sources).Concat(receivers);
    }

    private static Result<bool> Store(
        WorkingTransaction transaction,
        string action,
        TeamRecord team,
        ScopeUpdate rights,
        IEnumerable<string> quotas
    )
    {
        Result<AccessScope> scope = rights.ApplyTo(team.Scope);
        if (scope.Error is { } invalid)
        {
            return invalid;
        }

        TeamResources quota = team.Quota;
        foreach (string text in quotas)
        {
            Result<TeamResources> changed = quota.With(text);
            if (changed.Error is { } error)
            {
                return error;
            }

            quota = changed.Value;
        }

        transaction.Put(team with { Scope = scope.Value, Quota = quota });
        if (!transaction.IsEmpty)
        {
            string[] facts = [rights.Describe(), .. quotas.Select(static text => $"quota {text}")];
            string detail = string.Join(", ", facts.Where(static fact => fact.Length > 0));
            LoginSettingsCommands.Audit(transaction, action, $"team {team.Name}", detail);
        }

        return true;
    }
}
