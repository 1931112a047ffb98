using Cluster.Api.V1;
using Cluster.Compose.Yaml;
using Cluster.Model;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Google.Protobuf;
using ClusterSpec = Cluster.Api.V1.ClusterSpec;

namespace Cluster.Cli.Settings;

/// <summary>A settings file that has been read. What it does not mention stays as it is.</summary>
internal sealed class SettingsFile
{
    private const int MaxBytes = 4 << 20;

    private readonly string _name;
    private readonly Dictionary<JsonNode, int> _lines = [];
    private readonly List<SettingValue<ClusterSpec>> _ofNodes;
    private readonly List<SettingValue<ClusterSpec>> _permanent;
    private readonly List<SettingValue<RouteConfig>> _ofRoutes = [];
    private readonly SortedDictionary<string, List<SettingValue<Registry>>> _ofRegistries = new(StringComparer.Ordinal);

    private SettingsFile(string name, string text)
    {
        _name = name;
        Result<JsonNode> parsed = YamlTree.Parse(text, _lines);
        if (parsed.Error is { } error)
        {
            throw new CliException($"{name}: {error.Message}");
        }

        if (parsed.Value is not JsonObject file)
        {
            throw new CliException(
                $"{name} has no settings: it must have lines of KEY: VALUE, as 'cluster node settings export' writes them"
            );
        }

        string[] sections = [ClusterSettings.RouteKey, ClusterSettings.RegistryKey];
        CheckKeys(
            file,
            "",
            [.. KeysOf(ClusterSpecSettings.Table), .. KeysOf(ClusterSpecSettings.Permanent), .. sections]
        );
        _ofNodes = ValuesOf(file, "", ClusterSpecSettings.Table);
        _permanent = ValuesOf(file, "", ClusterSpecSettings.Permanent);
        if (file[ClusterSettings.RouteKey] is { } routes)
        {
            _ofRoutes = ReadSection(routes, ClusterSettings.RouteKey, RoutingSettings.Table);
        }

        if (file[ClusterSettings.RegistryKey] is { } registries)
        {
            ReadRegistries(MapOf(registries, ClusterSettings.RegistryKey));
        }
    }

    public static async Task<SettingsFile> ReadAsync(CliContext context, string path, CancellationToken ct) =>
        new(path == "-" ? "standard input" : path, await InputFile.ReadTextAsync(context, path, MaxBytes, ct));

    /// <summary>Returns the request for the settings that differ. So a default that the file repeats is not stored.</summary>
    public UpdateClusterRequest RequestFor(ClusterSettings present)
    {
        if (Differing(_permanent, present.Cluster.Spec) is [var permanent, ..])
        {
            string value = string.Join(", ", permanent.Setting.Read(present.Cluster.Spec));
            throw new CliException(
                $"{permanent.Source}: 'cluster node init' has set it to {value}, and it cannot change: remove the key"
            );
        }

        UpdateClusterRequest request = new()
        {
            Version = present.Cluster.Meta.Version,
            Spec = present.Cluster.Spec.Clone(),
            Routes = new(),
        };
        foreach (SettingValue<ClusterSpec> value in Differing(_ofNodes, present.Cluster.Spec))
        {
            value.WriteTo(request.Spec);
            if (ClusterSpecValidator.Validate(request.Spec.ToModel()) is { } error)
            {
                throw new CliException($"{value.Source}: {error.Message}");
            }
        }

        Differing(_ofRoutes, present.Routes).ForEach(value => value.WriteTo(request.Routes));
        foreach ((string name, List<SettingValue<Registry>> values) in _ofRegistries)
        {
            Registry registry = present.RegistryOf(name);
            Differing(values, registry).ForEach(value => value.WriteTo(registry));
            request.Registries.Add(registry);
        }

        return request;
    }

    /// <summary>Names the keys that hold back what another key would change, as in an exported file with a new <c>production</c>.</summary>
    public IEnumerable<string> FindOverrides(ClusterSettings present) =>
        from value in Differing(_ofNodes, present.Cluster.Spec)
        where !Changes(value, present.Cluster.Spec)
        select $"{value.Source} stays {string.Join(", ", value.Texts)}, as the file says; without this key, production would change it";

    /// <summary>Compares each value with the state that the values before it leave.</summary>
    private static List<SettingValue<T>> Differing<T>(List<SettingValue<T>> values, T present)
        where T : IDeepCloneable<T>
    {
        T next = present.Clone();
        List<SettingValue<T>> differing = [];
        foreach (SettingValue<T> value in values.Where(value => Changes(value, next)))
        {
            value.WriteTo(next);
            differing.Add(value);
        }

        return differing;
    }

    private static bool Changes<T>(SettingValue<T> value, T present)
        where T : IDeepCloneable<T>
    {
        T trial = present.Clone();
        value.WriteTo(trial);
        return value.Setting.Read(trial) != value.Setting.Read(present);
    }

    private static IEnumerable<string> KeysOf<T>(SettingTable<T> table) =>
        table.Settings.Select(static setting => setting.Key);

    private void ReadRegistries(JsonObject registries)
    {
        foreach ((string key, JsonNode? section) in registries)
        {
            string path = $"{ClusterSettings.RegistryKey}.{key}";
            Result<string> name = RegistryName.Parse(key);
            if (name.Error is { } error)
            {
                throw new CliException($"{PlaceOf(section!)}: {error.Message}");
            }

            if (!_ofRegistries.TryAdd(name.Value, ReadSection(section!, path, RegistrySettings.Table)))
            {
                throw new CliException($"{PlaceOf(section!)}: the registry {name.Value} is given twice");
            }
        }
    }

    private List<SettingValue<T>> ReadSection<T>(JsonNode section, string path, SettingTable<T> table)
    {
        JsonObject map = MapOf(section, path);
        CheckKeys(map, $"{path}.", [.. KeysOf(table)]);
        return ValuesOf(map, $"{path}.", table);
    }

    /// <summary>A section without keys is a null in YAML.</summary>
    private JsonObject MapOf(JsonNode section, string path) =>
        section switch
        {
            JsonObject map => map,
            JsonValue value when value.ToString().Length == 0 => [],
            _ => throw new CliException($"{PlaceOf(section)}: {path} must have indented lines of KEY: VALUE"),
        };

    private void CheckKeys(JsonObject map, string prefix, string[] allowed)
    {
        foreach ((string key, JsonNode? value) in map)
        {
            if (!allowed.Contains(key, StringComparer.Ordinal))
            {
                string guess = NearestName.Of(key, allowed) is { } near ? $" (did you mean {near}?)" : "";
                throw new CliException(
                    $"{PlaceOf(value!)}: unknown key '{prefix}{key}'{guess}: use {string.Join(", ", allowed)}"
                );
            }
        }
    }

    private List<SettingValue<T>> ValuesOf<T>(JsonObject map, string prefix, SettingTable<T> table) =>
        [
            .. from setting in table.Settings
            let value = map[setting.Key]
            where value is not null
            let source = $"{PlaceOf(value)}: {prefix}{setting.Key}"
            select new SettingValue<T>(setting, TextsOf(value, setting.Kind, source), source),
        ];

    /// <summary>A list without a value is more likely a variable that was not set than a wish to clear it.</summary>
    private static ValueList<string> TextsOf(JsonNode value, SettingKind kind, string source) =>
        (kind, value) switch
        {
            (SettingKind.List, JsonArray list) when list.All(static item => item is JsonValue) =>
            [
                .. list.Select(static item => $"{item}"),
            ],
            (SettingKind.List, JsonValue) when value.ToString().Length > 0 => [value.ToString()],
            (SettingKind.List, _) => throw new CliException($"{source}: give a list of single values, or [] for none"),
            (_, JsonValue) => [value.ToString()],
            _ => throw new CliException($"{source}: give a single value"),
        };

    private string PlaceOf(JsonNode value) => $"{_name}:{_lines[value]}";
}
