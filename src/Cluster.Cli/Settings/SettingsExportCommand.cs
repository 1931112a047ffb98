using System.Text;
using Cluster.Compose.Yaml;

namespace Cluster.Cli.Settings;

/// <summary><c>node settings export</c>: writes the values in effect, so that the file gives another cluster the same.</summary>
internal sealed class SettingsExportCommand : CliCommand
{
    private const string Header = """
        # The settings of a cluster, for 'cluster node settings apply'. A key that is absent stays unchanged.
        # Left out, because they have secrets or grant access: registry logins, ACME's external account binding, alert receivers,
        # the backup schedule, login providers and their rules, teams and identities. A backup of the cluster has those.

        """;

    private readonly Option<string> _output;
    private readonly Option<string> _format;

    public SettingsExportCommand(CliContext context)
        : base(
            context,
            "export",
            "Print the cluster-wide settings of nodes, routes and registries as YAML, without secrets"
        )
    {
        _output = Text("--output", "Write to this file instead of standard output", "-o");
        _format = Text("--format", "yaml (default) or json; 'apply' reads both").AcceptOnlyFromAmong("yaml", "json");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        IReadOnlyList<(string Comment, JsonObject Keys)> sections = (
            await ClusterSettings.ReadAsync(daemon, ct)
        ).ToSections();
        string text =
            flags.GetValue(_format) == "json"
                ? ToJson(sections.Select(static section => section.Keys))
                : ToYaml(sections);
        if (flags.GetValue(_output) is not { } path || path == "-")
        {
            await Output.WriteAsync(text);
            return;
        }

        await WholeFile.WriteAsync(path, replaces: true, mode: null, file =>
            file.WriteAsync(Encoding.UTF8.GetBytes(text), ct).AsTask()
        );
    }

    private static string ToYaml(IEnumerable<(string Comment, JsonObject Keys)> sections) =>
        Header
        + string.Concat(sections.Select(static section => $"\n# {section.Comment}\n{YamlTree.Write(section.Keys)}"));

    private static string ToJson(IEnumerable<JsonObject> sections)
    {
        JsonObject file = [];
        foreach ((string key, JsonNode? value) in sections.SelectMany(static keys => keys))
        {
            file[key] = value?.DeepClone();
        }

        return JsonText.Indented(file) + "\n";
    }
}
