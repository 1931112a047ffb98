using Cluster.Model.Csi;
using Cluster.Model.Identities;

namespace Cluster.Control.Teams;

/// <summary>
/// Refuses a command that takes a team further above its quota, whoever sends it. What is above a quota already can
/// still be updated and shrunk.
/// </summary>
public static class TeamQuotas
{
    public static ClusterError? Check(WorkingTransaction transaction)
    {
        TeamRecord[] limited = [.. transaction.Teams.Where(static team => team.Quota != default)];

        // A rollback with data was checked when it began. Refusing its last step would leave the stack stopped.
        if (
            limited.Length == 0
            || transaction.Changes.Any(static one => one.Before is StackRecord { DataRollback: not null })
        )
        {
            return null;
        }

        string[] stacks = [.. transaction.Changes.Select(one => StackOf(transaction, one)).OfType<string>().Distinct()];
        foreach (TeamRecord team in limited.Where(team => stacks.Any(team.Scope.Covers)))
        {
            TeamUse before = TeamUse.Of(
                transaction,
                team,
                Before(transaction.Services, transaction.Changes, static service => service.Id),
                Before(transaction.CsiVolumes, transaction.Changes, static disk => disk.Id)
            );
            if (Excesses(team, before, TeamUse.Of(transaction, team)).FirstOrDefault() is { } excess)
            {
                return new ClusterError(ErrorKind.FailedPrecondition, $"{excess}. Nothing was changed");
            }
        }

        return null;
    }

    /// <summary>Describes what a team has beyond its quota.</summary>
    public static IEnumerable<string> WarningsOf(StoreView view, TeamRecord team)
    {
        TeamUse use = TeamUse.Of(view, team);
        foreach (QuotaKind kind in KindsOf(team))
        {
            if (use.Total[kind] > team.Quota[kind])
            {
                yield return $"{Limit(team, kind)}, and uses {TeamResources.Format(kind, use.Total[kind])}: "
                    + "that keeps running, and cannot grow";
            }

            if (use.Unlimited(kind) is { Count: > 0 } unlimited)
            {
                yield return $"{Limit(team, kind)}, which does not limit these services until they have "
                    + $"{LimitOf(kind)}: {string.Join(", ", unlimited.Keys.Order(StringComparer.Ordinal))}";
            }
        }
    }

    private static IEnumerable<string> Excesses(TeamRecord team, TeamUse before, TeamUse after)
    {
        foreach (QuotaKind kind in KindsOf(team))
        {
            (long used, long wanted) = (before.Total[kind], after.Total[kind]);
            string state = $"{Limit(team, kind)}, and uses {TeamResources.Format(kind, used)}";
            if (wanted > team.Quota[kind] && wanted > used)
            {
                string need = TeamResources.Format(kind, wanted);
                string rounding = need == TeamResources.Format(kind, team.Quota[kind]) ? "a little more than " : "";
                yield return $"{state}: this change needs {rounding}{need} in all; "
                    + $"an administrator can raise it with 'cluster auth team update {team.Name} --quota'";
            }

            Dictionary<string, long> earlier = before.Unlimited(kind);
            foreach (
                (string service, long count) in after
                    .Unlimited(kind)
                    .OrderBy(static one => one.Key, StringComparer.Ordinal)
            )
            {
                if (count > earlier.GetValueOrDefault(service))
                {
                    yield return $"{state}, so service {service} needs {LimitOf(kind)}";
                }
            }
        }
    }

    private static IEnumerable<QuotaKind> KindsOf(TeamRecord team) =>
        Enum.GetValues<QuotaKind>().Where(kind => team.Quota[kind] > 0);

    private static string Limit(TeamRecord team, QuotaKind kind) =>
        $"team {team.Name} has the quota {TeamResources.NameOf(kind)}={TeamResources.Format(kind, team.Quota[kind])}";

    private static string LimitOf(QuotaKind kind) =>
        kind switch
        {
            QuotaKind.Cpus => "a CPU limit (--limit-cpu, or deploy.resources.limits.cpus)",
            QuotaKind.Memory => "a memory limit (--limit-memory, or deploy.resources.limits.memory)",
            _ => "a size for each writable volume (volume-opt=size=SIZE, or driver_opts.size)",
        };

    /// <summary>Returns the stack whose use the change may raise.</summary>
    private static string? StackOf(StoreView view, Change change) =>
        change.After switch
        {
            ServiceRecord service => TeamRights.StackOf(view, service.Spec),
            CsiVolume disk => disk.Spec.Labels.Get(StackRecord.Label),
            _ => null,
        };

    /// <summary>Returns the rows of a table as they were before the changes.</summary>
    private static IEnumerable<TRow> Before<TRow, TId>(
        IEnumerable<TRow> rows,
        IReadOnlyList<Change> changes,
        Func<TRow, TId> idOf
    )
    {
        HashSet<TId> changed = [.. changes.Select(static change => change.Row).OfType<TRow>().Select(idOf)];
        return rows.Where(row => !changed.Contains(idOf(row)))
            .Concat(changes.Select(static change => change.Before).OfType<TRow>());
    }
}
