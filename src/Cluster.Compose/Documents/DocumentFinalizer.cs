using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Finalizes a document: drops values marked <c>!reset</c>, and rejects a document that has grown too large. A value
/// may appear in many places, as with aliases; it is visited once but counts at each place.
/// </summary>
internal sealed class DocumentFinalizer
{
    private readonly Dictionary<YamlValue, (YamlValue Value, long Size)> _done = new(ReferenceEqualityComparer.Instance);

    /// <exception cref="YamlFormatException">The document is too large.</exception>
    public static YamlValue Finish(YamlValue root)
    {
        (YamlValue value, long size) = new DocumentFinalizer().Look(root);
        return size <= YamlReader.MaxValues ? value : throw new YamlFormatException(
            root.Position, $"the stack has more than {YamlReader.MaxValues} values, including those repeated through include and extends");
    }

    private (YamlValue Value, long Size) Look(YamlValue value)
    {
        if (_done.TryGetValue(value, out (YamlValue Value, long Size) known)) return known;
        long size = 1;
        YamlValue result = value switch
        {
            YamlMap map => new YamlMap(map.Position, [.. map.Entries.Where(entry => IsKept(entry.Value)).Select(
                entry => entry with { Value = Child(entry.Value) })]),
            YamlList list => new YamlList(list.Position, [.. list.Items.Where(IsKept).Select(Child)]),
            _ => value,
        };
        return _done[value] = (result, size);

        YamlValue Child(YamlValue child)
        {
            (YamlValue finished, long more) = Look(child);
            size += more;
            return finished;
        }
    }

    private static bool IsKept(YamlValue value) => value.Merge != MergeWord.Reset;
}
