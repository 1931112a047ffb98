using Cluster.Model.Specs;

namespace Cluster.Cli.Output;

/// <summary>
/// <c>--filter key=value</c>, as in Docker: values of one key are alternatives, whereas different keys and all labels
/// must match.
/// </summary>
internal sealed class ListFilter
{
    private readonly Dictionary<string, List<string>> _values = new(StringComparer.Ordinal);

    private readonly Dictionary<string, TextPattern[]> _patterns = new(StringComparer.Ordinal);

    private ListFilter()
    {
    }

    public static ListFilter Parse(IEnumerable<string> filters, params string[] known)
    {
        ListFilter result = new();
        foreach (string filter in filters)
        {
            int equals = filter.IndexOf('=', StringComparison.Ordinal);
            string key = (equals < 0 ? filter : filter[..equals]).Trim().ToLowerInvariant();
            if (equals < 0) throw new CliException($"--filter '{filter}' is not key=value; keys are {string.Join(", ", known)}");
            if (!known.Contains(key)) throw new CliException($"--filter: unknown key '{key}'; keys are {string.Join(", ", known)}");
            if (!result._values.TryGetValue(key, out List<string>? values)) result._values.Add(key, values = []);
            values.Add(filter[(equals + 1)..].Trim());
        }

        return result;
    }

    public IReadOnlyList<string> Of(string key) => _values.GetValueOrDefault(key) ?? [];

    /// <summary>Whether one of the key's values matches, or the key is not given.</summary>
    public bool Allows(string key, Func<string, bool> fits) => !_values.TryGetValue(key, out List<string>? values) || values.Exists(v => fits(v));

    /// <summary>Whether one of the key's patterns matches one of the texts, or the key is not given.</summary>
    public bool AllowsPattern(string key, params string[] texts) =>
        !_patterns.TryGetValue(key, out TextPattern[]? patterns) || Array.Exists(patterns, pattern => pattern.Fits(texts).OrFail($"--filter {key}"));

    /// <summary>Matches labels against values such as <c>name</c> or <c>name=value</c>.</summary>
    public bool AllowsLabels(string key, Labels labels) =>
        !_values.TryGetValue(key, out List<string>? values) || values.TrueForAll(labels.Match);

    /// <summary>Like <see cref="AllowsLabels"/>, for labels that must be absent.</summary>
    public bool AllowsLabelsWithout(string key, Labels labels) =>
        !_values.TryGetValue(key, out List<string>? values) || !values.Exists(labels.Match);

    /// <summary>Parses the key's values as patterns, and rejects invalid ones.</summary>
    public ListFilter WithPatterns(string key)
    {
        if (_values.TryGetValue(key, out List<string>? values))
            _patterns[key] = [.. values.Select(value => TextPattern.Parse(value).OrFail($"--filter {key}={value}"))];
        return this;
    }

    /// <summary>Rejects values other than the allowed ones.</summary>
    public ListFilter Only(string key, params string[] allowed)
    {
        string? wrong = _values.GetValueOrDefault(key)?.Find(value => !allowed.Contains(value, StringComparer.OrdinalIgnoreCase));
        return wrong is null ? this : throw new CliException($"--filter {key}={wrong}: you can use {string.Join(", ", allowed)}");
    }
}
