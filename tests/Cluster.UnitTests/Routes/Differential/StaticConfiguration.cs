using System.Text.RegularExpressions;
using Cluster.Model.Specs;
using YamlDotNet.RepresentationModel;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>
/// A sample's static configuration as arguments for Traefik 3, without ACME, plugins, telemetry and remote providers.
/// It shares no code with the product's reader, whose mistakes would otherwise affect both sides.
/// </summary>
internal sealed class StaticConfiguration
{
    private const string Kept = @"^(entrypoints|core|ping|metrics\.prometheus|providers\.(swarm|docker|file))\b";
    private const string Dropped = @"^providers\.\w+\.(swarmmode|tls)";

    public StaticConfiguration(Sample sample)
    {
        // Traefik uses only the first source that it finds: a file, arguments, or variables.
        List<(string Key, string Value)> given = [.. FromArguments(sample.Traefik.Container)];
        string? named = given.Find(static setting => IsKey(setting.Key, "^configfile$")).Value;
        File = sample.Files.Keys.FirstOrDefault(path => path == named)
            ?? sample.Files.Keys.FirstOrDefault(static path =>
                Regex.IsMatch(path, @"^(/etc/traefik)?/traefik\.(toml|ya?ml)$")
            );
        if (File is not null)
        {
            given =
            [
                .. Path.GetExtension(File) == ".toml" ? FromToml(sample.Files[File]) : FromYaml(sample.Files[File]),
            ];
        }
        else if (given.Count == 0)
        {
            given = [.. FromVariables(sample.Traefik.Container)];
        }

        HasSwarmMode = given.Exists(static setting => IsKey(setting.Key, @"\.swarmmode$") && setting.Value != "false");
        foreach (
            (string key, string value) in given.Where(static setting =>
                IsKey(setting.Key, Kept) && !IsKey(setting.Key, Dropped)
            )
        )
        {
            Settings[ForVersion3(key)] = ForVersion3(value);
        }

        if (HasSwarmMode)
        {
            Settings["providers.swarm"] = "true";
        }

        if (HasSwarmMode || Regex.IsMatch(sample.Traefik.Container.Image, @":v?2\b"))
        {
            Settings["core.defaultRuleSyntax"] = "v2";
        }
    }

    public Dictionary<string, string> Settings { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The path of the file that has the settings, or null.</summary>
    public string? File { get; }

    private bool HasSwarmMode { get; }

    public bool HasProvider(string name) =>
        Settings.Keys.Any(key => IsKey(key, $@"^providers\.{name}\b"))
        && Settings.GetValueOrDefault($"providers.{name}") != "false";

    /// <summary>Traefik 2 reads Swarm services with its Docker provider. Traefik 3 has another provider for them.</summary>
    public string ForVersion3(string text) =>
        HasSwarmMode ? Regex.Replace(text, @"(?<=@|^providers\.)docker\b", "swarm", RegexOptions.IgnoreCase) : text;

    private static bool IsKey(string key, string pattern) => Regex.IsMatch(key, pattern, RegexOptions.IgnoreCase);

    private static IEnumerable<(string, string)> FromArguments(ContainerSpec container)
    {
        // A value follows '=', or is the next argument.
        string lines = string.Join('\n', container.Command.Concat(container.Args));
        return Regex
            .Matches(lines, @"^--([^=\n]+)(?:(?:=|\n(?!-))(.*))?", RegexOptions.Multiline)
            .Select(static match => (match.Groups[1].Value, match.Groups[2].Success ? match.Groups[2].Value : "true"));
    }

    private static IEnumerable<(string, string)> FromVariables(ContainerSpec container) =>
        Regex
            .Matches(string.Join('\n', container.Env), "^TRAEFIK_([^=\n]+)=(.*)", RegexOptions.Multiline)
            .Select(static match =>
                (match.Groups[1].Value.Replace('_', '.').ToLowerInvariant(), match.Groups[2].Value)
            );

    private static IEnumerable<(string, string)> FromYaml(string text)
    {
        YamlStream stream = [];
        stream.Load(new StringReader(text));
        return stream.Documents.SelectMany(static document => Flatten("", document.RootNode));
    }

    private static IEnumerable<(string, string)> Flatten(string key, YamlNode node) =>
        node switch
        {
            YamlMappingNode { Children.Count: > 0 } map => map.SelectMany(child =>
                Flatten($"{key}.{child.Key}".TrimStart('.'), child.Value)
            ),
            YamlSequenceNode list when list.All(static item => item is YamlScalarNode) =>
            [
                (key, string.Join(',', list.Children)),
            ],
            YamlSequenceNode list => list.SelectMany((item, index) => Flatten($"{key}[{index}]", item)),
            YamlScalarNode { Value: { Length: > 0 } value } => [(key, value)],
            _ => Section(key),
        };

    /// <summary>Reads tables, scalars and arrays of scalars. Arrays of tables only name certificates, and are left out.</summary>
    private static List<(string, string)> FromToml(string text)
    {
        const string Value = """\[(?<list>[^\]]*)\]|"(?<value>(?:\\.|[^"])*)"|'(?<value>[^']*)'|(?<value>\S+)""";
        const string Entry = $@"^\s*(?:\[(?<table>[^\]]+)\]|(?<key>[\w.-]+)\s*=\s*(?:{Value}))";
        List<(string, string)> settings = [];
        string table = "";
        foreach (
            GroupCollection entry in Regex
                .Matches(text, Entry, RegexOptions.Multiline)
                .Select(static match => match.Groups)
        )
        {
            if (entry["table"].Success)
            {
                table = entry["table"].Value;
                settings.AddRange(Section(table));
                continue;
            }

            string value = entry["list"].Success
                ? string.Join(',', Sample.Find(entry["list"].Value, "[\"'](.*?)[\"']"))
                : Regex.Unescape(entry["value"].Value);
            settings.Add(($"{table}.{entry["key"]}".TrimStart('.'), value));
        }

        return settings;
    }

    /// <summary>Some sections turn a feature on even if they are empty.</summary>
    private static IEnumerable<(string, string)> Section(string key) =>
        IsKey(key, @"^(ping|providers\.(swarm|docker)|.*\.http\.tls)$") ? [(key, "true")] : [];
}
