using Cluster.Api.V1;
using Cluster.Cli.Services;

namespace Cluster.Cli.Stacks;

/// <summary>
/// <c>stack logs</c>: the output of all services of a stack in one stream, as <c>docker compose logs</c>.
/// </summary>
internal sealed class StackLogsCommand : CliCommand
{
    private readonly Option<bool> _follow, _timestamps, _raw, _noTaskIds;
    private readonly Option<string> _tail, _since;
    private readonly Argument<string> _stack;
    private readonly Argument<string[]> _services;

    public StackLogsCommand(CliContext context)
        : base(context, "logs", "Show the logs of a stack")
    {
        _follow = Switch("--follow", "Follow log output until Ctrl-C", "-f");
        _tail = Text("--tail", "Number of lines to show from the end of each task's logs (default: all)", "-n");
        _since = Text("--since", $"Show logs since this time: {PointInTime.Forms}");
        _timestamps = Switch("--timestamps", "Show timestamps", "-t");
        _raw = Switch("--raw", "Print only the lines, without the names of tasks");
        _noTaskIds = Switch("--no-task-ids", "Do not include task ids");
        _stack = One("STACK", "Stack name, id or id prefix");
        _services = Added(new Argument<string[]>("SERVICE")
        {
            Description = "Show only these services, with or without the stack name prefix (default: all)",
            Arity = ArgumentArity.ZeroOrMore,
        });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SubscribeLogsRequest request = new()
        {
            Follow = flags.GetValue(_follow),
            Tail = LogText.Tail(flags.GetValue(_tail)),
            SinceTicks = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time).Ticks,
        };
        Service[] services =
            await ChooseAsync(daemon, flags.GetRequiredValue(_stack), flags.GetValue(_services) ?? [], ct);
        LogText text = new(Context, flags.GetValue(_timestamps), hasDetails: false);
        using SemaphoreSlim output = new(1);

        // Old lines are printed service by service. Followed streams are read at once; a failure ends all.
        int streams = request.Follow ? Math.Max(1, services.Length) : 1;
        await PrintAsync(
            ending => Parallel.ForEachAsync(
                services, new ParallelOptions { MaxDegreeOfParallelism = streams, CancellationToken = ending },
                ReadAsync),
            isEndless: request.Follow, ct);
        await text.EndAsync();

        async ValueTask ReadAsync(Service service, CancellationToken ending)
        {
            LogPrefixes prefixes = new(daemon, service, flags.GetValue(_noTaskIds), noResolve: false, noTrunc: false);
            Services.LogStream stream =
                new(Context, daemon, new SubscribeLogsRequest(request) { ServiceId = service.Id });
            await stream.ReadAsync(batch => WriteAsync(batch, prefixes, ending), ending);
        }

        async Task WriteAsync(LogBatch batch, LogPrefixes prefixes, CancellationToken ending)
        {
            await output.WaitAsync(ending);
            try
            {
                foreach (LogLine line in batch.Lines)
                    await text.WriteAsync(line, flags.GetValue(_raw) ? "" : await prefixes.OfAsync(line, ending));
                foreach (string note in batch.Notes)
                    await Context.Error.WriteLineAsync($"cluster: {Visible.Value(note)}");
                await Output.FlushAsync(ending);
            }
            finally
            {
                output.Release();
            }
        }
    }

    private static async Task<Service[]> ChooseAsync(
        DaemonConnection daemon, string name, string[] wanted, CancellationToken ct)
    {
        Stack stack = await daemon.GetStackAsync(name, ct);
        Service[] all = [.. (await daemon.ListStackServicesAsync(stack, ct)).Select(static row => row.Service)
            .OrderBy(static service => service.Spec.Name, StringComparer.Ordinal)];
        return wanted.Length == 0 ? all : [.. wanted.Select(Find).Distinct()];

        Service Find(string service) =>
            Array.Find(all, one => one.Spec.Name == $"{stack.Name}_{service}")
            ?? Array.Find(all, one => one.Spec.Name == service)
            ?? throw new CliException(
                $"stack {stack.Name} has no service {service}: see 'cluster stack services {stack.Name}'");
    }
}
