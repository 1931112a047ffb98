using Cluster.Control.Teams;
using Cluster.Model.Alerts;

namespace Cluster.Control.Alerts;

/// <summary>Decides which receivers the members of teams have, and may add.</summary>
public static class TeamReceivers
{
    public const int MaxOfTeam = 5;

    /// <param name="teams">Those of the caller. Null for a caller without a scope.</param>
    public static bool IsOf(ReceiverRecord receiver, ValueList<string>? teams) =>
        teams is not { } own || (!receiver.Teams.IsEmpty && receiver.Teams.All(own.Contains));

    /// <summary>Returns the teams of a new receiver: those of its author that have the stacks which it selects.</summary>
    internal static Result<ValueList<string>> OwnersOf(StoreView view, ReceiverSpec spec, ValueList<string> teams)
    {
        if (!TeamRights.AreStored(view) || teams.IsEmpty)
        {
            return FeatureLevels.TooLow("teams cannot add receivers");
        }

        if (spec.Type == ReceiverType.Heartbeat)
        {
            return new ClusterError(
                ErrorKind.PermissionDenied,
                "a heartbeat concerns the whole cluster: an administrator can add it"
            );
        }

        ValueList<string> owners =
        [
            .. teams.Where(name => spec.Stacks.IsEmpty || spec.Stacks.Any(TeamRights.ScopeOf(view, [name]).Covers)),
        ];
        bool IsFull(string team) =>
            view.Receivers.Count(one => one.Name != spec.Name && one.Teams.Contains(team)) >= MaxOfTeam;
        if (owners.FirstOrDefault(IsFull) is { } full)
        {
            return ClusterError.FailedPrecondition(
                $"team {full} already has the maximum of {MaxOfTeam} receivers: remove one first"
            );
        }

        return owners.IsEmpty
            ? new ClusterError(ErrorKind.PermissionDenied, "stack: the teams have none of these")
            : owners;
    }
}
