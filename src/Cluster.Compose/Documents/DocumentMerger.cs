using Cluster.Compose.Variables;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Merges one document over another by the rules of the Compose specification: maps are merged, lists are appended, and
/// scalars are replaced. A value that may be either a map or a list is treated as a map. <c>!reset</c> removes a key,
/// and <c>!override</c> replaces its whole value.
/// </summary>
internal sealed class DocumentMerger(Interpolation variables)
{
    private const string Service = "services.*";

    private const int MaxMade = 2_000_000;

    /// <summary>Lists that are replaced as a whole.</summary>
    private static readonly HashSet<string> Whole = Paths("command", "entrypoint", "healthcheck.test");

    /// <summary>Lists with one item for each target path in the container.</summary>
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
                upper.Position, "this cannot be merged with the earlier value: write both as maps, or leave variables out of their names"),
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

            // A reset stays marked for later merges; the DocumentFinalizer drops it. A variable without a value takes the
            // caller's.
            bool isJoined = entry.Value.Merge == MergeWord.None && !ValueForms.IsPairs(path)
                && entries.TryGetValue(entry.Key, out YamlEntry? below) && below.Value.Merge != MergeWord.Reset;
            entries[entry.Key] = isJoined ? entry with { Value = Put(entries[entry.Key].Value, entry.Value, place) } : entry;
        }

        Count(upper, entries.Count);
        return new YamlMap(upper.Position, [.. entries.Values]);
    }

    /// <summary>Limits the total work, because each merge over a large map copies it.</summary>
    private void Count(YamlValue at, int values)
    {
        _made += values;
        if (_made > MaxMade) throw new YamlFormatException(at.Position, "include and extends repeat too many values");
    }

    private List<YamlValue> Join(YamlList lower, YamlList upper, string path)
    {
        OrderedDictionary<object, YamlValue> items = [];
        foreach (YamlValue item in lower.Items.Concat(upper.Items)) items[KeyOf(item, path)] = item;
        Count(upper, items.Count);
        return [.. items.Values];
    }

    /// <summary>A later item replaces an earlier one with the same key.</summary>
    private object KeyOf(YamlValue item, string path)
    {
        if (item is YamlMap secret && path == Service + ".secrets" && secret["x-cluster-env"]?.Value is YamlText { IsNull: false } variable)
            return SecretVariable.Scheme + variable.Text;
        if (item is YamlMap map && Targets.Contains(path))
            return ((map["target"] ?? map["source"])?.Value as YamlText)?.Text ?? (object)item;
        if (item is YamlMap range && path == "networks.*.ipam.config")
            return (range["subnet"]?.Value as YamlText)?.Text ?? (object)item;
        if (item is not YamlText text) return item;
        string plain = variables.Apply(text.Text, []) is { IsOk: true, Value: var value } ? value : text.Text;
        if (path == Service + ".tmpfs") return plain.Split(':')[0];
        string[] parts = Targets.Contains(path) ? plain.Split(':') : [];
        return parts.Length > 1 ? parts[1] : plain;
    }
}
