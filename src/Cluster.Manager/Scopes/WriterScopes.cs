using Cluster.Model.Certificates;
using Cluster.Model.Identities;
using Cluster.Model.Login;
using Cluster.Store;

namespace Cluster.Manager.Scopes;

/// <summary>Lists the scopes of the teams, identities and login rules that can change stacks.</summary>
internal static class WriterScopes
{
    /// <summary>Includes revoked identities, because what they wrote is still there.</summary>
    public static IEnumerable<AccessScope> All(StoreView view) => Of(view, view.Identities);

    public static IEnumerable<AccessScope> InUse(StoreView view) =>
        Of(view, view.Identities.Where(static identity => identity.Revocation is null));

    private static IEnumerable<AccessScope> Of(StoreView view, IEnumerable<IdentityRecord> identities)
    {
        IEnumerable<AccessScope?> ofRules = view
            .LoginSettings.Rules.Where(static rule => rule.Rights.Role != UserRole.Reader)
            .Select(static rule => LoginValidator.ScopeOf(rule.Rights).Value);
        return identities
            .Where(static identity => identity.Role != UserRole.Reader)
            .Select(identity => Control.Teams.TeamRights.ScopeOf(view, identity))
            .Concat(view.SharedTeams.Select(static team => team.Scope))
            .Concat(
                view.Stacks.Select(stack =>
                    stack.Git is { Teams.IsEmpty: false } git ? Control.Teams.TeamRights.ScopeOf(view, git.Teams) : null
                )
            )
            .Concat(ofRules)
            .OfType<AccessScope>();
    }
}
