using Cluster.Api.RouteLogs;
using Cluster.Api.V1;

namespace Cluster.Cli.RouteLogs;

/// <summary><c>route logs</c>: prints the access logs of all nodes.</summary>
internal sealed class RouteLogsCommand : CliCommand
{
    private readonly Option<bool> _follow;
    private readonly Option<string> _tail;
    private readonly Option<string> _since;
    private readonly Option<string> _until;
    private readonly Option<string[]> _statuses;
    private readonly Option<string[]> _services;
    private readonly Option<string[]> _nodes;
    private readonly Argument<string> _host;

    public RouteLogsCommand(CliContext context)
        : base(
            context,
            "logs",
            "Show the access log of all nodes, with the reason for each response that a proxy made itself"
        )
    {
        _follow = Switch("--follow", "Follow log output until Ctrl-C", "-f");
        _tail = Text(
            "--tail",
            $"Number of the latest matching entries to show, at most {RouteLogFilter.MaxTail} (default: all)",
            "-n"
        );
        _since = Text("--since", $"Show entries since this time: {PointInTime.Forms}");
        _until = Text("--until", "Show entries before this time, in the same formats as --since");
        _statuses = Texts(
            "--status",
            "Show only these statuses: 502, 5xx, 400-403, or error for 4xx, 5xx and failed connections"
        );
        _services = Texts("--service", "Show only the entries of these services");
        _nodes = Texts("--node", "Show only the entries of these nodes' proxies");
        FormatsReport("{{.Client}} {{.Status}} {{.Path}}");
        _host = One("HOST", "A host name, a wildcard such as '*.example.org', or tcp:PORT (default: all)");
        _host.Arity = ArgumentArity.ZeroOrOne;
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SubscribeRouteLogsRequest request = ReadRequest(flags);
        RouteLogStream stream = new(Context, daemon, request);
        await PrintAsync(ending => stream.ReadAsync(WriteAsync, ending), isEndless: request.Follow, ct);

        async Task WriteAsync(RouteLogBatch batch)
        {
            foreach (RouteLogEntry entry in batch.Entries)
            {
                await (
                    Report.IsRequested
                        ? Report.WriteAsync(RouteLogFormat.ToJson(entry))
                        : Output.WriteLineAsync(RouteLogFormat.ToLine(entry))
                );
            }

            await Report.FlushAsync();
            foreach (string warning in batch.Warnings)
            {
                await Context.Error.WriteLineAsync($"cluster: {Visible.Value(warning)}");
            }

            if (batch.Incomplete && !request.Follow)
            {
                ExitCode = 1;
            }
        }
    }

    private SubscribeRouteLogsRequest ReadRequest(ParseResult flags)
    {
        SubscribeRouteLogsRequest request = new()
        {
            Follow = flags.GetValue(_follow),
            Nodes = { ValuesOf(_nodes) },
            Selection = new()
            {
                Host = flags.GetValue(_host) ?? "",
                Statuses = { ValuesOf(_statuses) },
                Services = { ValuesOf(_services) },
                SinceTicks = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time).Ticks,
                UntilTicks = PointInTime.Parse("--until", flags.GetValue(_until), Context.Time).Ticks,
            },
        };
        if (LogText.Tail(flags.GetValue(_tail)) is >= 0 and var tail)
        {
            request.Tail = int.CreateSaturating(tail);
        }

        RouteLogFilter.Of(request).OrFail();
        return request;

        IEnumerable<string> ValuesOf(Option<string[]> option) =>
            (flags.GetValue(option) ?? []).SelectMany(static list => list.Split(',', StringSplitOptions.TrimEntries));
    }
}
