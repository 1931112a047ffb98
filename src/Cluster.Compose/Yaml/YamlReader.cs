using Cluster.Compose.Documents;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Cluster.Compose.Yaml;

/// <summary>
/// Parses one YAML document into values with positions. Aliases share the values that they repeat, but each repetition
/// counts towards the size limit, so that a small file cannot expand into a huge one.
/// </summary>
internal sealed class YamlReader
{
    public const int MaxCharacters = 4 << 20;

    public const int MaxValues = 500_000;

    private const int MaxDepth = 64;

    private static readonly string[] KnownTags = ["str", "int", "float", "bool", "null", "map", "seq"];

    private readonly Dictionary<string, Anchor> _anchors = new(StringComparer.Ordinal);
    private readonly Parser _parser;
    private int _values, _characters, _deepest;

    private readonly SourceFile? _source;

    private YamlReader(string text, SourceFile? source) => (_parser, _source) = (new Parser(new StringReader(text)), source);

    /// <returns>Null if the text is empty.</returns>
    /// <exception cref="YamlFormatException">The text is not YAML, or is too large.</exception>
    public static YamlValue? Read(string text, SourceFile? source = null)
    {
        if (text.Length > MaxCharacters)
            throw new YamlFormatException(new Position(1, 1, source), $"the file has {text.Length} characters (at most {MaxCharacters})");
        YamlReader reader = new(text, source);
        try
        {
            return reader.ReadDocument();
        }
        catch (YamlException e) when (e.Message.Contains(" tab ", StringComparison.Ordinal) && FirstTab(text) is { } tab)
        {
            throw new YamlFormatException(tab with { Source = source }, "invalid YAML: a tab cannot indent a line, only spaces can");
        }
        catch (YamlException e)
        {
            throw new YamlFormatException(reader.PositionOf(e.Start), $"invalid YAML: {e.Message}");
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or IndexOutOfRangeException)
        {
            // The scanner throws these for some input, such as a line that begins a key while a bracket above is open.
            throw new YamlFormatException(
                reader.PositionOf(reader._parser.Current?.End ?? Mark.Empty),
                "invalid YAML from here on: is a bracket, a brace or a quote not closed?");
        }
    }

    /// <summary>Returns the position of the first tab in a line's indentation.</summary>
    private static Position? FirstTab(string text)
    {
        string[] lines = text.Split('\n');
        int line = Array.FindIndex(lines, l => l.AsSpan(0, l.Length - l.AsSpan().TrimStart().Length).Contains('\t'));
        return line < 0 ? null : new Position(line + 1, lines[line].IndexOf('\t', StringComparison.Ordinal) + 1);
    }

    private Position PositionOf(Mark mark) => new((int)mark.Line, (int)mark.Column, _source);

    private YamlValue? ReadDocument()
    {
        Next();
        Next();
        if (_parser.Current is not DocumentStart) return null;
        Next();
        YamlValue root = ReadValue(0);
        Next();
        Next();
        return _parser.Current is DocumentStart second ? throw Error(second, "a second document begins here: write one file for each stack") : root;
    }

    private void Next() => _parser.MoveNext();

    /// <summary>Reads the value that begins at the current event, and leaves its last event current.</summary>
    private YamlValue ReadValue(int depth)
    {
        ParsingEvent start = _parser.Current!;
        if (start is AnchorAlias alias) return Repeat(alias, depth);
        if (start is not NodeEvent node) throw Error(start, "invalid YAML: a value is missing here, write null for none");
        (int values, int characters, int deepest) = (_values, _characters, _deepest);
        _deepest = depth;
        CheckDepth(start);
        Count(start, 1, (start as Scalar)?.Value.Length ?? 0);
        MergeWord merge = ReadTag(node);
        YamlValue value = node switch
        {
            Scalar scalar =>
                new YamlText(
                    PositionOf(scalar.Start), TextOf(scalar), scalar.Style != ScalarStyle.Plain) { Merge = merge },
            SequenceStart => ReadList(start, depth, merge),
            _ => ReadMap(start, depth, merge),
        };
        if (!node.Anchor.IsEmpty) _anchors[node.Anchor.Value] = new Anchor(value, _values - values, _characters - characters, _deepest - depth);
        _deepest = Math.Max(_deepest, deepest);
        return value;
    }

    private static string TextOf(Scalar scalar) =>
        scalar.Style == ScalarStyle.Plain && (scalar.Tag.IsEmpty || scalar.Tag != "tag:yaml.org,2002:str")
            ? PlainText.AsDecimal(scalar.Value)
            : scalar.Value;

    private YamlList ReadList(ParsingEvent start, int depth, MergeWord merge)
    {
        List<YamlValue> items = [];
        for (Next(); _parser.Current is not SequenceEnd; Next()) items.Add(ReadValue(depth + 1));
        return new YamlList(PositionOf(start.Start), items) { Merge = merge };
    }

    private YamlMap ReadMap(ParsingEvent start, int depth, MergeWord merge)
    {
        MapBuilder map = new(PositionOf(start.Start));
        for (Next(); _parser.Current is not MappingEnd; Next())
        {
            if (_parser.Current is not Scalar key) throw Error(_parser.Current!, "a key must be a single value");
            Count(key, 0, key.Value.Length);
            bool isMerge = key is { Value: MapBuilder.MergeKey, Style: ScalarStyle.Plain };
            Next();
            YamlValue value = ReadValue(depth + 1);
            if (isMerge) map.Merge(PositionOf(key.Start), value);
            else map.Add(new YamlEntry(key.Value, PositionOf(key.Start), value));
        }

        return map.Build(merge);
    }

    private YamlValue Repeat(AnchorAlias alias, int depth)
    {
        if (!_anchors.TryGetValue(alias.Value.Value, out Anchor anchor))
            throw Error(alias, $"*{alias.Value} refers to an unknown anchor: no &{alias.Value} is complete above");
        _deepest = Math.Max(_deepest, depth + anchor.Height);
        CheckDepth(alias);
        Count(alias, anchor.Values, anchor.Characters);
        return anchor.Value;
    }

    private void CheckDepth(ParsingEvent at)
    {
        if (_deepest > MaxDepth) throw Error(at, $"values are nested more than {MaxDepth} deep, including those repeated by aliases");
    }

    private void Count(ParsingEvent at, int values, int characters)
    {
        if (at is Scalar { Value: var text } && HasHalfCharacter(text)) throw Error(at, "half of a character (a lone surrogate) is not valid text");
        _values += values;
        _characters += characters;
        if (_values > MaxValues) throw Error(at, $"the file has more than {MaxValues} values, including those repeated by aliases");
        if (_characters > MaxCharacters) throw Error(at, $"the file has more than {MaxCharacters} characters, including those repeated by aliases");
    }

    /// <summary>
    /// Detects an unpaired surrogate. Only escapes such as <c>\uD800</c> can produce one, and it cannot be written out
    /// again.
    /// </summary>
    private static bool HasHalfCharacter(string text)
    {
        for (int i = 0; i < text.Length; i++)
            if (char.IsSurrogate(text[i]) && !(i + 1 < text.Length && char.IsSurrogatePair(text[i], text[++i]))) return true;
        return false;
    }

    private MergeWord ReadTag(NodeEvent node)
    {
        if (node.Tag.IsEmpty || node.Tag.IsNonSpecific) return MergeWord.None;
        const string Standard = "tag:yaml.org,2002:";
        string tag = node.Tag.Value;
        bool isKnown = tag.StartsWith(Standard, StringComparison.Ordinal) && KnownTags.Contains(tag[Standard.Length..]);
        return isKnown ? MergeWord.None : tag switch
        {
            "!reset" => MergeWord.Reset,
            "!override" => MergeWord.Override,
            _ => throw Error(node, $"the tag {tag} is not supported"),
        };
    }

    private YamlFormatException Error(ParsingEvent at, string message) => new(PositionOf(at.Start), message);

    /// <summary>The value that an alias repeats, and its size.</summary>
    private readonly record struct Anchor(YamlValue Value, int Values, int Characters, int Height);
}
