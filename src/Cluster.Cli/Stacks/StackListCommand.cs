using Cluster.Api.V1;

namespace Cluster.Cli.Stacks;

/// <summary><c>stack ls</c>: lists stacks.</summary>
internal sealed class StackListCommand : CliCommand
{
    private static readonly ListFormat Format = new([new("Name", "NAME"), new("Services", "SERVICES")], "{{.Name}}\t{{.Services}}");

    private readonly Option<string> _format;

    public StackListCommand(CliContext context)
        : base(context, "ls", "List stacks and their numbers of services", "list") =>
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Services}}'");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        IReadOnlyList<StackSummary> stacks = await daemon.ListStacksAsync(ct);
        IEnumerable<JsonObject> rows = stacks.OrderBy(row => row.Stack.Name, StringComparer.Ordinal)
            .Select(row => new JsonObject { ["Name"] = row.Stack.Name, ["Services"] = row.Services });
        await Format.WriteAsync(Output, flags.GetValue(_format), quiet: false, rows);
    }
}
