using System.Text.Json.Nodes;
using Cluster.Model.Templates;

namespace Cluster.Traefik;

/// <summary>Renders a provider's <c>defaultRule</c>, with those of Traefik's template functions that are common there.</summary>
internal static class TraefikDefaultRule
{
    private const int MaxWork = 64 << 10;

    private static readonly Dictionary<string, Func<JsonNode?[], JsonNode?>> Functions = (
        (string[])["default", "normalize", "replace", "splitList", "trimPrefix", "trimSuffix", "first", "last"]
    ).ToDictionary(static name => name, static name => (Func<JsonNode?[], JsonNode?>)(values => Call(name, values)));

    public static string Normalize(string name) =>
        string.Join(
            '-',
            string.Concat(name.Select(static c => char.IsLetterOrDigit(c) ? c : '-'))
                .Split('-', StringSplitOptions.RemoveEmptyEntries)
        );

    /// <summary>Returns null if the template is not understood.</summary>
    public static string? Render(TraefikProvider provider, ServiceSpec service)
    {
        Labels labels = provider.ReadsServices ? service.Labels : service.Container.Labels;
        JsonObject map = new(
            labels.Items.Select(static label => new KeyValuePair<string, JsonNode?>(label.Key, label.Value))
        );
        JsonObject root = new() { ["Labels"] = map };

        // The name of a container has the id of its task, so it makes no lasting route.
        if (provider.ReadsServices)
        {
            root["Name"] = Normalize(service.Name);
        }

        Result<GoTemplate> template = GoTemplate.Parse(provider.DefaultRule, Functions.Keys);
        TemplateData data = new(root)
        {
            Functions = Functions,
            Map = map,
            MaxLength = RouteValidator.MaxText,
            MaxWork = MaxWork,
        };
        return template.IsOk && template.Value.Render(data) is { IsOk: true } rule ? rule.Value : null;
    }

    private static JsonNode? Call(string name, JsonNode?[] values)
    {
        string[] texts = values is [JsonArray list] ? TextsOf(list) : TextsOf(values);
        if (texts.Sum(static text => text.Length) > RouteValidator.MaxText)
        {
            return null;
        }

        return (name, texts) switch
        {
            ("default", [var fallback, var text]) => text.Length > 0 ? text : fallback,
            ("normalize", [var text]) => Normalize(text),
            ("replace", [{ Length: > 0 } old, var replacement, var text]) => text.Replace(
                old,
                replacement,
                StringComparison.Ordinal
            ),
            ("splitList", [{ Length: > 0 } separator, var text]) => new JsonArray([
                .. text.Split(separator).Select(static part => (JsonNode)part),
            ]),
            ("trimPrefix", [var prefix, var text]) => text.StartsWith(prefix, StringComparison.Ordinal)
                ? text[prefix.Length..]
                : text,
            ("trimSuffix", [var suffix, var text]) => text.EndsWith(suffix, StringComparison.Ordinal)
                ? text[..^suffix.Length]
                : text,
            ("first", [var first, ..]) => first,
            ("last", [.., var last]) => last,
            _ => (JsonNode?)null,
        };
    }

    private static string[] TextsOf(IEnumerable<JsonNode?> values) =>
        [.. values.Select(static value => value?.ToString() ?? "")];
}
