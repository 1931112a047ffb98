using System.Globalization;
using Cluster.Model.Specs;

namespace Cluster.DockerFormat.Reading;

/// <summary>
/// An object of a request, field by field. Names count in any case, as Go reads them, and a field that is null, empty, zero or false is one that is
/// not given. A field of Docker's that nobody has read in the end is refused by its name (<see cref="RefuseRest"/>).
/// </summary>
public sealed class JsonFields
{
    private const long NanosecondsPerTick = 100;

    private readonly Dictionary<string, JsonNode?> _fields = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _read = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<JsonFields> _nested = [];
    private readonly string _path;

    public JsonFields(JsonObject json, string path = "")
    {
        _path = path;
        try
        {
            foreach ((string name, JsonNode? value) in json) _fields[name] = value;
        }
        catch (ArgumentException)
        {
            throw ApiException.Invalid($"{(path.Length > 0 ? path : "the request's body")} has a field twice");
        }
    }

    /// <summary>The field names, for objects whose keys are data.</summary>
    public IEnumerable<string> Names => _fields.Keys;

    /// <summary>Whether the field has any value other than null, including an empty object.</summary>
    public bool Has(string name) => _fields.GetValueOrDefault(name) is not null;

    public string Text(string name) => Take(name) switch
    {
        null => "",
        JsonValue value when value.TryGetValue(out string? text) => text,
        _ => throw Wrong(name, "a string"),
    };

    public bool Flag(string name) => FlagOrNull(name) ?? false;

    public bool? FlagOrNull(string name) => Take(name) switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out bool flag) => flag,
        _ => throw Wrong(name, "true or false"),
    };

    public long Number(string name) => NumberOrNull(name) ?? 0;

    public long? NumberOrNull(string name) => Take(name) switch
    {
        null => null,
        JsonValue value when value.TryGetValue(out long number) => number,
        _ => throw Wrong(name, "a whole number"),
    };

    public int Count(string name) => CountOrNull(name) ?? 0;

    public int? CountOrNull(string name) => NumberOrNull(name) switch
    {
        null => null,
        long number and >= int.MinValue and <= int.MaxValue => (int)number,
        _ => throw Wrong(name, string.Create(CultureInfo.InvariantCulture, $"a number up to {int.MaxValue}")),
    };

    public double Fraction(string name) => Take(name) switch
    {
        null => 0,
        JsonValue value when value.TryGetValue(out double number) && double.IsFinite(number) => number,
        _ => throw Wrong(name, "a number"),
    };

    /// <summary>Reads a duration in nanoseconds. Returns null if it is not given.</summary>
    public TimeSpan? Span(string name) => NumberOrNull(name) is { } nanoseconds ? new TimeSpan(nanoseconds / NanosecondsPerTick) : null;

    public ValueList<string> Texts(string name) =>
        [.. List(name).Select(item => item is JsonValue value && value.TryGetValue(out string? text) ? text : throw Wrong(name,
            "a list of strings"))];

    /// <summary>Reads a list of lists.</summary>
    public IEnumerable<IEnumerable<string>> Lists(string name) => List(name).Select(item => item is JsonArray inner
        && inner.All(static one => one is JsonValue value && value.TryGetValue(out string? _))
            ? inner.Select(static one => one!.GetValue<string>())
            : throw Wrong(name, "a list of lists of strings"));

    public Labels Map(string name) => Take(name) switch
    {
        null => Labels.Empty,
        JsonObject map when map.All(pair => pair.Value is null || (pair.Value is JsonValue value && value.TryGetValue(out string? _))) =>
            Labels.From(map.Select(pair => KeyValuePair.Create(pair.Key, pair.Value?.GetValue<string>() ?? ""))),
        _ => throw Wrong(name, "an object with strings"),
    };

    /// <summary>Returns null if the value is not given.</summary>
    public JsonFields? ObjectOrNull(string name) => Take(name) switch
    {
        null => null,
        JsonObject json => Nested(json, PathOf(name)),
        _ => throw Wrong(name, "an object"),
    };

    /// <summary>Returns an empty object if the field is not given.</summary>
    public JsonFields Object(string name) => ObjectOrNull(name) ?? new JsonFields([], PathOf(name));

    public IReadOnlyList<JsonFields> Objects(string name) =>
        [.. List(name).Select((item, i) => item is JsonObject json
            ? Nested(json, string.Create(CultureInfo.InvariantCulture, $"{PathOf(name)}[{i}]"))
            : throw Wrong(name, "a list of objects"))];

    /// <summary>Accepts fields that need no action, because their effect holds anyway.</summary>
    public void Pass(params string[] names) => _read.UnionWith(names);

    /// <summary>Accepts a field only with values that describe the existing behaviour.</summary>
    public void Only(string name, params string[] allowed)
    {
        string text = Text(name);
        if (text.Length > 0 && !allowed.Contains(text, StringComparer.OrdinalIgnoreCase))
            throw ApiException.Invalid($"{PathOf(name)} '{text}' is not supported: leave it out, or write {string.Join(" or ", allowed)}");
    }

    /// <summary>Rejects a field that requests an unsupported feature.</summary>
    /// <param name="name">The field's name.</param>
    /// <param name="instead">The reason and the alternative.</param>
    public void Refuse(string name, string instead)
    {
        if (!IsNothing(Take(name))) throw ApiException.Invalid($"{PathOf(name)} is not supported: {instead}");
    }

    /// <summary>
    /// Refuses the unread fields that Docker would act on (<see cref="UnsupportedFields"/>). Other fields are passed
    /// over, as Docker does: libraries send their own options along.
    /// </summary>
    /// <param name="more">Further fields that Docker acts on in this request only.</param>
    public void RefuseRest(params string[] more)
    {
        foreach ((string name, JsonNode? value) in _fields)
            if (!_read.Contains(name) && !IsNothing(value)
                && (UnsupportedFields.Has(_path, name) || more.Contains(name, StringComparer.OrdinalIgnoreCase)))
                throw ApiException.Invalid($"{PathOf(name)} is not supported by this cluster: leave it out");
        foreach (JsonFields nested in _nested) nested.RefuseRest();
    }

    /// <summary>Returns the paths of the given fields that nobody has read, in this object and below it.</summary>
    public IEnumerable<string> Unread()
    {
        // An object that was opened several times has an instance for each, and any of them may have read a field.
        JsonFields[] all = [.. WithNested()];
        IEnumerable<string> given = all.SelectMany(static json => json.Names.Where(name => !IsNothing(json._fields[name])).Select(json.PathOf));
        IEnumerable<string> read = all.SelectMany(static json => json._read.Select(json.PathOf));
        return given.Except(read, StringComparer.OrdinalIgnoreCase).Order(StringComparer.Ordinal);
    }

    public ApiException Wrong(string name, string wanted) => ApiException.Invalid($"{PathOf(name)}: {wanted} is required");

    public string PathOf(string name) => _path.Length == 0 ? name : $"{_path}.{name}";

    public static bool IsNothing(JsonNode? value) => value switch
    {
        null or JsonArray { Count: 0 } => true,
        JsonObject json => json.All(pair => IsNothing(pair.Value)),
        JsonValue one when one.TryGetValue(out string? text) => text.Length == 0,
        JsonValue one when one.TryGetValue(out bool flag) => !flag,
        JsonValue one when one.TryGetValue(out double number) => number == 0,
        _ => false,
    };

    private IEnumerable<JsonFields> WithNested() => _nested.SelectMany(static json => json.WithNested()).Prepend(this);

    private JsonFields Nested(JsonObject json, string path)
    {
        JsonFields nested = new(json, path);
        _nested.Add(nested);
        return nested;
    }

    private JsonArray List(string name) => Take(name) switch
    {
        null => [],
        JsonArray list => list,
        _ => throw Wrong(name, "a list"),
    };

    private JsonNode? Take(string name)
    {
        _read.Add(name);
        return _fields.GetValueOrDefault(name);
    }
}
