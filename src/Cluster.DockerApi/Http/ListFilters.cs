using System.Globalization;
using Cluster.Model.Specs;
using Cluster.Model.Time;

namespace Cluster.DockerApi.Http;

/// <summary>
/// Parses the <c>filters</c> parameter: <c>{"label":["a=b"]}</c>, or from older clients <c>{"label":{"a=b":true}}</c>.
/// Values of one key are alternatives, whereas different keys and all labels must match.
/// </summary>
internal sealed class ListFilters
{
    private const int MostOfWork = 50;

    private readonly Dictionary<string, List<string>> _values = new(StringComparer.Ordinal);

    private ListFilters()
    {
    }

    public static ListFilters Parse(string text, params string[] known)
    {
        ListFilters filters = new();
        if (text.Length == 0) return filters;
        JsonObject all = RequestJson.Parse(text, "the query 'filters'") as JsonObject
            ?? throw ApiException.Invalid("invalid filter: a JSON object is required");
        foreach ((string key, JsonNode? values) in all)
        {
            if (!known.Contains(key, StringComparer.Ordinal))
                throw ApiException.Invalid($"invalid filter '{key}': you can use {string.Join(", ", known)}");
            List<string> given = values switch
            {
                JsonObject map => [.. map.Select(pair => pair.Key)],
                JsonArray list when list.All(item => item is JsonValue) => [.. list.Select(item => item!.ToString())],
                _ => throw ApiException.Invalid($"invalid filter '{key}': its values must be a list of strings"),
            };
            if (given.Count > 0) filters._values[key] = given;
        }

        return filters;
    }

    /// <summary>Returns null if the key is not given.</summary>
    public IReadOnlyList<string>? Of(string key) => _values.GetValueOrDefault(key);

    /// <summary>Returns the values of a key for which each value costs work, and limits their number.</summary>
    public IReadOnlyList<string> Few(string key) => Of(key) switch
    {
        null => [],
        { Count: > MostOfWork } => throw ApiException.Invalid(
            string.Create(CultureInfo.InvariantCulture, $"invalid filter '{key}': at most {MostOfWork} values are allowed")),
        var values => values,
    };

    /// <summary>Whether one of the key's values matches, or the key is not given.</summary>
    public bool Allows(string key, Func<string, bool> fits) => !_values.TryGetValue(key, out List<string>? values) || values.Exists(v => fits(v));

    public bool AllowsPrefix(string key, string text) => Allows(key, prefix => text.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Matches boolean values such as <c>true</c> and <c>1</c>.</summary>
    public bool AllowsFlag(string key, bool holds) => Allows(key, value => value is "true" or "1" ? holds : value is "false" or "0" ? !holds
        : throw ApiException.Invalid($"invalid filter '{key}={value}': true or false"));

    /// <summary>Parses an absolute time, or a duration before now. Returns none if the key is not given.</summary>
    public ClusterTime TimeOf(string key, TimeProvider clock) => Of(key) switch
    {
        null => default,
        [var text] => GoDuration.Parse(text) is { IsOk: true, Value: var age }
            ? new ClusterTime(Math.Max(1, clock.GetUtcNow().UtcTicks - age.Ticks))
            : ApiCall.ReadTime($"invalid filter '{key}'", text),
        _ => throw ApiException.Invalid($"invalid filter '{key}': only one time is allowed"),
    };

    /// <summary>Matches labels against values such as <c>name</c> or <c>name=value</c>.</summary>
    public bool AllowsLabels(string key, Labels labels) =>
        !_values.TryGetValue(key, out List<string>? values) || values.TrueForAll(labels.Match);
}
