using Cluster.Api.V1;
using Cluster.Cli.Services;
using Cluster.Client.Stacks;
using Grpc.Core;

namespace Cluster.Cli.Stacks;

/// <summary>
/// <c>stack logs</c>: the output of all services of a stack in one stream, as <c>docker compose logs</c>.
/// </summary>
internal sealed class StackLogsCommand : CliCommand
{
    private readonly LogSearchFlags _search;
    private readonly Option<bool> _removed, _timestamps, _raw, _noTaskIds;
    private readonly Argument<string> _stack;
    private readonly Argument<string[]> _services;

    public StackLogsCommand(CliContext context)
        : base(context, "logs", "Show the logs of a stack")
    {
        _search = new LogSearchFlags(this);
        _removed = Switch("--removed", "Also show the logs of the stack's removed services");
        _timestamps = Switch("--timestamps", "Show timestamps", "-t");
        _raw = Switch("--raw", "Print only the lines, without the names of tasks");
        _noTaskIds = Switch("--no-task-ids", "Do not include task ids");
        FormatsReport("{{.Service}} {{.Message}}");
        _stack = One("STACK", "Stack name, id or id prefix, or the name of a removed stack");
        _services = Added(new Argument<string[]>("SERVICE")
        {
            Description = "Show only these services, with or without the stack name prefix (default: all)",
            Arity = ArgumentArity.ZeroOrMore,
        });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SubscribeLogsRequest request = _search.Read(flags, Context.Time);
        ServiceLogs logs = new(Context, daemon, new LogText(Context, Report, flags.GetValue(_timestamps), hasDetails: false))
        {
            IsRaw = flags.GetValue(_raw) && !Report.IsRequested,
            NoTaskIds = flags.GetValue(_noTaskIds),
            IncludesRemoved = flags.GetValue(_removed),
        };
        string name = flags.GetRequiredValue(_stack);
        string[] wanted = flags.GetValue(_services) ?? [];
        await PrintAsync(ending => PrintStackAsync(daemon, logs, name, wanted, request, ending), isEndless: request.Follow, ct);
    }

    private static async Task PrintStackAsync(
        DaemonConnection daemon, ServiceLogs logs, string name, string[] wanted, SubscribeLogsRequest request, CancellationToken ct)
    {
        Stack stack;
        try
        {
            stack = await daemon.GetStackAsync(name, ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            SelectRemoved(request, name, wanted);
            if (await logs.TryPrintRemovedAsync(request, ct)) return;
            throw;
        }

        Service[] all = [.. (await daemon.ListStackServicesAsync(stack, ct)).Select(static row => row.Service)
            .OrderBy(static service => service.Spec.Name, StringComparer.Ordinal)];
        Service[] services = wanted.Length == 0 ? all : [.. wanted.Select(Find).OfType<Service>().Distinct()];
        string? missing = Array.Find(wanted, service => Find(service) is null);
        if (missing is not null && !logs.IncludesRemoved) throw NoSuchService(missing, ", or add --removed");
        if (logs.IncludesRemoved) SelectRemoved(request, stack.Name, wanted);
        if (services.Length > 0)
        {
            await logs.PrintAsync(services, request, ct);
            return;
        }

        bool hasLogs = logs.IncludesRemoved && await logs.TryPrintRemovedAsync(request, ct);
        if (missing is not null && !hasLogs) throw NoSuchService(missing, "");

        Service? Find(string service) =>
            Array.Find(all, one => one.Spec.Name == $"{stack.Name}_{service}") ?? Array.Find(all, one => one.Spec.Name == service);

        CliException NoSuchService(string service, string advice) =>
            new($"stack {stack.Name} has no service {service}: see 'cluster stack services {stack.Name}'{advice}");
    }

    private static void SelectRemoved(SubscribeLogsRequest request, string stack, string[] wanted)
    {
        request.Search.Stack = stack;
        request.Search.Names.Add(wanted.SelectMany(service => (string[])[$"{stack}_{service}", service]));
    }
}
