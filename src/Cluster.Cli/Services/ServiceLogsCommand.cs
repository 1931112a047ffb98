using Cluster.Api.V1;

namespace Cluster.Cli.Services;

/// <summary><c>service logs</c>: prints the logs of a service or of one task.</summary>
internal sealed class ServiceLogsCommand : CliCommand
{
    private readonly Option<bool> _follow;
    private readonly Option<string> _tail;
    private readonly Option<string> _since;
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
        _follow = Switch("--follow", "Follow log output until Ctrl-C", "-f");
        _tail = Text("--tail", "Number of lines to show from the end of each task's logs (default: all)", "-n");
        _since = Text("--since", $"Show logs since this time: {PointInTime.Forms}");
        _timestamps = Switch("--timestamps", "Show timestamps", "-t");
        _details = Switch("--details", "Show the labels and variables of each container selected by --log-opt labels=... and env=...");
        _raw = Switch("--raw", "Print only the lines, without the names of tasks");
        _noTaskIds = Switch("--no-task-ids", "Do not include task ids");
        _noResolve = Switch("--no-resolve", "Show ids instead of names");
        _noTrunc = Switch("--no-trunc", "Do not truncate ids");
        _target = One("SERVICE|TASK", "Service name or id, or task id");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SubscribeLogsRequest request = new()
        {
            Follow = flags.GetValue(_follow),
            Tail = LogText.Tail(flags.GetValue(_tail)),
            SinceTicks = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time).Ticks,
        };
        ServiceLogs logs = new(Context, daemon, new LogText(Context, flags.GetValue(_timestamps), flags.GetValue(_details)))
        {
            IsRaw = flags.GetValue(_raw),
            NoTaskIds = flags.GetValue(_noTaskIds),
            NoResolve = flags.GetValue(_noResolve),
            NoTrunc = flags.GetValue(_noTrunc),
        };
        string target = flags.GetRequiredValue(_target);
        await PrintAsync(ending => logs.PrintAsync(target, request, ending), isEndless: request.Follow, ct);
    }
}
