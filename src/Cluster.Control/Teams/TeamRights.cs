using Cluster.Model.Backups;
using Cluster.Model.Identities;

namespace Cluster.Control.Teams;

/// <summary>Decides which rights follow from being in teams, and which teams can be given to somebody.</summary>
public static class TeamRights
{
    private const int MaxTeamsOfIdentity = 32;

    public static bool AreStored(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };

    /// <summary>Returns null for the whole cluster.</summary>
    public static AccessScope? ScopeOf(StoreView view, IdentityRecord record)
    {
        if (record.Scope is not { } own || record.Teams.IsEmpty)
        {
            return record.Scope;
        }

        AccessScope shared = ScopeOf(view, record.Teams);
        return own == AccessScope.Nothing ? shared : AccessScope.Union([own, shared]);
    }

    public static AccessScope ScopeOf(StoreView view, ValueList<string> teams) =>
        AccessScope.Union([.. teams.Select(name => view.GetTeam(name)?.Scope ?? AccessScope.Nothing)]);

    /// <summary>A one-off task has no labels, and belongs to the stack of its service.</summary>
    public static string? StackOf(StoreView view, ServiceSpec spec)
    {
        Labels? labels = spec.Container.OneOff is { } origin
            ? view.GetService(origin.ServiceId)?.Spec.Labels
            : spec.Labels;
        return labels is null ? null : BackupLabels.OwnerOf(labels);
    }

    /// <summary>
    /// Members can run commands in all containers of their stacks, so it does not matter who has deployed one. The exception
    /// is a job for the cluster's repository, which may be on a node.
    /// </summary>
    public static bool IsFirewalled(StoreView view, ServiceSpec spec) =>
        view.CountOf(Table.Teams) > 0
        && spec.Labels.Get(BackupLabels.SharedFor) is null
        && StackOf(view, spec) is { } stack
        && view.SharedTeams.Any(team => team.IsFirewalled && team.Scope.Covers(stack));

    public static bool HasFirewalls(StoreView view) => view.SharedTeams.Any(static team => team.IsFirewalled);

    /// <summary>Whether the builds of somebody who is in these teams are firewalled.</summary>
    public static bool AreFirewalled(StoreView view, ValueList<string> teams) =>
        teams.Any(name => view.GetTeam(name) is { IsFirewalled: true });

    /// <summary>Whether the change may put tasks behind a firewall, or release them.</summary>
    public static bool MovesFirewall(Change change) => change.Row is TeamRecord { IsPersonal: false };

    /// <summary>Checks the rights that an identity, a login rule or a link is to get.</summary>
    public static ClusterError? CheckAssignment(StoreView view, AccessScope? own, ValueList<string> teams)
    {
        if (!AreStored(view) && (!teams.IsEmpty || own?.NeedsFourthLevel() == true))
        {
            return FeatureLevels.TooLow(
                teams.IsEmpty ? "priority and node-access cannot be granted" : "there are no teams"
            );
        }

        if (teams.Count > MaxTeamsOfIdentity)
        {
            return ClusterError.Invalid($"team: an identity can be in at most {MaxTeamsOfIdentity} teams");
        }

        foreach (string name in teams)
        {
            if (view.GetTeam(name) is not { } team)
            {
                return NotFound(name);
            }

            if (team.IsPersonal)
            {
                return ClusterError.FailedPrecondition(
                    $"team {name} is the personal team of user {team.PersonalTo}, and takes no members: "
                        + "create one with 'cluster auth team create'"
                );
            }
        }

        return null;
    }

    public static ClusterError NotFound(string name) =>
        ClusterError.NotFound($"no such team: {name}; 'cluster auth team ls' lists them");
}
