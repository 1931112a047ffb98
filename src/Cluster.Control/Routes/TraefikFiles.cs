using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Compose.Yaml;
using Cluster.Model.Routes.Traefik;

namespace Cluster.Control.Routes;

/// <summary>Parses the configs and secrets of Traefik services.</summary>
public static class TraefikFiles
{
    private const int MaxCharacters = 256 << 10;
    private const int MaxSettings = 5000;
    private const int MaxKeyLength = 512;

    /// <summary>By record and format. Records are immutable, so the cache changes no result.</summary>
    private static readonly ConditionalWeakTable<SecretRecord, ConcurrentDictionary<string, TraefikFile>> Parsed = [];

    /// <param name="path">Its extension selects the format. Other files than YAML and TOML have only a text.</param>
    /// <param name="text">The content.</param>
    public static TraefikFile Parse(string path, string text)
    {
        TraefikFile file = new(text.TrimStart('\uFEFF'));
        if (text.Length > MaxCharacters)
        {
            return file with { Problem = $"it has more than {MaxCharacters} characters" };
        }

        string format = TraefikFile.FormatOf(path);
        if (format.Length == 0)
        {
            return file;
        }

        Result<JsonNode> tree = format == "toml" ? TomlTree.Parse(file.Text) : YamlTree.Parse(file.Text);
        if (tree.Error is { } error)
        {
            return file with { Problem = error.Message };
        }

        if (tree.Value is not JsonObject root)
        {
            return tree.Value.ToString().Length == 0 ? file : file with { Problem = "it is not a map of settings" };
        }

        List<TraefikSetting> settings = [];
        return root.All(entry => TryFlatten(TraefikFile.Escape(entry.Key), entry.Value!, settings))
            ? file with
            {
                Settings = [.. settings],
            }
            : file with
            {
                Problem = $"it has more than {MaxSettings} settings, or a key of over {MaxKeyLength} characters",
            };
    }

    internal static TraefikFile? Find(StoreView view, SecretReference reference)
    {
        // A spec that is being checked has only the name.
        SecretRecord? record = view.GetSecret(reference.Id) ?? view.FindSecretByName(reference.Kind, reference.Name);
        if (record is null)
        {
            return null;
        }

        if (record.IsTemplate)
        {
            return new("") { Problem = "it has a template driver" };
        }

        return Parsed
            .GetValue(record, static _ => new(StringComparer.Ordinal))
            .GetOrAdd(TraefikFile.FormatOf(reference.Target), _ =>
                Parse(reference.Target, Encoding.UTF8.GetString(record.Content.AsSpan()))
            );
    }

    private static bool TryFlatten(string key, JsonNode node, List<TraefikSetting> settings)
    {
        if (key.Length > MaxKeyLength || settings.Count == MaxSettings)
        {
            return false;
        }

        switch (node)
        {
            case JsonObject { Count: > 0 } map:
                return map.All(entry => TryFlatten($"{key}.{TraefikFile.Escape(entry.Key)}", entry.Value!, settings));
            case JsonArray list when !list.All(CanBeJoined):
                return list.Index().All(item => TryFlatten($"{key}[{item.Index}]", item.Item!, settings));
            case JsonArray list:
                settings.Add(new(key, string.Join(',', list.GetValues<string>())));
                return true;
            default:
                settings.Add(new(key, node is JsonValue ? node.GetValue<string>() : ""));
                return true;
        }
    }

    private static bool CanBeJoined(JsonNode? item) =>
        item is JsonValue && !item.GetValue<string>().Contains(',', StringComparison.Ordinal);
}
