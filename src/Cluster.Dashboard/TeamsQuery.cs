using Cluster.Api.V1;
using Cluster.Model.Identities;

namespace Cluster.Dashboard;

/// <summary>The teams that the viewer sees and that have a quota, with its use.</summary>
internal static class TeamsQuery
{
    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, CancellationToken ct) =>
        new JsonArray([
            .. (await daemon.ListTeamsAsync(ct)).Where(static team => team.Use is not null).Select(Describe),
        ]);

    private static JsonObject Describe(ListedTeam listed)
    {
        TeamRecord team = listed.Team.ToModel();
        Model.Identities.TeamResources use = listed.Use.ToModel();
        JsonObject json = new() { ["id"] = team.Name, ["name"] = team.Name };
        foreach (QuotaKind kind in Enum.GetValues<QuotaKind>().Where(one => team.Quota[one] > 0))
        {
            double unit = kind == QuotaKind.Cpus ? CpuCount.NanosPerCpu : 1;
            json[Model.Identities.TeamResources.NameOf(kind)] = new JsonObject
            {
                ["used"] = use[kind] / unit,
                ["limit"] = team.Quota[kind] / unit,
            };
        }

        return json;
    }
}
