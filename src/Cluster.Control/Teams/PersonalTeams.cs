using Cluster.Model.Identities;

namespace Cluster.Control.Teams;

/// <summary>
/// The stacks and grants that are given to one user make a team with that user as its only member. The user's
/// identities with the same rights share it.
/// </summary>
internal static class PersonalTeams
{
    private const int MaxStem = 48;

    public static bool IsNeededBy(IdentityRecord record) => record.Scope is { } own && own != AccessScope.Nothing;

    /// <summary>Returns the user's team with the identity's own scope. It may have yet to be stored.</summary>
    public static TeamRecord For(StoreView view, IdentityRecord record) =>
        view.Teams.FirstOrDefault(team => team.PersonalTo == record.Name && team.Scope == record.Scope)
        ?? new TeamRecord
        {
            Name = FreeName(view, record.Name),
            Scope = record.Scope!,
            PersonalTo = record.Name,
        };

    /// <summary>Returns the identity with the team in place of its own scope.</summary>
    public static IdentityRecord Join(IdentityRecord record, TeamRecord team) =>
        record with
        {
            Scope = AccessScope.Nothing,
            Teams = [.. record.Teams, team.Name],
        };

    /// <summary>Stores the team that the identity needs, if any, and returns the identity as its member.</summary>
    public static IdentityRecord Enroll(WorkingTransaction transaction, IdentityRecord record)
    {
        if (!TeamRights.AreStored(transaction) || !IsNeededBy(record))
        {
            return record;
        }

        TeamRecord team = For(transaction, record);
        transaction.Put(team);
        return Join(record, team);
    }

    public static TeamRecord? Of(StoreView view, IdentityRecord record) =>
        record.Teams.Select(view.GetTeam).FirstOrDefault(static team => team is { IsPersonal: true });

    /// <summary>Removes the team that an identity has left, unless it has a member, a Git source, a receiver or a quota.</summary>
    public static void RemoveIfUnused(WorkingTransaction transaction, IdentityRecord left)
    {
        if (
            Of(transaction, left) is { } team
            && team.Quota == default
            && !transaction.IdentitiesOf(left.Name).Any(other => other.Teams.Contains(team.Name))
            && !transaction.Receivers.Any(receiver => receiver.Teams.Contains(team.Name))
            && !transaction.Stacks.Any(stack => stack.Git?.Teams.Contains(team.Name) == true)
        )
        {
            transaction.Delete(team);
        }
    }

    /// <summary>The prefix keeps the names that administrators choose free.</summary>
    private static string FreeName(StoreView view, string user)
    {
        IEnumerable<char> letters = user.Take(MaxStem)
            .Select(static letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-');
        string stem = $"user.{string.Concat(letters)}";
        return Enumerable
            .Range(1, int.MaxValue)
            .Select(number => number == 1 ? stem : $"{stem}.{number}")
            .First(name => view.GetTeam(name) is null);
    }
}
