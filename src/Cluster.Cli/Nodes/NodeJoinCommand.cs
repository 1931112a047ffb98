using Cluster.Api.V1;
using Cluster.Client.Doctor;
using Cluster.Model.Tokens;

namespace Cluster.Cli.Nodes;

/// <summary><c>node join</c>: joins this machine to an existing cluster.</summary>
internal sealed class NodeJoinCommand : CliCommand
{
    private readonly Option<string> _token;
    private readonly Option<string> _name;
    private readonly Option<string> _advertise;
    private readonly Option<string> _listen;
    private readonly Option<string> _dataPath;
    private readonly Option<string> _availability;
    private readonly Argument<string[]> _managers;

    public NodeJoinCommand(CliContext context)
        : base(context, "join", "Join a cluster; 'cluster node join-token worker' on a manager prints the whole command")
    {
        _token = Text("--token", "Join token (required); '-' reads it from standard input");
        _token.Required = true;
        _name = Text("--name", "Name of this node in the cluster (default: its host name); it must be unique");
        _advertise = Text("--advertise-addr", "Address or network device at which other nodes reach this one, as ADDRESS[:PORT]");
        _listen = Text("--listen-addr", "Address or network device to listen on, as ADDRESS[:PORT]");
        _dataPath = Text("--data-path-addr", NodeInitCommand.DataPathHelp);
        _availability = Text("--availability", "Availability of the node: active (default), pause or drain");
        _managers = OneOrMore("HOST:PORT", "Manager address; several are tried in order");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string token = flags.GetRequiredValue(_token);
        if (token == "-") token = await Console.In.ReadLineAsync(ct) ?? "";
        JoinRequest request = new()
        {
            Token = JoinToken.Parse(token).OrFail().Reveal(),
            Managers = { flags.GetRequiredValue(_managers).Select(ManagerAddress.WithPort) },
            Name = flags.GetValue(_name) ?? "",
            AdvertiseAddress = flags.GetValue(_advertise) ?? "",
            ListenAddress = flags.GetValue(_listen) ?? "",
            DataPathAddress = flags.GetValue(_dataPath) ?? "",
            Availability = NodeText.ParseAvailability(flags.GetValue(_availability)),
        };
        await HostWarnings.WriteAsync(Context, daemon, ct);
        JoinResponse response = await daemon.CallAsync(() => daemon.Node.JoinAsync(request, cancellationToken: ct));
        await Output.WriteLineAsync(
            $"This node ({response.NodeId}) joined the cluster as a {(response.Role == NodeRole.Manager ? "manager" : "worker")}.");
    }
}
