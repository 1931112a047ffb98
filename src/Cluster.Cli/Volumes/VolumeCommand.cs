using Cluster.Client.Volumes;

namespace Cluster.Cli.Volumes;

/// <summary>A command for a volume on any node.</summary>
internal abstract class VolumeCommand : CliCommand
{
    protected VolumeCommand(CliContext context, string name, string description, params string[] aliases)
        : base(context, name, description, aliases) =>
        NodeFlag = Text("--node", "Node of the volume; required when several nodes have a volume of this name");

    protected Option<string> NodeFlag { get; }

    protected Argument<string?> Optional(string name, string description) =>
        Added(new Argument<string?>(name) { Description = description, Arity = ArgumentArity.ZeroOrOne });

    /// <summary>Returns null if the name does not mean a volume of a CSI driver.</summary>
    protected Task<Model.Csi.CsiVolume?> FindCsiAsync(
        ParseResult flags,
        DaemonConnection daemon,
        string name,
        CancellationToken ct
    ) => VolumeNode.FindCsiAsync(daemon, name, flags.GetValue(NodeFlag), ct);

    protected Task<List<VolumeNode>> ListNodesAsync(
        ParseResult flags,
        DaemonConnection daemon,
        string volume,
        bool withSize,
        CancellationToken ct
    ) =>
        VolumeNode.ListAsync(
            daemon,
            new()
            {
                Volume = volume,
                Node = flags.GetValue(NodeFlag) ?? "",
                WithSize = withSize,
            },
            ct
        );
}
