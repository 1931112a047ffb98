using Cluster.Model.Specs;

namespace Cluster.DockerFormat;

/// <summary>Generic resources in the shape of Docker's API: an amount, or an entry for each name.</summary>
public static class GenericResourceJson
{
    private const string Named = "NamedResourceSpec", Discrete = "DiscreteResourceSpec";

    /// <summary>Adds the key if there are any resources.</summary>
    public static void AddTo(JsonObject json, ValueList<GenericResource> resources)
    {
        if (!resources.IsEmpty) json["GenericResources"] = new JsonArray([.. resources.SelectMany(Entries)]);
    }

    private static IEnumerable<JsonNode> Entries(GenericResource resource) => resource.Names.IsEmpty
        ? [new JsonObject { [Discrete] = new JsonObject { ["Kind"] = resource.Kind, ["Value"] = resource.Amount } }]
        : resource.Names.Select(name => new JsonObject { [Named] = new JsonObject { ["Kind"] = resource.Kind, ["Value"] = name } });
}
