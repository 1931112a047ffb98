using Cluster.Api.V1;
using Cluster.Cli.Services;
using Grpc.Core;

namespace Cluster.Cli.Containers;

/// <summary><c>logs</c>: prints a container's output.</summary>
internal sealed class ContainerLogsCommand : CliCommand
{
    private readonly Option<bool> _follow;
    private readonly Option<string> _tail;
    private readonly Option<string> _since;
    private readonly Option<string> _until;
    private readonly Option<bool> _timestamps;
    private readonly Option<bool> _details;
    private readonly Argument<string> _container;

    public ContainerLogsCommand(CliContext context)
        : base(context, "logs", "Show the logs of a container on this machine, or of a service or task")
    {
        _follow = Switch("--follow", "Follow log output until the container exits", "-f");
        _tail = Text("--tail", "Number of lines to show from the end of the logs (default: all)", "-n");
        _since = Text("--since", $"Show logs since this time: {PointInTime.Forms}");
        _until = Text("--until", "Show logs before this time, in the same formats as --since");
        _timestamps = Switch("--timestamps", "Show timestamps", "-t");
        _details = Switch("--details", "Show the labels and variables selected by --log-opt labels=... and env=...");
        FormatsReport("{{.Time}} {{.Message}}");
        _container = One(ContainerText.OrService, ContainerText.OrServiceForm);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_container);
        LogText text = new(Context, Report, flags.GetValue(_timestamps), flags.GetValue(_details));
        if (await ExecTarget.IsOfClusterAsync(daemon, name, ct))
        {
            SubscribeLogsRequest ofService = new()
            {
                Follow = flags.GetValue(_follow),
                Tail = LogText.Tail(flags.GetValue(_tail)),
                SinceTicks = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time).Ticks,
                Search = new LogSearch { UntilTicks = PointInTime.Parse("--until", flags.GetValue(_until), Context.Time).Ticks },
            };
            await PrintAsync(ending => new ServiceLogs(Context, daemon, text).PrintAsync(name, ofService, ending), isEndless: ofService.Follow, ct);
            return;
        }

        ReadContainerLogsRequest request = new()
        {
            Container = name,
            Follow = flags.GetValue(_follow),
            Tail = LogText.Tail(flags.GetValue(_tail)),
            SinceTicks = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time).Ticks,
            UntilTicks = PointInTime.Parse("--until", flags.GetValue(_until), Context.Time).Ticks,
        };
        await PrintAsync(ending => PrintAsync(daemon, request, text, ending), isEndless: request.Follow, ct);
    }

    private static async Task PrintAsync(DaemonConnection daemon, ReadContainerLogsRequest request, LogText text, CancellationToken ct)
    {
        LogOrigin origin = new() { Container = request.Container };
        using AsyncServerStreamingCall<LogBatch> reading = daemon.Containers.ReadContainerLogs(request, cancellationToken: ct);
        try
        {
            await foreach (LogBatch batch in reading.ResponseStream.ReadAllAsync(ct))
            {
                foreach (LogLine line in batch.Lines) await text.WriteAsync(line, origin);
                await text.FlushAsync();
            }
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
        finally
        {
            await text.EndAsync();
        }
    }
}
