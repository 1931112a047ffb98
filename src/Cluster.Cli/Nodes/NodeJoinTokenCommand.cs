using Cluster.Api.V1;

namespace Cluster.Cli.Nodes;

/// <summary><c>node join-token</c>: shows the token that another machine needs to join.</summary>
internal sealed class NodeJoinTokenCommand : CliCommand
{
    private readonly Option<bool> _quiet;
    private readonly Option<bool> _rotate;
    private readonly Argument<string> _role;

    public NodeJoinTokenCommand(CliContext context)
        : base(context, "join-token", "Show the command that joins another machine to this cluster as a worker or manager")
    {
        _quiet = Switch("--quiet", "Print only the token", "-q");
        _rotate = Switch("--rotate", "Rotate the token; the old one stops working");
        FormatsReport("{{.Token}} {{.Address}}");
        _role = One("ROLE", "worker or manager");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        NodeRole role = NodeText.ParseRole(flags.GetRequiredValue(_role));
        bool rotate = flags.GetValue(_rotate);
        GetJoinTokensResponse tokens = rotate
            ? await daemon.ChangeAsync(
                id => daemon.Control.RotateJoinTokenAsync(new RotateJoinTokenRequest { RequestId = id, Role = role }, daemon.Soon(ct)), ct)
            : await daemon.CallAsync(() => daemon.Control.GetJoinTokensAsync(new GetJoinTokensRequest(), daemon.Soon(ct)));
        string token = role == NodeRole.Worker ? tokens.Worker : tokens.Manager;
        if (flags.GetValue(_quiet) || Report.IsRequested)
        {
            JsonObject json = new() { ["Role"] = role.ToString().ToLowerInvariant(), ["Token"] = token, ["Address"] = tokens.ManagerAddress };
            await Report.WriteAsync(json, token);
            return;
        }

        if (rotate) await Output.WriteLineAsync($"The {(role == NodeRole.Worker ? "worker" : "manager")} token was rotated.\n");
        await Output.WriteLineAsync($"""
            To add a {(role == NodeRole.Worker ? "worker" : "manager")} to this cluster, run this on the other machine:

                cluster node join --token {token} {tokens.ManagerAddress}

            """);
    }
}
