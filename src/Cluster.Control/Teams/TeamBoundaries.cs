using Cluster.Model.Identities;

namespace Cluster.Control.Teams;

/// <summary>What must hold between teams after each command of a user, whoever that is and whichever client they use.</summary>
public static class TeamBoundaries
{
    private const int MaxNamedStacks = 10;

    /// <summary>Returns the command, followed in its transaction by the check of quotas and the records of names.</summary>
    public static Func<WorkingTransaction, Result<T>> Around<T>(Func<WorkingTransaction, Result<T>> command) =>
        transaction =>
        {
            Result<T> result = command(transaction);
            if (!result.IsOk || !TeamRights.AreStored(transaction))
            {
                return result;
            }

            if (TeamQuotas.Check(transaction) is { } excess)
            {
                return excess;
            }

            NameOwners.Record(transaction);
            ShortNames.Settle(transaction);
            return result;
        };

    /// <summary>Says what a team that was created or changed means for the stacks that exist.</summary>
    public static IEnumerable<string> WarningsOf(StoreView view, TeamRecord team, bool hasNewStacks)
    {
        string[] stacks =
        [
            .. view.Stacks.Select(static stack => stack.Name).Where(team.Scope.Covers).Order(StringComparer.Ordinal),
        ];
        if (hasNewStacks && team.IsFirewalled && stacks.Length > 0)
        {
            string more = stacks.Length > MaxNamedStacks ? $" and {stacks.Length - MaxNamedStacks} more" : "";
            yield return "the containers of these stacks cannot reach the nodes' own ports or link-local addresses, unless you "
                + $"grant node-access: {string.Join(", ", stacks.Take(MaxNamedStacks))}{more}";
        }

        foreach (string warning in TeamQuotas.WarningsOf(view, team))
        {
            yield return warning;
        }
    }
}
