using Cluster.Api.V1;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume adopt</c>: lets waiting services use a volume that is not the data they expect.</summary>
internal sealed class VolumeAdoptCommand : CliCommand
{
    private readonly Option<string> _node;
    private readonly Option<string> _formerNode;
    private readonly Argument<string> _volume;

    public VolumeAdoptCommand(CliContext context)
        : base(
            context,
            "adopt",
            "Start the services that wait for a volume with the one on a node, even if its data is older or different"
        )
    {
        _node = Text("--node", "Node that has the volume to use: its name, id, id prefix or 'self' (required)");
        _formerNode = Text("--former-node", "Node on which the services expect their data, if there are several");
        _volume = One("VOLUME", "Volume name, or the source of a bind mount whose files you have moved");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_volume);
        string node = flags.GetValue(_node)
            ?? throw new CliException($"--node is missing: 'cluster volume ls' shows which nodes have a volume {name}");
        AdoptVolumeRequest request = new()
        {
            Name = name,
            Node = await VolumeCopyFlags.FindNodeAsync(daemon, node, ct),
            FormerNode = flags.GetValue(_formerNode) ?? "",
        };
        AdoptVolumeResponse response = await daemon.CallAsync(() =>
            daemon.Control.AdoptVolumeAsync(request, daemon.Soon(ct))
        );
        await Output.WriteLineAsync(name);
        await Output.FlushAsync(ct);
        foreach (string service in response.Services)
        {
            await Context.Error.WriteLineAsync(
                $"service {service} now uses {Model.Volumes.MountData.Describe(name)} on {node}"
            );
        }
    }
}
