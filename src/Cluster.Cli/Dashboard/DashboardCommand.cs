using System.Net;
using Cluster.Api.V1;
using Cluster.Dashboard;

namespace Cluster.Cli.Dashboard;

/// <summary>
/// <c>dashboard</c>: serves the web dashboard to a local browser, with the invoking user's permissions, until Ctrl-C.
/// </summary>
internal sealed class DashboardCommand : CliCommand
{
    private readonly Option<int?> _port = new("--port") { Description = "Port to serve the dashboard on, at 127.0.0.1 (default: a free port)" };

    public DashboardCommand(CliContext context)
        : base(context, "dashboard", "Serve the dashboard to a browser on this machine, with your permissions, until Ctrl-C") => Add(_port);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        // Report missing access here rather than in the browser.
        await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new GetClusterRequest(), daemon.Soon(ct)));
        using PageServer server = PageServer.Open(flags.GetValue(_port), Context.Time);
        PageAddress address = new(server.Port, Context.Ids.Next());
        await Output.WriteLineAsync(address.ToString());
        await Output.FlushAsync(ct);
        await Context.Error.WriteLineAsync(
            "Open this address in a browser on this machine. Anyone who has it has your permissions, until Ctrl-C. "
                + $"From another machine, first: ssh -L {server.Port}:{PageAddress.Host}:{server.Port} THIS-MACHINE");
        PageSite site = new(Context.Time, () => ConnectionChoice.Open(flags, Context), ErrorText.Describe, daemon.Person)
        {
            RunCommand = (arguments, output, errors, ending) => CliProgram.RunAsync(
                [.. arguments, .. ConnectionChoice.Repeat(flags)],
                new CliContext { RawOutput = output, RawError = errors, Environment = Context.Environment, Time = Context.Time },
                ending),
        };
        await server.RunAsync((exchange, ending) => AnswerAsync(exchange, address, site, ending), ct);
    }

    private static Task AnswerAsync(SocketExchange exchange, PageAddress address, PageSite site,
        CancellationToken ct) =>
        address.PathOf(exchange) is { } path
            ? site.AnswerAsync(exchange, PageAddress.OriginOf(exchange), path, ct)
            : exchange.RefuseAsync(
                HttpStatusCode.Forbidden,
                "this is not the address that 'cluster dashboard' printed: use that address", ct);
}
