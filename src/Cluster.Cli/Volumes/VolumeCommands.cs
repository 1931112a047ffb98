using Cluster.Api.V1;
using Cluster.Cli.Csi;
using Cluster.Client.Volumes;
using Cluster.DockerFormat.Csi;
using Cluster.DockerFormat.Volumes;
using Labels = Cluster.Model.Specs.Labels;

namespace Cluster.Cli.Volumes;

/// <summary>
/// <c>volume ls</c>: lists volumes. On a manager the table has all nodes, but output for scripts stays on this machine
/// unless told otherwise: <c>volume rm $(volume ls -q)</c> must not reach further than it did.
/// </summary>
internal sealed class VolumeListCommand : VolumeCommand
{
    private const string ClusterTable =
        "table {{.Name}}\t{{.CreatedAt}}\t{{.Containers}}\t{{.Size}}\t{{.Services}}\t{{.Node}}\t{{.Copies}}";

    private static readonly ListFormat Format = new(
        [
            new("ID", "VOLUME NAME"), new("Name", "VOLUME NAME"), new("CreatedAt", "CREATED"), new("Containers", "CONTAINERS"),
            new("Mountpoint", "PATH"), new("Labels", "LABELS"),
            new("Size", "SIZE"), new("Services", "SERVICE"), new("Node", "NODE"), new("Copies", "COPIES"),
        ],
        "{{.Name}}\t{{.CreatedAt}}\t{{.Containers}}");

    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet, _allNodes, _cluster;

    public VolumeListCommand(CliContext context)
        : base(context, "ls", "List the volumes of all nodes, or those of this machine if it is not a manager", "list")
    {
        _filter = Texts(
            "--filter",
                "Show only volumes with key=value: name (a pattern, such as ^data$), driver, label, dangling (true: no container uses it)", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Mountpoint}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
        _allNodes = Switch("--all-nodes", "List the volumes of all nodes even with --quiet or --format, which default to this machine");
        _cluster = Switch("--cluster", "List only the volumes of CSI drivers, with their status");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "name", "driver", "label", "dangling")
            .WithPatterns("name").Only("dangling", "true", "false", "1", "0");
        string? format = flags.GetValue(_format);
        if (flags.GetValue(_cluster))
        {
            await CsiVolumeLists.WriteAsync(daemon, Context, filter, format, flags.GetValue(_quiet), ct);
            return;
        }

        bool isPlain = format is null or "" or "table" && !flags.GetValue(_quiet);
        bool withSize = isPlain || format == "json" || Names(".Size");
        bool isWide = isPlain || daemon.IsRemote || flags.GetValue(_allNodes) || flags.GetValue(NodeFlag) is not null
            || Names(".Node") || Names(".Services") || Names(".Copies");
        List<VolumeNode> nodes = isWide
            ? await ListNodesAsync(flags, daemon, "", withSize, ct)
            : [await VolumeNode.HereAsync(daemon, new ListNodeVolumesRequest { WithSize = withSize }, ct)];
        if (flags.GetValue(_allNodes) && !nodes[0].IsInCluster) throw new CliException("--all-nodes needs a manager, and this machine is not one");
        await VolumeNode.WarnAsync(Context, nodes);
        Dictionary<(string, string), ManagedVolumeState> states = await VolumeNode.StatesAsync(nodes, ct);
        IEnumerable<JsonObject> rows = nodes.SelectMany(static node => node.Found.Volumes.Select(volume => (node, volume)))
            .Where(one => IsWanted(one.volume, filter))
            .Select(one => Row(one.node, one.volume, states.GetValueOrDefault((one.node.Found.NodeId, one.volume.Name))));
        if (nodes[0].IsInCluster && flags.GetValue(NodeFlag) is null)
            rows = rows.Concat(await CsiVolumeLists.RowsAsync(daemon, Context, filter, ct));
        if (nodes.Count > 1) rows = rows.OrderBy(static row => (string?)row["Name"], StringComparer.Ordinal);
        await Format.WriteAsync(Output, isPlain && nodes[0].IsInCluster ? ClusterTable : format, flags.GetValue(_quiet), rows);

        bool Names(string field) => format?.Contains(field, StringComparison.Ordinal) == true;
    }

    private JsonObject Row(VolumeNode node, Volume volume, ManagedVolumeState? state)
    {
        bool isKnown = node.Found.Error.Length == 0 && volume.Path.Length > 0;
        return new JsonObject
        {
            ["ID"] = volume.Name,
            ["Name"] = volume.Name,
            ["CreatedAt"] = isKnown ? HumanText.Ago(new(volume.CreatedAtTicks), Context.Time) : "",
            ["Containers"] = volume.Containers.Count,
            ["Mountpoint"] = volume.Path,
            ["Labels"] = string.Join(',', LabelsOf(volume).Items.Select(static label => $"{label.Key}={label.Value}")),
            ["Size"] = isKnown && volume.Storage is null ? HumanText.DecimalSize(volume.SizeBytes) : "",
            ["Services"] = node.Found.Services.GetValueOrDefault(volume.Name, ""),
            ["Node"] = node.Found.NodeName,
            ["Copies"] = state is null ? "" : CopiesColumn.Of(state, Context.Time),
        };
    }

    private static Labels LabelsOf(Volume volume) => Labels.From(volume.Labels);

    private static bool IsWanted(Volume volume, ListFilter filter) =>
        filter.AllowsPattern("name", volume.Name)
        && filter.AllowsLabels("label", LabelsOf(volume))
        && filter.Allows("driver", driver => driver == "local")
        && filter.Allows("dangling", value => (value.ToLowerInvariant() is "true" or "1") == (volume.Containers.Count == 0));
}

/// <summary><c>volume inspect</c>: shows the details of volumes.</summary>
internal sealed class VolumeInspectCommand : VolumeCommand
{
    private readonly Option<string> _format;
    private readonly Argument<string[]> _volumes;

    public VolumeInspectCommand(CliContext context)
        : base(context, "inspect",
            "Show detailed information about volumes: node, path, size, containers, snapshots; a volume on this machine takes precedence")
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Mountpoint}}'", "-f");
        _volumes = OneOrMore("VOLUME", "Volume name");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<JsonObject> wanted = [];
        foreach (string name in flags.GetRequiredValue(_volumes))
        {
            if (await FindCsiAsync(flags, daemon, name, ct) is { } csi)
            {
                wanted.Add(CsiVolumeJson.Of(csi));
                continue;
            }

            List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, name, withSize: true, ct);
            VolumeNode node = nodes.Find(one => one.IsHere && one.Find(name) is not null)
                ?? VolumeNode.ChooseFor(name, nodes, $"volume {name}", one => one.Find(name) is not null)
                ?? throw await DescribeMissingAsync(daemon, nodes, name, ct);
            ManagedVolumeState? state = (await VolumeNode.StatesAsync([node], ct)).GetValueOrDefault((node.Found.NodeId, name));
            wanted.Add(Describe(node, node.Find(name)!, state));
        }

        await InspectFormat.WriteAsync(Output, flags.GetValue(_format), [.. wanted]);
    }

    /// <summary>After its primary was removed, no node lists a volume until it has failed over.</summary>
    private static async Task<CliException> DescribeMissingAsync(DaemonConnection daemon, List<VolumeNode> nodes, string name, CancellationToken ct)
    {
        IReadOnlyList<ManagedVolumeState>? states = nodes.Count > 1 ? await VolumeMoves.ListAsync(daemon, new() { Name = name }, ct) : null;
        if (states is not [var state, ..]) return VolumeNode.NoVolume(nodes, name);
        string progress = state.Progress.Length > 0 ? state.Progress : state.Copies;
        string detail = progress.Length > 0 ? $": it {progress}" : "";
        return new CliException($"volume {name} is not available on its primary, {state.Volume.NodeName}{detail}");
    }

    private static JsonObject Describe(VolumeNode node, Volume volume, ManagedVolumeState? state)
    {
        JsonObject json = VolumeJson.Of(volume);
        json["Node"] = node.Found.NodeName;
        json["Services"] = JsonText.Of(node.Found.Services.GetValueOrDefault(volume.Name, "").Split(',', StringSplitOptions.RemoveEmptyEntries));
        json["Snapshots"] = JsonText.Of(
            node.SnapshotsOf(volume.Name).Select(static one => one.Name).Where(static name => !Model.Volumes.VolumeSnapshotNames.IsCopy(name)));
        json["SnapshotLack"] = node.Found.Lack;
        json["LimitBytes"] = Model.Volumes.SizeLimit.Of(Labels.From(volume.Labels));
        (json["Copies"], json["Move"], json["Loss"]) = (state?.Copies ?? "", state?.Progress ?? "", state?.Loss ?? "");
        if (state is { Health: { } health, Volume.Policy.Copies: > 1 }) json["CurrentCopies"] = health.CurrentCopies;
        return json;
    }
}
