using Cluster.Api.V1;
using Cluster.Cli.Csi;
using Cluster.Client.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume snapshot create</c>: keeps the files of a volume as they are now.</summary>
internal sealed class SnapshotCreateCommand : VolumeCommand
{
    private readonly Argument<string> _volume;
    private readonly Argument<string?> _name;
    private readonly Option<string[]> _options;

    public SnapshotCreateCommand(CliContext context)
        : base(context, "create",
            "Take a snapshot of a volume on its node; its containers are paused briefly")
    {
        _volume = One("VOLUME", "Volume name");
        _name = Optional("NAME", "Snapshot name (default: the date and time in UTC)");
        _options = Texts("--opt", "CSI: a snapshot parameter of the driver, as KEY=VALUE", "-o");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string volume = flags.GetRequiredValue(_volume);
        string name = flags.GetValue(_name) ?? VolumeSnapshotNames.Dated(Context.Time.GetUtcNow());
        if (await FindCsiAsync(flags, daemon, volume, ct) is { } csi)
        {
            await new CsiVolumeActions(daemon).CreateSnapshotAsync(csi, name, flags.GetValue(_options) ?? [], ct);
            await Output.WriteLineAsync(name);
            return;
        }

        if (flags.GetValue(_options) is { Length: > 0 }) throw new CliException($"--opt is for volumes of CSI drivers, and {volume} is not one");
        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, null, flags.GetValue(NodeFlag), ct);
        await node.AskAsync(new VolumeRequest { Action = VolumeAction.Take, Volume = volume, Snapshot = name }, ct);
        if (node.Found.Lack.Length > 0)
            await Context.Error.WriteLineAsync(
                $"note: the snapshot is a full copy, because on {node.Name} {node.Found.Lack}");
        await Output.WriteLineAsync(name);
    }
}

/// <summary><c>volume snapshot ls</c>: lists snapshots, oldest first.</summary>
internal sealed class SnapshotListCommand : VolumeCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "SNAPSHOT"), new("Name", "SNAPSHOT"), new("Volume", "VOLUME"), new("Node", "NODE"),
            new("Age", "TAKEN"),
            new("TakenAt", "TAKEN AT"), new("Size", "SIZE"),
        ],
        "{{.Volume}}\t{{.Name}}\t{{.Age}}\t{{.Size}}\t{{.Node}}");

    private readonly Argument<string?> _volume;
    private readonly Option<bool> _all, _quiet;
    private readonly Option<string> _format;

    public SnapshotListCommand(CliContext context)
        : base(context, "ls", "List the snapshots of volumes on all nodes", "list")
    {
        _volume = Optional("VOLUME", "Show only the snapshots of this volume");
        _all = Switch("--all", "Also list the snapshots that copies and moves use", "-a");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.TakenAt}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<VolumeNode> nodes =
            await ListNodesAsync(flags, daemon, flags.GetValue(_volume) ?? "", withSize: false, ct);
        await VolumeNode.WarnAsync(Context, nodes);
        IEnumerable<JsonObject> rows =
            nodes.SelectMany(static node => node.Found.Snapshots.Select(snapshot => (node, snapshot)))
            .Where(one => flags.GetValue(_all) || !VolumeSnapshotNames.IsCopy(one.snapshot.Name))
            .OrderBy(static one => one.snapshot.Volume, StringComparer.Ordinal)
            .ThenBy(static one => one.snapshot.TakenAtTicks)
            .Select(one => new JsonObject
            {
                ["ID"] = one.snapshot.Name,
                ["Name"] = one.snapshot.Name,
                ["Volume"] = one.snapshot.Volume,
                ["Node"] = one.node.Found.NodeName,
                ["Age"] = HumanText.Ago(new(one.snapshot.TakenAtTicks), Context.Time),
                ["TakenAt"] = HumanText.Rfc3339(new(one.snapshot.TakenAtTicks)),
                ["Size"] = HumanText.DecimalSize(one.snapshot.SizeBytes),
            });
        if (flags.GetValue(NodeFlag) is null)
            rows = rows.Concat(await CsiVolumeLists.SnapshotRowsAsync(daemon, Context, flags.GetValue(_volume) ?? "", ct));
        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), rows);
    }
}

/// <summary><c>volume snapshot rm</c>: removes snapshots.</summary>
internal sealed class SnapshotRemoveCommand : VolumeCommand
{
    private readonly Argument<string> _volume;
    private readonly Argument<string[]> _snapshots;

    public SnapshotRemoveCommand(CliContext context)
        : base(context, "rm", "Remove snapshots of a volume", "remove")
    {
        _volume = One("VOLUME", "Volume name");
        _snapshots = OneOrMore("SNAPSHOT", "Snapshot name");
    }

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ForEachAsync(flags.GetRequiredValue(_snapshots), async name =>
        {
            string volume = flags.GetRequiredValue(_volume);
            if (await FindCsiAsync(flags, daemon, volume, ct) is { } csi)
            {
                await new CsiVolumeActions(daemon).RemoveSnapshotAsync(csi, name, ct);
                await Output.WriteLineAsync(name);
                return;
            }

            VolumeNode node = await VolumeNode.FindAsync(daemon, volume, name, flags.GetValue(NodeFlag), ct);
            await node.AskAsync(
                new VolumeRequest { Action = VolumeAction.RemoveSnapshot, Volume = volume, Snapshot = name }, ct);
            await Output.WriteLineAsync(name);
        }, ct);
}

/// <summary><c>volume restore</c>: gives a volume, or a new one, the files of a snapshot.</summary>
internal sealed class VolumeRestoreCommand : VolumeCommand
{
    private readonly Argument<string> _volume, _snapshot;
    private readonly Option<string> _to;

    public VolumeRestoreCommand(CliContext context)
        : base(context, "restore",
            "Restore a volume from a snapshot; its tasks restart once, and its current files are kept as another snapshot")
    {
        _volume = One("VOLUME", "Volume name");
        _snapshot = One("SNAPSHOT", "Snapshot name from 'cluster volume snapshot ls'");
        _to = Text("--to", "Create a new volume with this name on the snapshot's node, and leave VOLUME unchanged");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        (string volume, string snapshot) = (flags.GetRequiredValue(_volume), flags.GetRequiredValue(_snapshot));
        if (await FindCsiAsync(flags, daemon, volume, ct) is { } csi)
        {
            await new CsiVolumeActions(daemon).RestoreAsync(csi, snapshot, flags.GetValue(_to), ct);
            await Output.WriteLineAsync(flags.GetValue(_to));
            return;
        }

        VolumeNode node = await VolumeNode.FindAsync(daemon, volume, snapshot, flags.GetValue(NodeFlag), ct);
        VolumeRequest request = new() { Action = VolumeAction.Restore, Volume = volume, Snapshot = snapshot };
        if (flags.GetValue(_to) is { } target)
            request.NewVolume = target.Length > 0 ? target : throw new CliException("--to is empty");
        else if (node.Find(volume) is not null) request.KeepAs = VolumeSnapshotNames.BeforeRestore(Context.Time.GetUtcNow());

        // A second volume of one name would let a service start on either.
        string created = flags.GetValue(_to) ?? volume;
        if (request.KeepAs.Length == 0
            && (await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest { Volume = created }, ct))
                .Find(other => other.Find(created) is not null) is { } owner)
        {
            throw new CliException(request.NewVolume.Length > 0
                ? $"volume {created} already exists on {owner.Name}: choose another name"
                : $"snapshot {snapshot} is on {node.Name}, but volume {volume} is on {owner.Name} now: "
                    + "restore it into a new volume with --to, "
                    + $"or first run 'cluster volume move {volume} {node.Name}'");
        }

        if (request.KeepAs.Length == 0)
        {
            await node.AskAsync(request, ct);
            await Output.WriteLineAsync(created);
            return;
        }

        VolumeReplacement replacement = new(Context, node, volume);
        await replacement.WhileStoppedAsync(async () =>
        {
            await node.AskAsync(request, ct);
            await Context.Error.WriteLineAsync($"The previous files are in snapshot {request.KeepAs}");
            await replacement.NoteRestoreAsync();
        }, ct);
        await Output.WriteLineAsync(volume);
        await Output.FlushAsync(ct);
        await replacement.WaitAsync([], ct);
    }
}
