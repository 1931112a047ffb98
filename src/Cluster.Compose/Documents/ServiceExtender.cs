using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Resolves <c>extends</c>: a service's own settings are merged over those of another service, in this or another file.
/// </summary>
/// <param name="documents">Reads the other file.</param>
/// <param name="overlay">Merges the two services.</param>
/// <param name="fieldOf">Wraps a document for reading.</param>
/// <param name="depth">The nesting depth of this document.</param>
internal sealed class ServiceExtender(DocumentLoader documents, DocumentMerger overlay, Func<YamlValue, Field> fieldOf, int depth)
{
    private const string ExtendsKey = "extends";
    private const int LongestChain = 32;

    private readonly Dictionary<string, YamlValue> _done = new(StringComparer.Ordinal);
    private readonly HashSet<string> _active = new(StringComparer.Ordinal);

    public YamlMap Extend(YamlMap root)
    {
        if (root[DocumentLoader.ServicesKey] is not { Value: YamlMap services } entry) return root;
        if (!services.Entries.Any(service => service.Value is YamlMap map && map[ExtendsKey] is not null)) return root;
        Dictionary<string, Field> fields = fieldOf(root).Map()[DocumentLoader.ServicesKey].Named()
            .ToDictionary(service => service.Name, service => service.Value, StringComparer.Ordinal);
        List<YamlEntry> extended = [.. services.Entries.Select(service => service with { Value = Extended(services, fields, service, length: 0) })];
        return root.With(entry with { Value = new YamlMap(services.Position, extended) });
    }

    private YamlValue Extended(YamlMap services, Dictionary<string, Field> fields, YamlEntry service, int length)
    {
        if (service.Value is not YamlMap own || own[ExtendsKey] is null) return service.Value;
        if (_done.TryGetValue(service.Key, out YamlValue? done)) return done;
        Field extends = fields[service.Key].Map()[ExtendsKey];
        YamlValue result = own.Without(ExtendsKey);
        if (!_active.Add(service.Key)) extends.Error("it extends itself, through other services");
        else if (length > LongestChain) extends.Error($"services extend each other more than {LongestChain} deep");
        else if (BaseOf(services, fields, extends, length) is { } lower) result = overlay.PutService(lower, result);
        _active.Remove(service.Key);
        return _done[service.Key] = result;
    }

    private YamlValue? BaseOf(YamlMap services, Dictionary<string, Field> fields, Field extends, int length)
    {
        Field name = extends, file = extends;
        if (extends.IsMap)
        {
            FieldMap map = extends.Map();
            (name, file) = (map["service"], map["file"]);
            map.Done();
            if (!name.IsPresent) extends.Error("service is required: the service to extend");
        }

        if (name.Text() is not { } wanted) return null;
        string? path = extends.IsMap ? file.Text() : null;
        if (path is null && extends.IsMap && file.IsPresent) return null;
        bool isHere = path is null || documents.IsItself(file, path);
        if (!isHere)
        {
            if (documents.Read(file, path!, depth + 1) is not { } other) return null;
            services = other[DocumentLoader.ServicesKey]?.Value as YamlMap ?? new YamlMap(other.Position, []);
        }

        if (services[wanted] is { } found) return isHere ? Extended(services, fields, found, length + 1) : found.Value;
        string? nearest = NearestName.Of(wanted, services.Entries.Select(entry => entry.Key));
        name.Error($"there is no service '{wanted}' {(isHere ? "here" : "there")}{(nearest is null ? "" : $": did you mean {nearest}?")}");
        return null;
    }
}
