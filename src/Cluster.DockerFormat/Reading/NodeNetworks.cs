using Cluster.Model.Addresses;
using Cluster.Model.Specs;

namespace Cluster.DockerFormat.Reading;

/// <summary>
/// The built-in networks of every node. Docker clients look them up before creating a service with <c>--network
/// host</c>. They have no records, and their names are their ids.
/// </summary>
public static class NodeNetworks
{
    public static IEnumerable<string> Names => Enum.GetValues<NetworkMode>().Select(NameOf);

    /// <summary>Returns null if the name is not a built-in network.</summary>
    public static NetworkMode? ModeOf(string name)
    {
        foreach (NetworkMode mode in Enum.GetValues<NetworkMode>())
            if (NameOf(mode) == name) return mode;
        return null;
    }

    public static JsonObject Json(string name, Subnet bridge) => new()
    {
        ["Name"] = name,
        ["Id"] = name,
        ["Scope"] = "local",
        ["Driver"] = name == NameOf(NetworkMode.None) ? "null" : name,
        ["EnableIPv4"] = true,
        ["EnableIPv6"] = false,
        ["IPAM"] = new JsonObject
        {
            ["Driver"] = "default",
            ["Config"] = name == NameOf(NetworkMode.Bridge) && !bridge.IsNone
                ? new JsonArray(
                    new JsonObject { ["Subnet"] = bridge.ToString(), ["Gateway"] = bridge.At(1).ToString() })
                : new JsonArray(),
        },
        ["Internal"] = false,
        ["Attachable"] = false,
        ["Ingress"] = false,
        ["Options"] = new JsonObject(),
        ["Labels"] = new JsonObject(),
    };

    private static string NameOf(NetworkMode mode) => mode.ToString().ToLowerInvariant();
}
