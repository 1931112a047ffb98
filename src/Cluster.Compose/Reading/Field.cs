using Cluster.Compose.Documents;
using Cluster.Compose.Variables;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Reading;

/// <summary>
/// A value in the file, or its absence, with its path. An error is recorded with its position, and reading continues as
/// if the value were absent. Variables are substituted when a value is read.
/// </summary>
internal sealed class Field(YamlValue? value, string path, Position position, ProblemList problems, Interpolation variables)
{
    /// <summary>False if the key is missing or has no value.</summary>
    public bool IsPresent => value is not null and not YamlText { IsNull: true };

    public bool IsMap => value is YamlMap;

    /// <summary>The value as written, or null if it is absent.</summary>
    public YamlValue? Value => value;

    /// <summary>The source file. Null if there is only one file.</summary>
    public SourceFile? Source => position.Source;

    public bool IsList => value is YamlList;

    /// <summary>Returns a variable's value in the field's file, or null if it is not set.</summary>
    public string? Variable(string name) => (position.Source?.Variables ?? variables).ValueOf(name);

    public void Error(string message) => problems.Error(position, path, message);

    public void Warn(string message) => problems.Warn(position, path, message);

    /// <summary>Reports an error at one of the field's keys.</summary>
    public void ErrorAt(YamlEntry entry, string message) => problems.Error(entry.Position, PathOf(entry.Key), message);

    /// <summary>Returns the text with its variables substituted, or null if it is absent or invalid.</summary>
    public string? Text()
    {
        if (!IsPresent) return null;
        if (value is not YamlText text) return Wrong<string>("a single value");
        SortedSet<string> unset = new(StringComparer.Ordinal);
        Result<string> result = (text.Position.Source?.Variables ?? variables).Apply(text.Text, unset);
        foreach (string name in unset) Warn($"the variable {name} is not set: using an empty string");
        if (result.IsOk) return result.Value;
        Error(result.Error!.Message);
        return null;
    }

    /// <summary>The field, or its absence where it is an empty text: <c>${NAME:-}</c> makes a key optional.</summary>
    public Field UnlessEmpty() =>
        value is YamlText && Text() is "" ? new(null, path, position, problems, variables) : this;

    /// <summary>The same field, whose errors and warnings go to another list.</summary>
    public Field ReportingTo(ProblemList others) => new(value, path, position, others, variables);

    /// <summary>Returns null if the value is absent or invalid.</summary>
    public T? Parse<T>(Func<string, Result<T>> parse) where T : struct
    {
        if (Text() is not { } text) return null;
        Result<T> result = parse(text);
        if (result.IsOk) return result.Value;
        Error(result.Error!.Message);
        return null;
    }

    public IReadOnlyList<Field> Items()
    {
        if (!IsPresent) return [];
        if (value is not YamlList list) return Wrong<IReadOnlyList<Field>>("a list") ?? [];
        Field[] items = [.. list.Items.Select((item, i) => new Field(item, $"{path}[{i}]", item.Position, problems, variables))];
        foreach (Field empty in items.Where(static item => !item.IsPresent)) empty.Error("this item has no value: write one, or remove it");
        return items;
    }

    /// <summary>The items of a list, or a single value as if it were a list of one.</summary>
    public IReadOnlyList<Field> OneOrMore() => value is YamlText { IsNull: false } ? [this] : Items();

    public ValueList<string> Texts() => Items().Select(item => item.Text()).OfType<string>().ToValueList();

    /// <summary>Returns the strings of an unordered list, sorted.</summary>
    public ValueList<string> SortedTexts() => Texts().Order(StringComparer.Ordinal).ToValueList();

    /// <summary>Returns the entries of a map whose keys are user-defined names.</summary>
    public IReadOnlyList<(string Name, Field Value)> Named() => [.. Entries().Select(entry => (entry.Key, Of(entry)))];

    /// <summary>Reads the value as a map with predefined keys.</summary>
    public FieldMap Map() => new(this, Entries());

    internal Field Of(YamlEntry entry) => new(entry.Value, PathOf(entry.Key), entry.Position, problems, variables);

    internal Field Absent(string key) => new(null, PathOf(key), position, problems, variables);

    private IReadOnlyList<YamlEntry> Entries()
    {
        if (!IsPresent) return [];
        return value is YamlMap map ? map.Entries : Wrong<IReadOnlyList<YamlEntry>>("a map") ?? [];
    }

    private string PathOf(string key) => path.Length == 0 ? key : $"{path}.{key}";

    private T? Wrong<T>(string wanted) where T : class
    {
        Error($"this must be {wanted}, but is {value!.Kind}");
        return null;
    }
}
