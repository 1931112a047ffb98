using Cluster.Control.Identities;
using Cluster.Control.Teams;
using Cluster.Model.Git;
using Cluster.Model.Identities;

namespace Cluster.Control.Git;

/// <summary>
/// Decides whose rights a Git source has. Those are the rights of its author's teams. They outlast the author's session,
/// and end if an administrator revokes the author, who may have chosen the repository.
/// </summary>
public static class GitAuthors
{
    /// <summary>Returns the record of the scoped identity that has set the source. It is kept as long as the source.</summary>
    public static IdentityRecord? Of(StoreView view, GitSync git) =>
        IdentityId.TryParse(git.Follower, out IdentityId id) ? view.GetIdentity(id) : null;

    /// <summary>Returns the scope of a scoped source, or why its rights have ended.</summary>
    public static Result<AccessScope> ScopeOf(StoreView view, GitSync git, ClusterTime now)
    {
        IdentityRecord? author = Of(view, git);
        if (git.Teams.IsEmpty)
        {
            return ScopeOfSession(view, author, now);
        }

        IdentityRecord? judged = author is { IsLoggedOut: true } ? author with { Revocation = null } : author;
        return judged is not null && IdentityRules.RevocationOf(view, judged.Name, judged) is not null
            ? Ended(judged, "was revoked")
            : TeamRights.ScopeOf(view, git.Teams);
    }

    internal static StackRecord[] StacksOf(StoreView view, IdentityRecord author)
    {
        string id = author.Id.ToString();
        return [.. view.Stacks.Where(stack => stack.Git?.Follower == id)];
    }

    /// <summary>Returns the source with the rights that it has once somebody has set it again.</summary>
    /// <param name="follower">The id of that scoped identity. Empty for all others, who leave the rights as they are.</param>
    internal static GitSync SetBy(StoreView view, GitSync git, string follower)
    {
        if (follower.Length > 0)
        {
            GitSync authored = git with { Follower = follower };
            return authored with { Teams = Of(view, authored)?.Teams ?? [] };
        }

        ValueList<string> teams = git.Teams.IsEmpty ? Of(view, git)?.Teams ?? [] : git.Teams;
        bool exist = !teams.IsEmpty && teams.All(name => view.GetTeam(name) is not null);
        return exist ? git with { Follower = "", Teams = teams } : git;
    }

    /// <summary>A source that was set without a team ends with its author's certificate.</summary>
    private static Result<AccessScope> ScopeOfSession(StoreView view, IdentityRecord? author, ClusterTime now)
    {
        if (author is null || TeamRights.ScopeOf(view, author) is not { } scope)
        {
            return Denied("the identity that made the stack follow Git no longer exists");
        }

        return IdentityRules.StatusOf(view, author, now, IdentityRules.TrustedRootDigests(view)) switch
        {
            IdentityStatus.Valid => scope,
            IdentityStatus.Expired => Ended(author, "has expired"),
            IdentityStatus.Revoked => Ended(author, "was revoked"),
            _ => Ended(author, "was issued by a former root"),
        };
    }

    private static ClusterError Ended(IdentityRecord author, string ending) =>
        Denied($"the identity of user {author.Name}, who made the stack follow Git, {ending}");

    private static ClusterError Denied(string reason) =>
        new(
            ErrorKind.PermissionDenied,
            $"{reason}: run 'cluster stack deploy --git' again, with a valid identity of the team"
        );
}
