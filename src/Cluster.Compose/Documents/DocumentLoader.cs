using Cluster.Compose.Sections;
using Cluster.Compose.Variables;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Merges all files of a stack into one document: first the caller's files in order, then their <c>include</c> files
/// and their services' <c>extends</c>. Each value keeps track of its source file.
/// </summary>
internal sealed class DocumentLoader(ComposeInput input, ProblemList problems, Interpolation variables)
{
    public const string IncludeKey = "include", ServicesKey = "services";

    /// <summary>Deeper nesting is either circular or too deep for a reader to follow.</summary>
    private const int MaxDepth = 16, MaxFiles = 100;

    private static readonly string[] Sections = [ServicesKey, "networks", "volumes", "secrets", "configs"];

    private readonly SourceFiles _files = new(input);
    private readonly DocumentMerger _overlay = new(variables);
    private readonly Dictionary<string, YamlMap?> _others = new(StringComparer.Ordinal);
    private readonly HashSet<string> _reading = new(StringComparer.Ordinal);

    /// <exception cref="YamlFormatException">A file that the caller named is not valid YAML.</exception>
    public Field Load()
    {
        string directory = Path.GetFullPath(input.Directory);
        SourceFile first = new(input.FileName, directory);
        _reading.Add(first.FullPath);
        YamlValue root = Include(Parse(input.Text, first), depth: 0);
        foreach ((string name, string text) in input.Further)
            root = _overlay.Put(root, Include(Parse(text, new SourceFile(name, directory)), depth: 0));
        return FieldOf(DocumentFinalizer.Finish(Extend(root, depth: 0)));
    }

    /// <summary>Whether a file refers to itself.</summary>
    public bool IsItself(Field field, string path) => _files.Resolve(field, path) == field.Source?.FullPath;

    /// <summary>
    /// Reads another file that a key names. If it cannot be read, reports an error at the key and returns null.
    /// </summary>
    /// <param name="directory">The base for its relative paths. Null means its own directory.</param>
    /// <param name="own">Its variables. Null means the stack's.</param>
    public YamlMap? Read(Field field, string path, int depth, string? directory = null, Interpolation? own = null)
    {
        string resolved = _files.Resolve(field, path);
        if (_others.TryGetValue(resolved, out YamlMap? known)) return known;
        if (depth > MaxDepth || _others.Count >= MaxFiles)
        {
            field.Error(depth > MaxDepth ? "files include or extend each other more than "
                + $"{MaxDepth} levels deep" : $"there are more than {MaxFiles} files");
            return null;
        }

        if (!_reading.Add(resolved))
        {
            field.Error($"{resolved} refers back to itself");
            return null;
        }

        if (_files.ReadText(field, path) is not { } text) return _others[resolved] = null;
        try
        {
            SourceFile source = new(resolved, directory ?? Path.GetDirectoryName(resolved) ?? "/", own ?? field.Source?.Variables);
            return _others[resolved] = Extend(Include(Parse(text, source), depth), depth) as YamlMap
                ?? throw new YamlFormatException(new Position(1, 1, source), "this is not a Compose file: the top level must be a map");
        }
        catch (YamlFormatException e)
        {
            problems.Error(e.Position, "", e.Message);
            return _others[resolved] = null;
        }
        finally
        {
            _reading.Remove(resolved);
        }
    }

    private YamlValue Extend(YamlValue root, int depth) =>
        root is YamlMap map ? new ServiceExtender(this, _overlay, FieldOf, depth).Extend(map) : root;

    private YamlValue Include(YamlValue value, int depth)
    {
        if (value is not YamlMap root || root[IncludeKey] is null) return value;
        Field include = FieldOf(root).Map()[IncludeKey];
        YamlMap result = root.Without(IncludeKey);
        foreach (Field field in include.OneOrMore())
        {
            IncludeItem item = IncludeItem.Of(field, _files, field.Source?.Variables ?? variables, problems);
            YamlValue? included = null;
            foreach (Field path in item.Paths)
            {
                if (path.Text() is not { } text || Read(path, text, depth + 1, item.Directory, item.Variables) is not { } other) continue;
                included = included is null ? other : _overlay.Put(included, other);
            }

            if (included is YamlMap document) result = Join(result, document, item.Place);
        }

        return result;
    }

    /// <summary>Adds an included file's declarations to the document. Nothing may be declared in both.</summary>
    private static YamlMap Join(YamlMap root, YamlMap included, Field place)
    {
        // Unknown keys are rejected by the reader, with their position.
        foreach (YamlEntry other in included.Entries.Where(entry => !Sections.Contains(entry.Key) && entry.Key is not ("version" or "name")))
            if (root[other.Key] is null) root = root.With(other);
        foreach (string section in Sections)
        {
            if (included[section] is not { Value: YamlMap { Entries.Count: > 0 } more } entry) continue;
            List<YamlEntry> entries = root[section]?.Value is YamlMap present ? [.. present.Entries] : [];
            Dictionary<string, YamlEntry> own = entries.ToDictionary(e => e.Key, StringComparer.Ordinal);
            foreach (YamlEntry added in more.Entries)
            {
                if (!own.TryGetValue(added.Key, out YamlEntry? other)) entries.Add(added);
                else if (other.Position != added.Position)
                    place.Error($"{section}.{added.Key} is declared in {added.Position.Source?.Name}, and here too");
            }

            root = root.With(entry with { Value = new YamlMap(more.Position, entries) });
        }

        return root;
    }

    private static YamlValue Parse(string text, SourceFile source) =>
        YamlReader.Read(text, source) ?? throw new YamlFormatException(new Position(1, 1, source), "the file is empty");

    private Field FieldOf(YamlValue root) => new(root, "", root.Position, problems, variables);
}
