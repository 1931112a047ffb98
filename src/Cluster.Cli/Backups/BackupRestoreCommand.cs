using Cluster.Api.V1;
using Cluster.Cli.Nodes;
using Grpc.Core;

namespace Cluster.Cli.Backups;

/// <summary>
/// <c>backup restore</c>: makes this machine the cluster's only manager, with the state from the backup.
/// </summary>
internal sealed class BackupRestoreCommand : BackupReadCommand
{
    private const int PartBytes = 256 << 10;

    private readonly Option<string> _name;
    private readonly Option<string> _advertise;
    private readonly Option<string> _listen;
    private readonly Option<string> _dataPath;

    public BackupRestoreCommand(CliContext context)
        : base(context, "restore", "Restore a cluster from a backup, with this machine as its only manager; "
            + "nodes that know its address reconnect automatically")
    {
        _name = Text("--name", "Name of this node in the cluster (default: its host name); it must be unique");
        _advertise = Text(
            "--advertise-addr", "Address or network device at which other nodes reach this one, as ADDRESS[:PORT] (default: detected, port 2377)");
        _listen = Text("--listen-addr", "Address or network device to listen on, as ADDRESS[:PORT] (default: 0.0.0.0:2377)");
        _dataPath = Text("--data-path-addr", NodeInitCommand.DataPathHelp);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        BackupFile backup = await OpenAsync(flags, ct);
        backup.Check(ct);
        await using Stream content = backup.OpenContent();
        RestoreRequest settings = new()
        {
            Name = flags.GetValue(_name) ?? "",
            AdvertiseAddress = flags.GetValue(_advertise) ?? "",
            ListenAddress = flags.GetValue(_listen) ?? "",
            DataPathAddress = flags.GetValue(_dataPath) ?? "",
        };
        using AsyncClientStreamingCall<RestoreRequest, InitResponse> call = daemon.Node.Restore(cancellationToken: ct);
        InitResponse response = await Upload.SendAsync(
            daemon, call, content, PartBytes, part => new RestoreRequest(settings) { Data = part }, ct);
        await Output.WriteLineAsync($"Cluster restored: this node ({response.NodeId}) is its only manager, at {response.ManagerAddress}.");
        await Output.FlushAsync(ct);
        await Context.Error.WriteLineAsync(
            $"The other nodes look for the old managers' addresses. Unless {response.ManagerAddress} is one of them, "
                + "each node must join again:\n"
                + "  here:         cluster node rm --force NODE    (prints how to add its labels again)\n"
                + "  on the node:  cluster node leave --force      (stops its tasks)\n"
                + "  on the node:  the command that 'cluster node join-token worker' prints here\n"
                + "Start the old managers one at a time: together they would restore the old cluster's quorum. Each returns as a worker.\n"
                + "For about 20 seconds, lists still show the nodes and tasks of the backup. "
                + "If this machine was a node before, remove its old entry (such as m1-2) with 'cluster node rm'.");
    }
}
