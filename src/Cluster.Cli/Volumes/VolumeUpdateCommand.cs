using Cluster.Api.V1;
using Cluster.Cli.Csi;
using Cluster.Client.Volumes;
using CopyPolicy = Cluster.Model.Volumes.CopyPolicy;
using SizeLimit = Cluster.Model.Volumes.SizeLimit;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume update</c>: changes the size limit of a volume, how many copies it has, and how often they are made.</summary>
internal sealed class VolumeUpdateCommand : CliCommand
{
    private const string SizeIsLocal = "--size is for local volumes: --required-bytes expands the volume of a CSI driver";

    private readonly CsiUpdateFlags _csi;
    private readonly VolumeCopyFlags _copies;
    private readonly Option<string> _size;
    private readonly Argument<string> _volume;

    public VolumeUpdateCommand(CliContext context)
        : base(context, "update",
            "Update the size limit and replication settings of a local volume, or the availability and size of a CSI driver's volume")
    {
        _copies = new VolumeCopyFlags(this, isUpdate: true);
        _size = Text("--size", $"Size limit, such as 10G; 0 for none; '{SizeLimit.Default}' reverts to the volume's option size");
        _csi = new CsiUpdateFlags(this);
        _volume = One("VOLUME", "Volume name");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_volume);
        string? size = flags.GetValue(_size);
        if (_csi.AreGiven(flags))
        {
            if (_copies.AreGiven(flags)) throw new CliException(CsiUpdateFlags.NoCopies);
            if (size is not null) throw new CliException(SizeIsLocal);
            await _csi.UpdateAsync(name, flags, daemon, Context, ct);
            return;
        }

        _copies.Validate(flags);
        if (size is not null) await LimitAsync(name, size, _copies.NodeOf(flags), daemon, ct);
        if (size is null || _copies.AreGiven(flags)) await _copies.UpdateAsync(name, flags, daemon, Context, ct);
        else await Output.WriteLineAsync(name);
    }

    private static async Task LimitAsync(string name, string size, string? node, DaemonConnection daemon, CancellationToken ct)
    {
        if (size != SizeLimit.Default) SizeLimit.Parse(size).OrFail();
        if (await VolumeNode.FindCsiAsync(daemon, name, node, ct) is not null) throw new CliException(SizeIsLocal);
        VolumeNode home = await VolumeNode.FindAsync(daemon, name, snapshot: null, node, ct);
        await home.AskAsync(new VolumeRequest { Action = VolumeAction.Limit, Volume = name, SizeLimit = size }, ct);
    }
}

/// <summary>The flags of <c>volume create</c> and <c>volume update</c> that ask for copies.</summary>
internal sealed class VolumeCopyFlags
{
    public const string NodeHelp = "Node of the volume; required when several nodes have a volume of this name";

    private const string Inherit = "default";

    private readonly Option<string> _copies = new("--copies");
    private readonly Option<string> _every = new("--copies-every", "--every");
    private readonly Option<string> _node = new("--node") { Description = NodeHelp };

    public VolumeCopyFlags(Command command, bool isUpdate)
    {
        string back = isUpdate ? $"; '{Inherit}' reverts to the service or cluster setting" : "";
        _copies.Description =
            $"Number of nodes that store the volume, 1 to {CopyPolicy.MaxCopies}; with 2, its service survives the loss of a node{back}";
        _every.Description =
            $"Replication interval; changes since the last replication are lost if the node fails (default: 1m){back}";
        command.Add(_copies);
        command.Add(_every);
        if (isUpdate) command.Add(_node);
    }

    public bool AreGiven(ParseResult flags) =>
        flags.GetValue(_copies) is not null || flags.GetValue(_every) is not null;

    public string? NodeOf(ParseResult flags) => flags.GetValue(_node);

    /// <exception cref="CliException">A value is not allowed.</exception>
    public void Validate(ParseResult flags) => Read("", flags);

    public async Task UpdateAsync(string name, ParseResult flags, DaemonConnection daemon, CliContext context,
        CancellationToken ct)
    {
        if (!AreGiven(flags)) throw new CliException("nothing to update: give --size, --copies or --copies-every");
        UpdateManagedVolumeRequest request = Read(name, flags);
        request.Node = await FindNodeAsync(daemon, flags.GetValue(_node), ct);
        await SendAsync(request, daemon, context, ct);
    }

    /// <summary>
    /// Creates the volume on this node, unless another node has it with copies, and asks for its copies.
    /// </summary>
    public async Task CreateAsync(
        CreateVolumeRequest volume, ParseResult flags, DaemonConnection daemon, CliContext context,
            CancellationToken ct)
    {
        UpdateManagedVolumeRequest request = Read(volume.Name, flags);
        if (volume.Storage is not null)
            throw new CliException("a volume with --opt mounts other storage, which the cluster does not copy");
        if (request.Copies == 0) throw new CliException("--copies-every needs --copies");

        // Both calls fail on a node that is no manager, before anything is created.
        IReadOnlyList<ManagedVolumeState> known = await VolumeMoves.ListAsync(daemon, new() { Name = volume.Name }, ct)
            ?? throw new CliException(Model.FeatureLevels.TooLow("volumes cannot have copies").Message);
        if (!known.Any(static state => state.Volume.Policy?.Copies > 1))
        {
            (request.Node, request.Created) = (await FindNodeAsync(daemon, "self", ct), true);
            await daemon.CallAsync(() => daemon.Volumes.CreateVolumeAsync(volume, daemon.Soon(ct)));
        }

        await SendAsync(request, daemon, context, ct);
    }

    /// <summary>The leader would take "self" for its own node.</summary>
    public static async Task<string> FindNodeAsync(DaemonConnection daemon, string? node, CancellationToken ct) =>
        node == "self"
        ? (await daemon.CallAsync(
        () => daemon.Control.GetNodeAsync(new GetNodeRequest { Node = node }, daemon.Soon(ct)))).Node.Id
        : node ?? "";

    private UpdateManagedVolumeRequest Read(string name, ParseResult flags)
    {
        string? copies = flags.GetValue(_copies), every = flags.GetValue(_every);
        CopyPolicy policy = CopyPolicy.Parse(copies == Inherit ? null : copies, every == Inherit ? null : every)
            .OrFail();
        UpdateManagedVolumeRequest request = new() { Name = name };
        if (copies is not null) request.Copies = policy.Copies;
        if (every is not null) request.EveryTicks = policy.Every.Ticks;
        return request;
    }

    private static async Task SendAsync(UpdateManagedVolumeRequest request, DaemonConnection daemon, CliContext context,
        CancellationToken ct)
    {
        ManagedVolume volume =
            (await daemon.CallAsync(() => daemon.Control.UpdateManagedVolumeAsync(request, daemon.Soon(ct)))).Volume;
        await context.Output.WriteLineAsync(request.Name);
        if (volume.Policy.Copies < 2) return;
        await context.Output.FlushAsync(ct);
        List<Node> nodes = await daemon.ListNodesAsync(ct);
        if (nodes.Find(node => node.Id == volume.NodeId)?.Description.SnapshotLack is { Length: > 0 } lack)
            await context.Error.WriteLineAsync(
                $"no copies are made while the volume is on {volume.NodeName}, which cannot take snapshots: {lack}");
        if (nodes.Count(static node => node.Description.CopiesVolumes) is var able && able < volume.Policy.Copies)
            await context.Error.WriteLineAsync(
                $"only {able} of {volume.Policy.Copies} copies are made until more nodes of this version join");
        if (nodes.Count(static node => node.Manager is not null) < 3)
            await context.Error.WriteLineAsync(
                "tasks with this volume stop while the managers have no quorum: three managers survive the loss of one");
    }
}
