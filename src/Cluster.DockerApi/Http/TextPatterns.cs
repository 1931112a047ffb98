namespace Cluster.DockerApi.Http;

/// <summary>The values of a filter that Docker treats as patterns.</summary>
internal sealed class TextPatterns(ListFilters filters, string key)
{
    private readonly (string Field, TextPattern Pattern)[] _patterns =
        [.. filters.Few(key).Select(text => Read($"invalid filter '{key}={text}'", text))];

    /// <summary>Whether a pattern matches one of the texts, or no pattern is given.</summary>
    public bool Allow(params string[] texts) =>
        _patterns.Length == 0 || Array.Exists(_patterns, one => one.Pattern.Fits(texts).OrRefuse(one.Field));

    private static (string Field, TextPattern Pattern) Read(string field, string text) => (field, TextPattern.Parse(text).OrRefuse(field));
}
