using Cluster.Api.V1;

namespace Cluster.Dashboard.Nodes;

/// <summary>The query for the paths between nodes: an object by sender and receiver.</summary>
internal static class PathMatrixQuery
{
    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, string nodeId, CancellationToken ct)
    {
        GetPathMatrixResponse matrix = await PageQueries.UnlessOlderAsync(() =>
            daemon.CallAsync(() => daemon.DataPaths.GetPathMatrixAsync(new() { NodeId = nodeId }, daemon.Soon(ct)))
        );
        JsonObject rows = [];
        foreach ((string node, NodePathReport report) in matrix.Nodes)
        {
            JsonObject row = [];
            foreach (ReportedPath path in report.Paths)
            {
                row[path.PeerId] = new JsonObject { ["state"] = path.State.ToString(), ["loss"] = path.LossPercent };
            }

            rows[node] = row;
        }

        return rows;
    }
}
