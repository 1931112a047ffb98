using Cluster.Api.V1;
using Cluster.Client.Volumes;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume move</c>: moves a volume to another node, together with its tasks.</summary>
internal sealed class VolumeMoveCommand : CliCommand
{
    private readonly Option<string> _node;
    private readonly Option<bool> _detach;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Argument<string> _volume;
    private readonly Argument<string> _target;

    public VolumeMoveCommand(CliContext context)
        : base(context, "move",
        "Move a volume and its tasks to another node: the data is copied while they run, and the final changes while they restart")
    {
        _node = Text("--node", VolumeCopyFlags.NodeHelp);
        _detach = Switch("--detach", "Do not wait until the volume has moved", "-d");
        Add(_timeout);
        _volume = One("VOLUME", "Volume name");
        _target = One("NODE", "Node name, id, id prefix or 'self'");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_volume);
        MoveManagedVolumeRequest request = new()
        {
            Name = name,
            Node = await VolumeCopyFlags.FindNodeAsync(daemon, flags.GetValue(_node), ct),
            TargetNode = await VolumeCopyFlags.FindNodeAsync(daemon, flags.GetRequiredValue(_target), ct),
        };
        ManagedVolume volume =
            (await daemon.CallAsync(() => daemon.Control.MoveManagedVolumeAsync(request, daemon.Soon(ct)))).Volume;
        await Output.WriteLineAsync(name);
        await Output.FlushAsync(ct);
        string target = volume.Move?.TargetNodeId ?? volume.WantedNodeId;
        if (target.Length == 0) await Context.Error.WriteLineAsync($"volume {name} is already on {volume.NodeName}");
        if (target.Length == 0 || flags.GetValue(_detach)) return;
        await WaitTimeout.WaitAsync(
            Context, flags.GetValue(_timeout), "the move: 'cluster events --filter type=volume' shows when it completes",
            ending => VolumeMoves.WaitAsync(daemon, Context, volume, target, ending), ct);
    }
}
