using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.States;
using SecretKind = Cluster.Model.States.SecretKind;

namespace Cluster.Cli.Secrets;

/// <summary><c>secret ls</c> and <c>config ls</c>: list secrets or configs.</summary>
internal sealed class SecretListCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [new("ID", "ID"), new("Name", "NAME"), new("CreatedAt", "CREATED"), new("UpdatedAt", "UPDATED"), new("Labels", "LABELS")],
        "{{.ID}}\t{{.Name}}\t{{.CreatedAt}}\t{{.UpdatedAt}}");

    private readonly SecretKind _kind;
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public SecretListCommand(CliContext context, SecretKind kind)
        : base(context, "ls", $"List {SecretReferenceSyntax.Name(kind)}s", "list")
    {
        _kind = kind;
        _filter = Texts("--filter", $"Show only {SecretReferenceSyntax.Name(kind)}s with key=value: id, name, label", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.CreatedAt}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "id", "label", "name");
        IEnumerable<JsonObject> rows = (await daemon.ListSecretsAsync(_kind, ct)).Where(file => IsWanted(file, filter))
            .OrderBy(file => file.Name, StringComparer.Ordinal).Select(Row);
        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), rows);
    }

    private static bool IsWanted(SecretRecord file, ListFilter filter) =>
        filter.Allows("id", prefix => file.Id.ToString().StartsWith(prefix, StringComparison.Ordinal))
        && filter.Allows("name", prefix => file.Name.StartsWith(prefix, StringComparison.Ordinal))
        && filter.AllowsLabels("label", file.Labels);

    private JsonObject Row(SecretRecord file) => new()
    {
        ["ID"] = file.Id.ToString(),
        ["Name"] = file.Name,
        ["CreatedAt"] = HumanText.Ago(file.Meta.CreatedAt, Context.Time),
        ["UpdatedAt"] = HumanText.Ago(file.Meta.UpdatedAt, Context.Time),
        ["Labels"] = HumanText.Labels(file.Labels),
    };
}

/// <summary><c>secret inspect</c> and <c>config inspect</c>: a config's content is in base64, as in Docker, or plain with <c>--pretty</c>.</summary>
internal sealed class SecretInspectCommand : CliCommand
{
    private readonly SecretKind _kind;
    private readonly Option<string> _format;
    private readonly Option<bool> _pretty;
    private readonly Argument<string[]> _names;

    public SecretInspectCommand(CliContext context, SecretKind kind)
        : base(context, "inspect", kind == SecretKind.Secret
            ? "Show detailed information about secrets, without their contents"
            : "Show detailed information about configs")
    {
        _kind = kind;
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Spec.Name}}'", "-f");
        _pretty = Switch("--pretty", "Print human-readable text instead of JSON");
        _names = OneOrMore(
            SecretReferenceSyntax.Name(kind).ToUpperInvariant(), $"Name, id or id prefix of a {SecretReferenceSyntax.Name(kind)}");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool isPretty = flags.GetValue(_pretty);
        List<JsonObject> files = [];
        foreach (string name in flags.GetRequiredValue(_names)) files.Add(Json(await daemon.GetFileAsync(_kind, name, ct), isPretty));
        if (isPretty) await PrettyText.WriteAsync(Output, files, text: SecretJson.Data);
        else await InspectFormat.WriteAsync(Output, flags.GetValue(_format), files);
    }

    private static JsonObject Json(SecretRecord file, bool isPretty)
    {
        JsonObject json = SecretJson.Of(file);
        if (isPretty && file.Kind == SecretKind.Config) json["Spec"]![SecretJson.Data] = Encoding.UTF8.GetString(file.Content.AsSpan());
        return json;
    }
}

/// <summary><c>secret rm</c> and <c>config rm</c>: remove secrets or configs that no service uses.</summary>
internal sealed class SecretRemoveCommand : CliCommand
{
    private readonly SecretKind _kind;
    private readonly Argument<string[]> _names;

    public SecretRemoveCommand(CliContext context, SecretKind kind)
        : base(context, "rm", $"Remove {SecretReferenceSyntax.Name(kind)}s that no service uses", "remove") =>
        (_kind, _names) = (kind, OneOrMore(
            SecretReferenceSyntax.Name(kind).ToUpperInvariant(), $"Name, id or id prefix of a {SecretReferenceSyntax.Name(kind)}"));

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        await ForEachAsync(flags.GetRequiredValue(_names), RemoveAsync, ct);

        async Task RemoveAsync(string name)
        {
            string fileId = (await daemon.GetFileAsync(_kind, name, ct)).Id.ToString();
            await daemon.ChangeAsync(
                id => daemon.Control.RemoveFileAsync(
                    new RemoveFileRequest { RequestId = id, Kind = _kind.ToProto(), FileId = fileId }, daemon.Soon(ct)),
                ct);
            await Output.WriteLineAsync(name);
        }
    }
}
