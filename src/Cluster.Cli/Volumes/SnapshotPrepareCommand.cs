using Cluster.Api.V1;
using Cluster.Client.Volumes;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume snapshot prepare</c>: moves a plain volume into the pool.</summary>
internal sealed class SnapshotPrepareCommand : VolumeCommand
{
    private readonly Argument<string> _volume;

    public SnapshotPrepareCommand(CliContext context)
        : base(
            context,
            "prepare",
            "Move a volume into its node's pool, where snapshots and backups need no full copy; its tasks restart once"
        )
    {
        _volume = One("VOLUME", "Volume name");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string volume = flags.GetRequiredValue(_volume);
        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, null, flags.GetValue(NodeFlag), ct);
        if (node.Found.Lack.Length > 0)
        {
            throw new CliException($"snapshots on {node.Name} are always full copies, because {node.Found.Lack}");
        }

        VolumeRequest request = new() { Action = VolumeAction.Prepare, Volume = volume };
        if (!node.Found.Unprepared.Contains(volume))
        {
            // This changes nothing, but a node of the previous version, which lists no such volumes, refuses it.
            await node.AskAsync(request, ct);
            await Output.WriteLineAsync(volume);
            return;
        }

        VolumeReplacement replacement = new(Context, node, volume) { IsPlanned = true };
        await replacement.WhileStoppedAsync(() => node.AskAsync(request, ct), ct);
        await Output.WriteLineAsync(volume);
        await Output.FlushAsync(ct);
        await replacement.WaitAsync([], ct);
    }
}
