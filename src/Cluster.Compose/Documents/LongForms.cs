using Cluster.Compose.Export;
using Cluster.Compose.Sections;
using Cluster.Compose.Yaml;
using Cluster.Model.Volumes;

namespace Cluster.Compose.Documents;

/// <summary>
/// Normalizes a valid document to the long syntax, so that equivalent files become identical. Values that depend on a
/// variable stay as written.
/// </summary>
/// <param name="replace">Substitutes the variables in a text, if that is requested.</param>
internal sealed class LongForms(Func<YamlText, YamlText> replace)
{
    private const string Service = "services.*", RestartPath = Service + ".restart";

    /// <summary>The keys by which the maps in an unordered list are sorted.</summary>
    private static readonly string[] OrderingKeys = ["target", "protocol", "published", "source", "x-cluster-env"];

    /// <summary>Lists whose order is irrelevant.</summary>
    private static readonly HashSet<string> Unordered = new(StringComparer.Ordinal)
    {
        "services.*.cap_add", "services.*.cap_drop", "services.*.group_add", "services.*.extra_hosts", "services.*.ports", "services.*.volumes",
        "services.*.secrets", "services.*.configs",
    };

    /// <summary>Keys with a boolean value, for which other tools accept no string.</summary>
    private static readonly HashSet<string> Flags = new(StringComparer.Ordinal)
    {
        "attachable", "create_host_path", "disable", "enable_ipv4", "enable_ipv6", "external", "init", "internal", "nocopy", "privileged",
        "read_only", "required", "restart", "stdin_open", "tty",
    };

    /// <summary>Keys with a numeric value, for which other tools accept no string.</summary>
    private static readonly HashSet<string> Numbers = new(StringComparer.Ordinal)
    {
        "hard", "max_attempts", "max_failure_ratio", "max_replicas_per_node", "mode", "oom_score_adj", "parallelism", "pids", "pids_limit",
        "published", "replicas", "retries", "scale", "soft", "target", "value", "x-cluster-max-concurrent",
    };

    public YamlValue Write(YamlValue root) => Write(root, "");

    private YamlValue Write(YamlValue value, string path) => LongOf(Replaced(value), path) switch
    {
        YamlMap map => new YamlMap(map.Position, [.. map.Entries.Select(
            entry => IsForOthers(path, entry.Key) ? entry : entry with { Value = Write(entry.Value, ValueForms.Below(path, entry.Key)) })]),
        YamlList list => new YamlList(list.Position, [.. InOrder(list.Items.Select(item => Write(item, path + "[]")), path)]),
        YamlText { IsNull: false } text => Styled(text, path),
        YamlValue none => none,
    };

    /// <summary>
    /// Whether the key is for other tools. Such values may be of any size, and have their own syntax.
    /// </summary>
    private static bool IsForOthers(string path, string key) =>
        path is "" or Service && (key is "build" or "develop" || (key.StartsWith("x-", StringComparison.Ordinal) && path.Length == 0));

    private YamlValue Replaced(YamlValue value) => value switch
    {
        YamlText text => ReplacedText(text),
        YamlList list => new YamlList(list.Position, [.. list.Items.Select(item => item is YamlText text ? ReplacedText(text) : item)]),
        _ => value,
    };

    private YamlText ReplacedText(YamlText text) => text.IsNull ? text : replace(text);

    private static YamlValue LongOf(YamlValue value, string path) => path switch
    {
        "" when value is YamlMap root => root.Without("version"),
        "networks.*" or "volumes.*" or "secrets.*" or "configs.*" => DeclarationOf(value),
        "services.*.command" or "services.*.entrypoint" when value is YamlText { IsNull: false } line && !ValueForms.HasVariable(line.Text) =>
            ListOf(line, ShellWords.Split(line.Text).Value),
        "services.*.healthcheck.test" when value is YamlText { IsNull: false } line => ListOf(line, ["CMD-SHELL", line.Text]),
        "services.*.ports" => Items(value, PortsOf),
        "services.*.volumes" => Items(value, static item => [VolumeOf(item)]),
        "services.*.secrets" or "services.*.configs" => Items(value, static item => [FileOf(item)]),
        "services.*.env_file" => Items(ValueForms.Unify(value, path), static item => [With(AsMap(item, "path"), ("required", "true"))]),
        "services.*.depends_on" =>
            Values(ValueForms.Unify(value, path), static other => With(OrEmpty(other), ("condition", "service_started"), ("required", "true"))),
        "services.*.networks" => Values(ValueForms.Unify(value, path), OrEmpty),
        "services.*.ulimits" => Values(value, LimitsOf),
        "services.*.deploy.x-cluster-schedule" => AsMap(value, "cron"),
        "services.*.environment" => ValueForms.Unify(value, path),
        _ when ValueForms.IsPairs(path) =>
            Values(ValueForms.Unify(value, path), static text => text is YamlText { IsNull: true } ? YamlText.Of("", text.Position) : text),
        _ => ValueForms.Unify(value, path),
    };

    /// <summary>Rewrites <c>external: {name: NAME}</c> in the current syntax.</summary>
    private static YamlValue DeclarationOf(YamlValue value) =>
        OrEmpty(value) is YamlMap map && map["external"]?.Value is YamlMap former
            ? With(former.Entries.Aggregate(map.Without("external"), static (all, entry) => all.With(entry)), ("external", "true"))
            : OrEmpty(value);

    private static IEnumerable<YamlValue> PortsOf(YamlValue item) =>
        item is YamlText text
            ? !ValueForms.HasVariable(text.Text)
                && PortSection.ParseShort(text.Text) is { IsOk: true, Value: var ports }
                ? ports.Select(static port => ServiceWriter.PortOf(port).Build())
                : [item]
            : [With(WithoutAnyAddress(item), ("mode", "ingress"), ("protocol", "tcp"))];

    private static YamlValue WithoutAnyAddress(YamlValue port) =>
        port is YamlMap map && TextOf(map["host_ip"]?.Value).Trim('[', ']') is "" or "0.0.0.0" or "::"
            ? map.Without("host_ip")
            : port;

    private static YamlValue VolumeOf(YamlValue item) =>
        item is YamlText text && !ValueForms.HasVariable(text.Text) && VolumeSyntax.Parse(text.Text) is { IsOk: true, Value: var mount }
            ? ServiceWriter.MountOf(mount).Build()
            : item is YamlMap map && TextOf(map["type"]?.Value) == "bind"
                ? map.With(Entry("bind", With(
                    OrEmpty(map["bind"]?.Value ?? new YamlMap(map.Position, [])), ("create_host_path", "true"))))
                : item;

    private static YamlValue FileOf(YamlValue item) =>
        AsMap(item, "source") is YamlMap map && map["source"] is { } source && map["target"] is null && map["x-cluster-env"] is null
            ? map.With(source with { Key = "target" })
            : item;

    private static YamlValue LimitsOf(YamlValue limit) =>
        limit is YamlText { IsNull: false } both ? new YamlMap(both.Position, [Entry("soft", both), Entry("hard", both)]) : limit;

    private static YamlText Styled(YamlText text, string path)
    {
        int end = path.LastIndexOf('.');
        string key = path[(end + 1)..];
        if (path == RestartPath || (end > 0 && ValueForms.IsPairs(path[..end]))) return YamlText.Of(text.Text, text.Position);
        string? plain = Numbers.Contains(key) && PlainText.IsNumber(text.Text) ? text.Text
            : !Flags.Contains(key) ? null
            : text.Text.ToLowerInvariant() switch
            {
                "true" or "yes" or "on" => "true",
                "false" or "no" or "off" => "false",
                _ => null,
            };
        return plain is null ? YamlText.Of(text.Text, text.Position) : new YamlText(text.Position, plain, isQuoted: false);
    }

    private static IEnumerable<YamlValue> InOrder(IEnumerable<YamlValue> items, string path) =>
        Unordered.Contains(path) ? items.OrderBy(KeyOf, StringComparer.Ordinal) : items;

    private static string KeyOf(YamlValue item) => item is YamlMap map
        ? string.Join(' ', OrderingKeys.Select(key => TextOf(map[key]?.Value).PadLeft(5)))
        : TextOf(item);

    private static string TextOf(YamlValue? value) => value is YamlText { IsNull: false } text ? text.Text : "";

    private static YamlValue Items(YamlValue value, Func<YamlValue, IEnumerable<YamlValue>> change) =>
        value is YamlList list
            ? new YamlList(list.Position, [.. list.Items.Where(static item => item is not YamlText { IsNull: true }).SelectMany(change)])
            : value;

    private static YamlValue Values(YamlValue value, Func<YamlValue, YamlValue> change) =>
        value is YamlMap map ? new YamlMap(map.Position, [.. map.Entries.Select(entry => entry with { Value = change(entry.Value) })]) : value;

    private static YamlValue OrEmpty(YamlValue value) => value is YamlText { IsNull: true } ? new YamlMap(value.Position, []) : value;

    private static YamlValue AsMap(YamlValue value, string key) =>
        value is YamlText { IsNull: false } ? new YamlMap(value.Position, [Entry(key, value)]) : value;

    /// <summary>Adds the defaults for keys that the map lacks.</summary>
    private static YamlValue With(YamlValue value, params (string Key, string Text)[] absent) => value is not YamlMap map ? value
        : absent.Aggregate(map, static (all, one) => all[one.Key] is { Value: not YamlText { IsNull: true } }
            ? all
            : all.With(Entry(one.Key, YamlText.Of(one.Text, all.Position))));

    private static YamlEntry Entry(string key, YamlValue value) => new(key, value.Position, value);

    private static YamlList ListOf(YamlText line, IEnumerable<string> words) =>
        new(line.Position, [.. words.Select(word => new YamlText(line.Position, word, isQuoted: true))]);
}
