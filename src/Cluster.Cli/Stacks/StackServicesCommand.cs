using Cluster.Cli.Services;
using Cluster.Client.Stacks;

namespace Cluster.Cli.Stacks;

/// <summary><c>stack services</c>: lists a stack's services.</summary>
internal sealed class StackServicesCommand : CliCommand
{
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;
    private readonly Argument<string> _stack;

    public StackServicesCommand(CliContext context)
        : base(context, "services", "List the services of a stack and their numbers of running tasks")
    {
        _filter = Texts("--filter", "Show only services with key=value: id or name (prefix), label, mode", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Replicas}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
        _stack = One("STACK", "Stack name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ServiceTable.Filter(flags.GetValue(_filter) ?? []);
        Api.V1.Stack stack = await daemon.GetStackAsync(flags.GetRequiredValue(_stack), ct);
        await ServiceTable.WriteAsync(
            Output, await daemon.ListStackSummariesAsync(stack, ct), filter, flags.GetValue(_format), flags.GetValue(_quiet));
    }
}
