using Cluster.Api.V1;
using Cluster.Cli.Clones;
using GitSync = Cluster.Model.Git.GitSync;

namespace Cluster.Cli.Stacks;

/// <summary><c>stack ls</c>: lists stacks.</summary>
internal sealed class StackListCommand : CliCommand
{
    private const string Template = "{{.Name}}\t{{.Services}}";

    private static readonly ListColumn[] Columns =
        [new("Name", "NAME"), new("Services", "SERVICES"), new("Git", "GIT"), new("Commit", "COMMIT"), new("LastSync", "LAST SYNC")];

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public StackListCommand(CliContext context)
        : base(context, "ls", "List stacks and their numbers of services", "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Services}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        IReadOnlyList<StackSummary> stacks = await daemon.ListStacksAsync(ct);
        string? format = flags.GetValue(_format);

        // The table and the JSON of a cluster without Git and clones stay as scripts know them.
        bool usesGit = stacks.Any(static row => row.Stack.Git is not null);
        bool hasClones = stacks.Any(static row => row.Stack.CloneInfo is not null);
        IEnumerable<JsonObject> rows = stacks.OrderBy(row => row.Stack.Name, StringComparer.Ordinal)
            .Select(row => ToJson(row, withGit: usesGit || format != "json", withClones: hasClones || format != "json"));
        string template = usesGit ? Template + "\t{{.Git}}\t{{.Commit}}\t{{.LastSync}}" : Template;
        ListFormat list = new([.. Columns, .. CloneColumns.All], hasClones ? template + CloneColumns.Template : template) { QuietField = "Name" };
        await list.WriteAsync(Output, format, flags.GetValue(_quiet), rows);
    }

    private JsonObject ToJson(StackSummary row, bool withGit, bool withClones)
    {
        JsonObject json = new() { ["Name"] = row.Stack.Name, ["Services"] = row.Services };
        if (withClones) CloneColumns.AddTo(json, row.Stack);
        if (!withGit) return json;
        GitSync? git = row.Stack.Git?.ToModel();
        json["Git"] = git?.State ?? "";
        json["Commit"] = GitSync.Abbreviate(git?.Synced?.Commit ?? "");
        json["LastSync"] = git is { SyncedAt.IsNone: false } ? HumanText.Ago(git.SyncedAt, Context.Time) : "";
        return json;
    }
}
