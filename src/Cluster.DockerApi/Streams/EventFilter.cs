using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Labels = Cluster.Model.Specs.Labels;

namespace Cluster.DockerApi.Streams;

/// <summary>Selects the events that a client subscribed to.</summary>
internal sealed class EventFilter(ApiCall call)
{
    private const string Image = "image";

    /// <summary>An object is matched by the filter named after its kind.</summary>
    private static readonly string[] Kinds = ["config", "container", "daemon", "network", "node", "plugin", "secret", "service", "volume"];

    private readonly ListFilters _filters = call.Filters([.. Kinds, "event", Image, "label", "scope", "type"]);

    public bool Allows(ClusterEvent one) =>
        Allows(one.Type, NetworkJson.Scope, one.Id, one.Attribute("name"), image: "", Labels.From(one.Attributes))
        && _filters.Allows("event", action => action == one.Action);

    public bool Allows(ContainerEvent one)
    {
        if (one.Other is { } other)
        {
            string name = other.Attributes.GetValueOrDefault("name", other.Id);
            string image = other.Type == Image ? name
                : other.Type == ContainerEventJson.Type ? other.Attributes.GetValueOrDefault(Image, "") : "";
            return Allows(other.Type, ContainerEventJson.Scope, other.Id, name, image, Labels.From(other.Attributes))
                && _filters.Allows("event", action => ContainerEventJson.Is(one, action));
        }

        LocalContainerSpec spec = one.Container.Spec;
        Labels labels = Labels.From(spec.Container.Labels);
        return Allows(ContainerEventJson.Type, ContainerEventJson.Scope, one.Container.Id, spec.Name, spec.Container.Image, labels)
            && _filters.Allows("event", action => ContainerEventJson.Is(one, action));
    }

    private bool Allows(string type, string scope, string id, string name, string image, Labels labels) =>
        _filters.Allows("type", wanted => wanted == type)
        && _filters.Allows("scope", wanted => wanted == scope)
        && Array.TrueForAll(Kinds, kind => _filters.Allows(
            kind, wanted => kind == type && (wanted == name || id.StartsWith(wanted, StringComparison.Ordinal))))
        && _filters.Allows(Image, wanted => image.Length > 0 && (Means(wanted, image)
            || (type == Image && id.StartsWith(wanted, StringComparison.Ordinal))))
        && _filters.AllowsLabels("label", labels);

    /// <summary>A name without a tag matches any tag.</summary>
    private static bool Means(string wanted, string image) => ImageReference.KeyOf(wanted) == ImageReference.KeyOf(image)
        || (ImageReference.Parse(image) is { IsOk: true, Value: var named } && named.FamiliarName == wanted);
}
