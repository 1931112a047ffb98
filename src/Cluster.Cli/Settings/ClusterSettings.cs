using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Specs;

namespace Cluster.Cli.Settings;

/// <summary>All that the settings file covers, as the managers have it or would have it.</summary>
internal sealed record ClusterSettings(ClusterInfo Cluster, RouteConfig Routes, IReadOnlyList<Registry> Registries)
{
    public const string RouteKey = "route";
    public const string RegistryKey = "registry";

    /// <summary>The cluster is read first, so its version is out of date if any of the rest has changed meanwhile.</summary>
    public static async Task<ClusterSettings> ReadAsync(DaemonConnection daemon, CancellationToken ct)
    {
        if ((await daemon.GetOwnIdentityAsync(ct)).Identity?.ToModel() is { Scope: not null })
        {
            throw new CliException(
                "an identity with a scope sees only a part of the settings: use one for the whole cluster"
            );
        }

        GetClusterResponse cluster = await daemon.CallAsync(() =>
            daemon.Control.GetClusterAsync(new(), daemon.Soon(ct))
        );
        ListRoutesResponse routes = await daemon.CallAsync(() => daemon.Routes.ListRoutesAsync(new(), daemon.Soon(ct)));
        ListRegistriesResponse registries = await daemon.CallAsync(() =>
            daemon.Control.ListRegistriesAsync(new(), daemon.Soon(ct))
        );
        return new(cluster.Cluster, routes.Config ?? new(), registries.Registries);
    }

    public static ClusterSettings Of(UpdateClusterResponse response) =>
        new(response.Cluster, response.Routes, response.Registries);

    /// <summary>Returns a registry's settings without its logins. An unknown registry has the defaults.</summary>
    public Registry RegistryOf(string name)
    {
        Registry known = Registries.FirstOrDefault(registry => registry.Name == name) ?? new();
        return new()
        {
            Name = name,
            Roots = known.Roots,
            Mirrors = { known.Mirrors },
            Insecure = known.Insecure,
        };
    }

    /// <summary>Returns the parts of the file, each with a comment that says what it is.</summary>
    public IReadOnlyList<(string Comment, JsonObject Keys)> ToSections()
    {
        IEnumerable<KeyValuePair<string, JsonNode?>> registries = Registries
            .Select(registry => RegistryOf(registry.Name))
            .Where(static registry => !registry.Equals(new Registry { Name = registry.Name }))
            .Select(static registry =>
                KeyValuePair.Create<string, JsonNode?>(registry.Name, ToJson(RegistrySettings.Table, registry))
            );
        return
        [
            ("As the flags of 'cluster node update'.", ToJson(ClusterSpecSettings.Table, Cluster.Spec)),
            (
                "As the flags of 'cluster node init'. These cannot change.",
                ToJson(ClusterSpecSettings.Permanent, Cluster.Spec)
            ),
            ("As the flags of 'cluster route config'.", new() { [RouteKey] = ToJson(RoutingSettings.Table, Routes) }),
            (
                "For each registry, as the flags of 'cluster registry login'.",
                new() { [RegistryKey] = new JsonObject(registries) }
            ),
        ];
    }

    public IReadOnlyList<SettingChange> ChangesTo(ClusterSettings after)
    {
        IEnumerable<SettingChange> ofRegistries = Registries
            .Concat(after.Registries)
            .Select(static registry => registry.Name)
            .Distinct(StringComparer.Ordinal)
            .SelectMany(name =>
                Compare($"{RegistryKey}.{name}.", RegistrySettings.Table, RegistryOf(name), after.RegistryOf(name))
            );
        return
        [
            .. Compare("", ClusterSpecSettings.Table, Cluster.Spec, after.Cluster.Spec),
            .. Compare($"{RouteKey}.", RoutingSettings.Table, Routes, after.Routes),
            .. ofRegistries,
        ];
    }

    private static IEnumerable<SettingChange> Compare<T>(string prefix, SettingTable<T> table, T before, T after) =>
        from setting in table.Settings
        where setting.Read(before) != setting.Read(after)
        select new SettingChange(prefix + setting.Key, ToJson(setting, before), ToJson(setting, after));

    private static JsonObject ToJson<T>(SettingTable<T> table, T holder) =>
        new(
            table.Settings.Select(setting =>
                KeyValuePair.Create<string, JsonNode?>(setting.Key, ToJson(setting, holder))
            )
        );

    private static JsonNode ToJson<T>(Setting<T> setting, T holder)
    {
        ValueList<string> texts = setting.Read(holder);
        return setting.Kind switch
        {
            SettingKind.List => JsonText.Of(texts),
            SettingKind.Number => JsonValue.Create(int.Parse(texts[0], CultureInfo.InvariantCulture)),
            SettingKind.Switch => JsonValue.Create(bool.Parse(texts[0])),
            _ => JsonValue.Create(texts[0]),
        };
    }
}

/// <param name="Key">The keys that lead to the setting in the file, joined by dots.</param>
internal sealed record SettingChange(string Key, JsonNode Old, JsonNode New)
{
    public override string ToString() => $"{Key}: {SettingText.Show(Old)} -> {SettingText.Show(New)}";
}
