using System.Globalization;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Export;

/// <summary>Builds a map of a document. Absent strings and empty lists and maps are omitted.</summary>
internal sealed class MapWriter
{
    private readonly List<YamlEntry> _entries = [];

    public bool IsEmpty => _entries.Count == 0;

    public MapWriter Text(string key, string? text) => text is null ? this : Add(key, YamlText.Of(text));

    /// <summary>Adds an unquoted value, such as a number or a boolean.</summary>
    public MapWriter Plain(string key, string? text) => text is null ? this : Add(key, new YamlText(default, text, isQuoted: false));

    public MapWriter Flag(string key, bool isSet) => isSet ? Plain(key, "true") : this;

    public MapWriter Number(string key, long number, long absent = 0) =>
        number == absent ? this : Plain(key, number.ToString(CultureInfo.InvariantCulture));

    public MapWriter Span(string key, TimeSpan? span) => span is { } given ? Plain(key, GoDuration.Format(given)) : this;

    public MapWriter Texts(string key, IEnumerable<string> texts) => List(key, texts.Select(static text => YamlText.Of(text)));

    public MapWriter Pairs(string key, IEnumerable<KeyValuePair<string, string>> pairs)
    {
        MapWriter map = new();
        foreach ((string name, string value) in pairs) map.Text(name, value);
        return Map(key, map);
    }

    public MapWriter Maps(string key, IEnumerable<MapWriter> maps) => List(key, maps.Select(static map => map.Build()));

    public MapWriter Map(string key, MapWriter map) => map.IsEmpty ? this : Add(key, map.Build());

    /// <summary>Adds the map even if it is empty.</summary>
    public MapWriter Declare(string key, MapWriter map) => Add(key, map.Build());

    public YamlMap Build() => new(default, _entries);

    private MapWriter List(string key, IEnumerable<YamlValue> items)
    {
        YamlValue[] all = [.. items];
        return all.Length == 0 ? this : Add(key, new YamlList(default, all));
    }

    private MapWriter Add(string key, YamlValue value)
    {
        _entries.Add(new YamlEntry(key, default, value));
        return this;
    }
}
