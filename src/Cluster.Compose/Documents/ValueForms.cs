using Cluster.Compose.Yaml;

namespace Cluster.Compose.Documents;

/// <summary>
/// Lists, by path, the values that may be written as a map, a list or a scalar. Each has one canonical form, in which
/// files that use different forms can be merged and compared.
/// </summary>
internal static class ValueForms
{
    public const string Build = "services.*.build", BuildContexts = Build + ".additional_contexts";

    private const string Hosts = "services.*.extra_hosts";

    /// <summary>Maps that may be written as lists of <c>key=value</c>.</summary>
    private static readonly HashSet<string> Pairs = new(StringComparer.Ordinal)
    {
        "services.*.environment", "services.*.labels", "services.*.deploy.labels", "services.*.sysctls", "services.*.annotations",
        "services.*.volumes[].volume.labels", "networks.*.labels", "volumes.*.labels", "secrets.*.labels", "configs.*.labels",
        "services.*.build.args", "services.*.build.labels", BuildContexts,
    };

    /// <summary>Maps that may be written as lists of their keys.</summary>
    private static readonly HashSet<string> Names = new(StringComparer.Ordinal) { "services.*.networks", "services.*.depends_on" };

    /// <summary>Lists that may be written as a single value.</summary>
    private static readonly HashSet<string> OneOrMore = new(StringComparer.Ordinal)
    {
        "services.*.env_file", "services.*.label_file", "services.*.dns", "services.*.dns_search", "services.*.tmpfs",
    };

    /// <summary>Returns a key's path, with a star in place of the name of a service, a network and so on.</summary>
    public static string Below(string path, string key) =>
        path.Length == 0 ? key : $"{path}.{(path.Contains('.', StringComparison.Ordinal) ? key : "*")}";

    public static bool IsPairs(string path) => Pairs.Contains(path);

    public static bool IsMap(string path) => Pairs.Contains(path) || Names.Contains(path);

    /// <summary>Whether a text depends on the caller's variables.</summary>
    public static bool HasVariable(string text) =>
        text.Replace("$$", "", StringComparison.Ordinal).Contains('$', StringComparison.Ordinal);

    /// <summary>
    /// Returns the canonical form. A value that is invalid or has only one form is returned unchanged.
    /// </summary>
    public static YamlValue Unify(YamlValue value, string path) =>
        Pairs.Contains(path) ? AsMap(value, isPairs: true)
        : Names.Contains(path) ? AsMap(value, isPairs: false)
        : OneOrMore.Contains(path) && value is YamlText { IsNull: false } ? new YamlList(value.Position, [value])
        : path == Build && value is YamlText { IsNull: false }
            ? new YamlMap(value.Position, [new YamlEntry("context", value.Position, value)])
        : path == Hosts ? AsHosts(value)
        : value;

    private static YamlValue AsMap(YamlValue value, bool isPairs)
    {
        if (value is not YamlList list) return value;
        OrderedDictionary<string, YamlEntry> entries = new(StringComparer.Ordinal);
        foreach (YamlValue item in list.Items)
        {
            if (item is not YamlText { Text: var text, IsNull: var isNothing }) return value;
            if (isNothing) continue;
            int equals = isPairs ? text.IndexOf('=', StringComparison.Ordinal) : -1;
            string key = equals < 0 ? text : text[..equals];

            // In map keys a dollar sign is literal. A name without a value may leave an earlier value in effect.
            if (HasVariable(key) || (isPairs && equals < 0 && entries.ContainsKey(key))) return value;
            key = key.Replace("$$", "$", StringComparison.Ordinal);
            entries[key] = new YamlEntry(key, item.Position, new YamlText(item.Position, equals < 0 ? "" : text[(equals + 1)..], equals >= 0));
        }

        return new YamlMap(list.Position, [.. entries.Values]);
    }

    /// <summary>Converts to a list of <c>name=address</c>, because a name can have several addresses.</summary>
    private static YamlValue AsHosts(YamlValue value)
    {
        IEnumerable<(string Name, YamlValue Address)> hosts = value switch
        {
            YamlMap map => map.Entries.SelectMany(
                entry => entry.Value is YamlList many ? many.Items.Select(one => (entry.Key, one)) : [(entry.Key, entry.Value)]),
            YamlList list => list.Items.Select(item => item is YamlText { Text: var text } && text.AsSpan().IndexOfAny('=', ':') is > 0 and var end
                ? (text[..end], new YamlText(item.Position, text[(end + 1)..], isQuoted: true))
                : ("", item)),
            _ => [("", value)],
        };
        (string Name, YamlValue Address)[] all = [.. hosts.Where(host => host.Address is not YamlText { IsNull: true })];
        return all.All(host => host is { Name.Length: > 0, Address: YamlText } && !HasVariable(host.Name))
            ? new YamlList(value.Position, [.. all.Select(host => new YamlText(
                host.Address.Position, $"{host.Name}={((YamlText)host.Address).Text.Trim('[', ']')}", isQuoted: true))])
            : value;
    }
}
