using Cluster.Compose.Documents;

namespace Cluster.Compose.Yaml;

/// <summary>A position in a file. Lines and columns start at 1.</summary>
internal readonly record struct Position(int Line, int Column, SourceFile? Source = null);

/// <summary>The tag that controls how a value is merged over another.</summary>
internal enum MergeWord
{
    None,

    /// <summary><c>!reset</c></summary>
    Reset,

    /// <summary><c>!override</c></summary>
    Override,
}

/// <summary>A value of a YAML document. An alias yields the same object again.</summary>
internal abstract class YamlValue(Position position)
{
    public Position Position { get; } = position;

    public MergeWord Merge { get; init; }

    /// <summary>The name of the value's kind, for messages.</summary>
    public abstract string Kind { get; }
}

/// <summary>A scalar as written. The reader decides whether <c>1.10</c> is a number or a version.</summary>
internal sealed class YamlText(Position position, string text, bool isQuoted) : YamlValue(position)
{
    public string Text { get; } = text;

    public bool IsQuoted { get; } = isQuoted;

    /// <summary>Creates a string, quoted if some parser would otherwise read it as another type.</summary>
    public static YamlText Of(string text, Position position = default) => new(position, text, isQuoted: !PlainText.Is(text));

    public bool IsNull => !IsQuoted && Text is ("" or "~" or "null" or "Null" or "NULL");

    public override string Kind => "a single value";
}

internal sealed class YamlList(Position position, IReadOnlyList<YamlValue> items) : YamlValue(position)
{
    public IReadOnlyList<YamlValue> Items { get; } = items;

    public override string Kind => "a list";
}

/// <summary>A YAML map. Keys are unique and in file order, and merge keys are resolved.</summary>
internal sealed class YamlMap(Position position, IReadOnlyList<YamlEntry> entries) : YamlValue(position)
{
    private Dictionary<string, YamlEntry>? _byKey;

    public IReadOnlyList<YamlEntry> Entries { get; } = entries;

    /// <summary>Null if there is no such key.</summary>
    public YamlEntry? this[string key] => (_byKey ??= Entries.ToDictionary(entry => entry.Key, StringComparer.Ordinal)).GetValueOrDefault(key);

    public YamlMap Without(string key) => new(Position, [.. Entries.Where(entry => entry.Key != key)]);

    /// <summary>Returns the map with the entry added, replacing any entry with the same key.</summary>
    public YamlMap With(YamlEntry entry) => new(Position, [.. Entries.Where(other => other.Key != entry.Key), entry]);

    public override string Kind => "a map";
}

internal sealed record YamlEntry(string Key, Position Position, YamlValue Value);
