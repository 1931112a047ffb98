namespace Cluster.Compose.Yaml;

/// <summary>
/// Builds a YAML map. Its own entries take precedence over those of the merge key <c>&lt;&lt;</c>, and among several
/// merged maps the first wins.
/// </summary>
internal sealed class MapBuilder(Position position)
{
    public const string MergeKey = "<<";

    private readonly Dictionary<string, YamlEntry> _own = new(StringComparer.Ordinal);
    private readonly List<YamlEntry> _entries = [];
    private readonly List<YamlMap> _merged = [];

    public void Add(YamlEntry entry)
    {
        if (!_own.TryAdd(entry.Key, entry))
            throw new YamlFormatException(entry.Position, $"the key '{entry.Key}' is given twice, first in line {_own[entry.Key].Position.Line}");
        _entries.Add(entry);
    }

    public void Merge(Position key, YamlValue value)
    {
        if (value is YamlMap map) _merged.Add(map);
        else if (value is YamlList list && list.Items.All(item => item is YamlMap)) _merged.AddRange(list.Items.Cast<YamlMap>());
        else throw new YamlFormatException(key, $"{MergeKey} takes a map or a list of maps, such as *defaults");
    }

    public YamlMap Build(MergeWord merge)
    {
        foreach (YamlEntry entry in _merged.SelectMany(map => map.Entries))
            if (_own.TryAdd(entry.Key, entry)) _entries.Add(entry);
        return new YamlMap(position, _entries) { Merge = merge };
    }
}
