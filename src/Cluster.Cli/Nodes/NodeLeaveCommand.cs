using Cluster.Api.V1;

namespace Cluster.Cli.Nodes;

/// <summary><c>node leave</c>: takes this machine out of its cluster.</summary>
internal sealed class NodeLeaveCommand : CliCommand
{
    private readonly Option<bool> _force;

    public NodeLeaveCommand(CliContext context)
        : base(context, "leave", "Leave the cluster, after this node's tasks have moved to other nodes") =>
        _force = Switch(
            "--force", "Leave immediately, even as the last manager, in which case the cluster state is lost; volumes and images stay", "-f");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LeaveRequest request = new() { Force = flags.GetValue(_force) };
        await daemon.CallAsync(() => daemon.Node.LeaveAsync(request, cancellationToken: ct));
        await Output.WriteLineAsync("This node left the cluster.");
        await Output.FlushAsync(ct);
        await Context.Error.WriteLineAsync(LostLabels.AtLeave);
    }
}
