using Cluster.Api.V1;
using Cluster.DockerFormat.Csi;
using Cluster.Model.Objects;

namespace Cluster.DockerFormat;

/// <summary>A node as <c>inspect</c> shows it, in the shape of Docker's API.</summary>
public static class NodeJson
{
    public static JsonObject Of(NodeRecord node, Node proto)
    {
        JsonObject json = new()
        {
            ["ID"] = node.Id.ToString(),
            ["Version"] = new JsonObject { ["Index"] = node.Meta.Version },
            ["CreatedAt"] = JsonText.Of(node.Meta.CreatedAt),
            ["UpdatedAt"] = JsonText.Of(node.Meta.UpdatedAt),
            ["Spec"] = new JsonObject
            {
                ["Name"] = node.Spec.Name,
                ["Labels"] = JsonText.Of(node.Spec.Labels.Items),
                ["Role"] = node.Spec.Role.ToString().ToLowerInvariant(),
                ["Availability"] = node.Spec.Availability.ToString().ToLowerInvariant(),
            },
            ["Description"] = new JsonObject
            {
                ["Hostname"] = node.Description.Hostname,
                ["Platform"] = new JsonObject { ["Architecture"] = node.Description.Architecture, ["OS"] = node.Description.Os },
                ["Resources"] =
                    new JsonObject { ["NanoCPUs"] = node.Description.Resources.NanoCpus, ["MemoryBytes"] = node.Description.Resources.MemoryBytes },
                ["Engine"] = new JsonObject
                {
                    ["EngineVersion"] = node.Description.EngineVersion,
                    ["Labels"] = JsonText.Of(node.Description.EngineLabels.Items),
                    ["Plugins"] = Plugins(),
                },
                ["EncryptionKeys"] = JsonText.Of(node.Description.TunnelKeys.Select(key => key.ToString())),
            },
            ["Status"] = new JsonObject
            {
                ["State"] = node.Status.State.ToString().ToLowerInvariant(),
                ["Message"] = node.Status.Message,
                ["Addr"] = node.Status.Address,
                ["DataPathAddr"] = node.DataPathAddress.ToString(),
                ["Since"] = JsonText.Of(node.Status.Since),
                ["ClockSkew"] = GoDuration.Format(node.Status.ClockSkew),
            },
        };
        GenericResourceJson.AddTo((JsonObject)json["Description"]!["Resources"]!, [.. node.Description.Generic, .. node.Description.Devices]);
        if (!node.Description.Pressure.IsEmpty)
            json["Status"]!["Pressure"] = JsonText.Of(node.Description.Pressure.Select(static one => KeyValuePair.Create(one.Resource, one.Cause)));
        if (node.IsObstructed) json["Status"]!["Message"] = $"cannot start tasks: {node.Description.TaskObstacle}";
        if (!node.Description.MissingControllers.IsEmpty)
            json["Description"]!["MissingCgroupControllers"] = JsonText.Of(node.Description.MissingControllers);
        if (!node.Description.CsiDrivers.IsEmpty)
            json["Description"]!["CSIInfo"] = new JsonArray([.. node.Description.CsiDrivers.Select(CsiVolumeJson.Of)]);
        if (node.Manager is { } manager)
        {
            json["ManagerStatus"] = new JsonObject
            {
                ["Leader"] = proto.Leader,
                ["Reachability"] = !proto.Leader && (proto.Unreachable || node.Status.State == Model.States.NodeState.Down)
                    ? "unreachable" : "reachable",
                ["Addr"] = manager.Address,
                ["FeatureLevel"] = manager.FeatureLevel,
            };
        }

        return json;
    }

    /// <summary>Docker lists its built-in drivers as plugins.</summary>
    private static JsonArray Plugins()
    {
        return new JsonArray(
        [
            .. Model.Specs.LogDriver.Names.Select(static name => Plugin("Log", name)),
            .. ((string[])[NetworkJson.LocalDriver, "host", "null", NetworkJson.Driver]).Select(static name => Plugin("Network", name)),
            Plugin("Volume", Volumes.VolumeJson.Driver),
        ]);

        static JsonNode Plugin(string type, string name) => new JsonObject { ["Type"] = type, ["Name"] = name };
    }
}
