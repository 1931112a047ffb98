using Cluster.Compose.Variables;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Puts one document over another by the rules of the Compose specification: maps are joined, lists go on, single values are replaced. What is a map
/// or a list of the same things is taken for a map. <c>!reset</c> takes a key away, <c>!override</c> replaces all that was there.
/// </summary>
internal sealed class Overlay(Interpolation variables)
{
    private const string Service = "services.*";

    private const int MaxMade = 2_000_000;

    /// <summary>Lists that are one thing.</summary>
    private static readonly HashSet<string> Whole = Paths("command", "entrypoint", "healthcheck.test");

    /// <summary>Lists with one item for each place in the container.</summary>
    private static readonly HashSet<string> Targets = Paths("volumes", "secrets", "configs");

    private int _made;

    public YamlValue Put(YamlValue lower, YamlValue upper) => Put(lower, upper, "");

    public YamlValue PutService(YamlValue lower, YamlValue upper) => Put(lower, upper, Service);

    private static HashSet<string> Paths(params string[] keys) => keys.Select(key => $"{Service}.{key}").ToHashSet(StringComparer.Ordinal);

    private YamlValue Put(YamlValue lower, YamlValue upper, string path)
    {
        if (upper.Merge == MergeWord.Override || Whole.Contains(path)) return upper;
        if (upper is YamlText { IsNull: true }) return lower;
        (lower, upper) = (ValueForms.Unify(lower, path), ValueForms.Unify(upper, path));
        return (lower, upper) switch
        {
            (YamlMap below, YamlMap above) => Put(below, above, path),
            (YamlList below, YamlList above) => new YamlList(above.Position, Join(below, above, path)),
            (YamlMap or YamlList, YamlMap or YamlList) when ValueForms.IsMap(path) => throw new YamlFormatException(
                upper.Position, "this cannot be put over what is there: write both as maps, or leave variables out of their names"),
            _ => upper,
        };
    }

    private YamlMap Put(YamlMap lower, YamlMap upper, string path)
    {
        OrderedDictionary<string, YamlEntry> entries = new(StringComparer.Ordinal);
        foreach (YamlEntry entry in lower.Entries) entries[entry.Key] = entry;
        foreach (YamlEntry entry in upper.Entries)
        {
            string place = ValueForms.Below(path, entry.Key);

            // What is taken away stays as that, for what this is put over later: the Finisher drops it. A variable without a value is the caller's.
            bool isJoined = entry.Value.Merge == MergeWord.None && !ValueForms.IsPairs(path)
                && entries.TryGetValue(entry.Key, out YamlEntry? below) && below.Value.Merge != MergeWord.Reset;
            entries[entry.Key] = isJoined ? entry with { Value = Put(entries[entry.Key].Value, entry.Value, place) } : entry;
        }

        Count(upper, entries.Count);
        return new YamlMap(upper.Position, [.. entries.Values]);
    }

    /// <summary>Each time that something is put over a large map makes another one.</summary>
    private void Count(YamlValue at, int values)
    {
        _made += values;
        if (_made > MaxMade) throw new YamlFormatException(at.Position, "services and files repeat too much of each other");
    }

    private List<YamlValue> Join(YamlList lower, YamlList upper, string path)
    {
        OrderedDictionary<object, YamlValue> items = [];
        foreach (YamlValue item in lower.Items.Concat(upper.Items)) items[KeyOf(item, path)] = item;
        Count(upper, items.Count);
        return [.. items.Values];
    }

    /// <summary>What is said again with the same key takes its place.</summary>
    private object KeyOf(YamlValue item, string path)
    {
        if (item is YamlMap map && Targets.Contains(path))
            return ((map["target"] ?? map["source"])?.Value as YamlText)?.Text ?? (object)item;
        if (item is not YamlText text) return item;
        string plain = variables.Apply(text.Text, []) is { IsOk: true, Value: var value } ? value : text.Text;
        string[] parts = Targets.Contains(path) ? plain.Split(':') : [];
        return parts.Length > 1 ? parts[1] : plain;
    }
}
