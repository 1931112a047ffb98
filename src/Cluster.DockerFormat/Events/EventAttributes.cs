using Google.Protobuf.Collections;

namespace Cluster.DockerFormat.Events;

/// <summary>
/// Builds an event's attributes. As in Docker, a changed value appears as <c>KEY.old</c> and <c>KEY.new</c>.
/// </summary>
public sealed class EventAttributes
{
    private readonly List<KeyValuePair<string, string>> _items = [];

    public IReadOnlyList<KeyValuePair<string, string>> Items => _items;

    public void Add(string key, string value) => _items.Add(new(key, value));

    /// <summary>Adds nothing for an unchanged value, and no old value for a new one.</summary>
    public void Changed(string key, string? before, string? after)
    {
        if (before == after) return;
        if (!string.IsNullOrEmpty(before)) Add($"{key}.old", before.ToLowerInvariant());
        if (!string.IsNullOrEmpty(after)) Add($"{key}.new", after.ToLowerInvariant());
    }

    public void ChangedMap(string key, MapField<string, string>? before, MapField<string, string> after)
    {
        if (before is null) return;
        foreach (string name in before.Keys.Union(after.Keys).Order(StringComparer.Ordinal))
        {
            if (!after.TryGetValue(name, out string? value)) Add($"{key}.removed", name);
            else if (!before.TryGetValue(name, out string? old) || old != value) Add($"{key}.{name}", value);
        }
    }
}
