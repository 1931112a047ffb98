using Cluster.Api.V1;

namespace Cluster.Cli.Nodes;

/// <summary><c>node leave</c>: takes this machine out of its cluster.</summary>
internal sealed class NodeLeaveCommand : CliCommand
{
    private readonly Option<bool> _force;
    private readonly Option<bool> _yes;

    public NodeLeaveCommand(CliContext context)
        : base(context, "leave", "Leave the cluster, after this node's tasks have moved to other nodes")
    {
        _force = Switch(
            "--force", "Leave immediately, even as the last manager, in which case the cluster state is lost; volumes and images stay", "-f");
        _yes = Switch("--yes", "With --force on a manager: do not prompt for confirmation", "-y");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LeaveRequest request = new() { Force = flags.GetValue(_force) };
        if (request.Force && !flags.GetValue(_yes)) await ConfirmAsync(daemon, ct);
        await daemon.CallAsync(() => daemon.Node.LeaveAsync(request, cancellationToken: ct));
        await Output.WriteLineAsync("This node left the cluster.");
        await Output.FlushAsync(ct);
        await Context.Error.WriteLineAsync(LostLabels.AtLeave);
    }

    /// <summary>A manager cannot know that the others still have the state. A locked node is always a manager.</summary>
    private async Task ConfirmAsync(DaemonConnection daemon, CancellationToken ct)
    {
        if (!Confirmation.CanAsk(Context)) return;
        GetNodeStatusResponse status = await daemon.CallAsync(() => daemon.Node.GetStatusAsync(new(), daemon.Soon(ct)));
        if (status.Role != NodeRole.Manager && status.State != LocalNodeState.Locked) return;
        await Confirmation.AskAsync(
            Context,
            "This deletes the cluster state on this manager, with all services, secrets and keys. "
                + "Without another manager or a backup, the cluster is lost. Continue?",
            "deleted",
            ct);
    }
}
