using System.Globalization;

namespace Cluster.Model.Routes.Middlewares;

/// <summary>Collects the options of a route's text, without those that have their default value.</summary>
internal sealed class OptionWriter
{
    private readonly List<(string Key, string? Value)> _options = [];

    public IReadOnlyList<(string Key, string? Value)> Options => _options;

    public OptionWriter Switch(string key, bool isOn) => Each(key, isOn ? [null] : []);

    public OptionWriter Text(string key, string value, string fallback = "") =>
        Each(key, value == fallback ? [] : [value]);

    public OptionWriter Number(string key, long value, long fallback) =>
        Each(key, value == fallback ? [] : [value.ToString(CultureInfo.InvariantCulture)]);

    public OptionWriter Each(string key, IEnumerable<string?> values)
    {
        _options.AddRange(values.Select(value => (key, value)));
        return this;
    }
}
