using Cluster.Api.V1;
using Cluster.DockerApi.Swarm;
using Cluster.Model.Objects;
using NodeAvailability = Cluster.Model.States.NodeAvailability;
using NodeRole = Cluster.Model.States.NodeRole;

namespace Cluster.DockerApi.Nodes;

/// <summary>
/// Serves <c>/nodes</c>. A node's cluster name is reported as its host name, because clients identify nodes by that.
/// </summary>
internal sealed class NodeRoutes(NodeConnection node)
{
    public void AddTo(Router router)
    {
        router.Get("/nodes", ListAsync);
        router.Get("/nodes/{id}", InspectAsync);
        router.Post("/nodes/{id}/update", UpdateAsync);
        router.Delete("/nodes/{id}", RemoveAsync);
    }

    private async Task ListAsync(ApiCall call)
    {
        ListFilters filters = call.Filters("id", "label", "membership", "name", "node.label", "role");
        ClusterInfo cluster = await ReadClusterAsync(call);
        await call.ReplyAsync(new JsonArray(
            [.. (await node.ListNodesAsync(call.Ct)).Where(one => IsWanted(one.ToModel(), filters)).Select(one => Json(one, cluster))]));
    }

    private static bool IsWanted(NodeRecord node, ListFilters filters) =>
        filters.AllowsPrefix("id", node.Id.ToString())
        && filters.AllowsPrefix("name", node.Spec.Name)
        && filters.AllowsLabels("label", node.Description.EngineLabels)
        && filters.AllowsLabels("node.label", node.Spec.Labels)
        && filters.Allows("membership", membership => membership == "accepted")
        && filters.Allows("role", role => role.Equals(node.Spec.Role.ToString(), StringComparison.OrdinalIgnoreCase));

    private async Task<ClusterInfo> ReadClusterAsync(ApiCall call) =>
        (await node.Control.GetClusterAsync(new GetClusterRequest(), node.Soon(call.Ct))).Cluster;

    private static JsonNode Json(Node row, ClusterInfo cluster)
    {
        JsonObject json = NodeJson.Of(row.ToModel(), row);
        json["Description"]!["Hostname"] = row.Spec.Name;
        json["Description"]!["TLSInfo"] = ClusterJson.TrustOf(cluster, row);
        return json;
    }

    private async Task InspectAsync(ApiCall call) => await call.ReplyAsync(Json(await FindAsync(call), await ReadClusterAsync(call)));

    private async Task UpdateAsync(ApiCall call)
    {
        ulong version = call.ObjectVersion();
        JsonFields json = new(await call.BodyAsync());
        Model.Specs.NodeSpec spec = new()
        {
            Name = json.Text("Name"),
            Labels = json.Map("Labels"),
            Role = json.Text("Role") switch
            {
                "worker" => NodeRole.Worker,
                "manager" => NodeRole.Manager,
                _ => throw json.Wrong("Role", "worker or manager"),
            },
            Availability = Availabilities.Read(json) ?? throw json.Wrong(Availabilities.Field, Availabilities.Known),
        };
        json.RefuseRest();
        UpdateNodeRequest request = new() { NodeId = (await FindAsync(call)).Id, Version = version, Spec = spec.ToProto() };
        await node.ChangeAsync(id => node.Control.UpdateNodeAsync(new UpdateNodeRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        await call.DoneAsync();
    }

    private async Task RemoveAsync(ApiCall call)
    {
        RemoveNodeRequest request = new() { NodeId = (await FindAsync(call)).Id, Force = call.Flag("force") };
        await node.ChangeAsync(id => node.Control.RemoveNodeAsync(new RemoveNodeRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        await call.DoneAsync();
    }

    private async Task<Node> FindAsync(ApiCall call) =>
        (await node.Control.GetNodeAsync(new GetNodeRequest { Node = call["id"] }, node.Soon(call.Ct))).Node;
}

internal static class Availabilities
{
    public const string Field = "Availability", Known = "active, pause or drain";

    /// <summary>Returns null if the value is not given.</summary>
    public static NodeAvailability? Read(JsonFields json) => json.Text(Field) switch
    {
        "" => null,
        "active" => NodeAvailability.Active,
        "pause" => NodeAvailability.Pause,
        "drain" => NodeAvailability.Drain,
        _ => throw json.Wrong(Field, Known),
    };
}
