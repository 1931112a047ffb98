using Cluster.Api.V1;

namespace Cluster.Cli.Services;

/// <summary><c>service logs</c>: prints the logs of a service or of one task.</summary>
internal sealed class ServiceLogsCommand : CliCommand
{
    private readonly LogSearchFlags _search;
    private readonly Option<bool> _removed;
    private readonly Option<bool> _timestamps;
    private readonly Option<bool> _details;
    private readonly Option<bool> _raw;
    private readonly Option<bool> _noTaskIds;
    private readonly Option<bool> _noResolve;
    private readonly Option<bool> _noTrunc;
    private readonly Argument<string> _target;

    public ServiceLogsCommand(CliContext context)
        : base(context, "logs", "Show the logs of a service or task")
    {
        _search = new LogSearchFlags(this);
        _removed = Switch("--removed", "Also show the logs of removed services that had the same name");
        _timestamps = Switch("--timestamps", "Show timestamps", "-t");
        _details = Switch("--details", "Show the labels and variables of each container selected by --log-opt labels=... and env=...");
        _raw = Switch("--raw", "Print only the lines, without the names of tasks");
        _noTaskIds = Switch("--no-task-ids", "Do not include task ids");
        _noResolve = Switch("--no-resolve", "Show ids instead of names");
        _noTrunc = Switch("--no-trunc", "Do not truncate ids");
        FormatsReport("{{.Node}} {{.Message}}");
        _target = One("SERVICE|TASK", "Service name or id, or task id, also of a removed one");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SubscribeLogsRequest request = _search.Read(flags, Context.Time);
        ServiceLogs logs = new(Context, daemon, new LogText(Context, Report, flags.GetValue(_timestamps), flags.GetValue(_details)))
        {
            IncludesRemoved = flags.GetValue(_removed),
            IsRaw = flags.GetValue(_raw) && !Report.IsRequested,
            NoTaskIds = flags.GetValue(_noTaskIds),
            NoResolve = flags.GetValue(_noResolve),
            NoTrunc = flags.GetValue(_noTrunc),
        };
        string target = flags.GetRequiredValue(_target);
        await PrintAsync(ending => logs.PrintAsync(target, request, ending), isEndless: request.Follow, ct);
    }
}
