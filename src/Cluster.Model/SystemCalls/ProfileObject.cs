using System.Globalization;
using System.Text.Json;

namespace Cluster.Model.SystemCalls;

/// <summary>Holds the first error found in a profile.</summary>
internal sealed class ProfileProblem
{
    public ClusterError? First { get; private set; }

    public void Note(string path, string message) => First ??= ClusterError.Invalid($"seccomp profile: {path}: {message}");
}

/// <summary>
/// Reads one JSON object of a profile. After an error, reading continues with harmless values. Absent and null are the
/// same.
/// </summary>
internal sealed class ProfileObject
{
    private readonly Dictionary<string, JsonElement> _fields = new(StringComparer.Ordinal);
    private readonly List<string> _known = [];
    private readonly string _path;
    private readonly ProfileProblem _problem;

    public ProfileObject(JsonElement? json, string path, ProfileProblem problem)
    {
        (_path, _problem) = (path, problem);
        if (json is not { ValueKind: not JsonValueKind.Null } present) return;
        if (present.ValueKind != JsonValueKind.Object) problem.Note(path.Length > 0 ? path : "all of it", "an object is required");
        else
            foreach (JsonProperty field in present.EnumerateObject()) _fields[field.Name] = field.Value;
    }

    public void Wrong(string name, string message) => _problem.Note(PathOf(name), message);

    public string? Text(string name)
    {
        if (Take(name) is not { } value) return null;
        if (value.ValueKind == JsonValueKind.String) return value.GetString();
        Wrong(name, "a string is required");
        return null;
    }

    /// <summary>Reads a string that must be one of the allowed values.</summary>
    public string Word(string name, IReadOnlyList<string> allowed)
    {
        string? text = Text(name);
        if (text is null) Wrong(name, $"it is missing: one of {string.Join(", ", allowed)}");
        else CheckWord(name, text, allowed);
        return text ?? "";
    }

    public IReadOnlyList<string> Words(string name, IReadOnlyList<string> allowed)
    {
        IReadOnlyList<string> words = Texts(name);
        foreach (string word in words) CheckWord(name, word, allowed);
        return words;
    }

    public ulong? Number(string name, ulong most = ulong.MaxValue)
    {
        if (Take(name) is not { } value) return null;
        if (value.ValueKind == JsonValueKind.Number && value.TryGetUInt64(out ulong number) && number <= most) return number;
        Wrong(name, string.Create(CultureInfo.InvariantCulture, $"a whole number from 0 to {most} is required"));
        return null;
    }

    public IReadOnlyList<string> Texts(string name) => [.. List(name).Select(item =>
    {
        if (item.ValueKind != JsonValueKind.String) Wrong(name, "a list of strings is required");
        return item.ValueKind == JsonValueKind.String ? item.GetString()! : "";
    })];

    public ProfileObject Object(string name) => new(Take(name), PathOf(name), _problem);

    public IReadOnlyList<ProfileObject> Objects(string name) =>
        [.. List(name).Select((item, i) => new ProfileObject(item, string.Create(CultureInfo.InvariantCulture, $"{PathOf(name)}[{i}]"), _problem))];

    /// <summary>Must be called after all known fields have been read.</summary>
    public void Done()
    {
        foreach (string name in _fields.Keys.Except(_known, StringComparer.Ordinal))
            Wrong(name, $"unknown key; you can use {string.Join(", ", _known)}");
    }

    private string PathOf(string name) => _path.Length == 0 ? name : $"{_path}.{name}";

    private void CheckWord(string name, string text, IReadOnlyList<string> allowed)
    {
        if (!allowed.Contains(text)) Wrong(name, $"'{text}' is not allowed: {string.Join(", ", allowed)}");
    }

    private IEnumerable<JsonElement> List(string name)
    {
        if (Take(name) is not { } value) return [];
        if (value.ValueKind == JsonValueKind.Array) return value.EnumerateArray();
        Wrong(name, "a list is required");
        return [];
    }

    private JsonElement? Take(string name)
    {
        _known.Add(name);
        return _fields.TryGetValue(name, out JsonElement value) && value.ValueKind != JsonValueKind.Null ? value : null;
    }
}
