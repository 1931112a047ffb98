using Cluster.Compose.Sections;
using Cluster.Model.Objects;

namespace Cluster.Compose.Export;

/// <summary>
/// Names a stack's members in its exported file. The stack prefix is removed if a name has it and the result is
/// unambiguous.
/// </summary>
internal sealed class ExportedNames(StackSpec stack)
{
    private readonly string _prefix = new StackNames(stack.Name).Scoped("");

    /// <summary>The objects that services use, which may belong to another stack.</summary>
    private readonly HashSet<string> _used = stack.Services.SelectMany(static service =>
        service.Networks.Select(static network => network.Name)
            .Concat(service.Container.Mounts.Select(static mount => mount.Source))
            .Concat(service.Container.Secrets.Select(static file => file.Name))).ToHashSet(StringComparer.Ordinal);

    public string KeyOf(string name) => ServiceKeyOf(name) is var key && (key == name || !_used.Contains(key)) ? key : name;

    /// <summary>Returns a service's key. A service's name is always the stack prefix plus its key.</summary>
    public string ServiceKeyOf(string name) =>
        name.StartsWith(_prefix, StringComparison.Ordinal) && name.Length > _prefix.Length ? name[_prefix.Length..] : name;

    /// <summary>Adds the full name if the key alone would resolve to a different one.</summary>
    public MapWriter Declare(string name, MapWriter map) => KeyOf(name) == name ? map.Text("name", name) : map;

    /// <summary>Returns the labels without those that reading the file adds.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Own(Labels labels) =>
        labels.Items.Where(static label => label.Key is not (StackRecord.Label or StackNames.ImageLabel));

    /// <summary>
    /// Keeps the image label if the image was pinned to a digest, because reading the file could not recover the
    /// original name.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, string>> Own(ServiceSpec service) =>
        service.Labels.Get(StackNames.ImageLabel) is { } image && image != service.Container.Image
            ? Own(service.Labels).Append(KeyValuePair.Create(StackNames.ImageLabel, image))
            : Own(service.Labels);
}
