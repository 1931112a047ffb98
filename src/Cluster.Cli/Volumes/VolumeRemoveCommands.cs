using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Cli.Csi;
using Cluster.Client.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Labels = Cluster.Model.Specs.Labels;

namespace Cluster.Cli.Volumes;

/// <summary><c>volume rm</c>: removes volumes that no container uses.</summary>
internal sealed class VolumeRemoveCommand : VolumeCommand
{
    private readonly Option<bool> _force;
    private readonly Option<bool> _yes;
    private readonly Argument<string[]> _volumes;

    public VolumeRemoveCommand(CliContext context)
        : base(context, "rm",
            "Remove volumes with their data, copies and snapshots; use --node for volumes on another node", "remove")
    {
        _volumes = OneOrMore("VOLUME", "Volume name");
        _force = Switch("--force", "Do not prompt, nor fail if a volume does not exist; forget a CSI volume whose removal is stuck", "-f");
        _yes = Switch("--yes", "Do not prompt for confirmation", "-y");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_volumes), async name =>
        {
            if (await FindCsiAsync(flags, daemon, name, ct) is not { } csi) await RemoveAsync(flags, daemon, name, ct);
            else await new CsiVolumeActions(daemon).RemoveAsync(csi, flags.GetValue(_force), ct);
            await Output.WriteLineAsync(name);
        }, ct);

    private async Task RemoveAsync(ParseResult flags, DaemonConnection daemon, string name, CancellationToken ct)
    {
        if (name.Length == 0) throw new CliException("No such volume: the name is empty");
        List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, name, withSize: false, ct);
        List<VolumeNode> owners = nodes.FindAll(node => node.Find(name) is not null);
        List<VolumeNode> keepers = nodes.Except(owners).Where(node => node.SnapshotsOf(name).Any()).ToList();
        if (owners.Count + keepers.Count == 0 && !flags.GetValue(_force)) throw VolumeNode.NoVolume(nodes, name);
        List<VolumeNode> spared = [];
        if (flags.GetValue(NodeFlag) is null && !daemon.IsRemote)
        {
            // Scripts rely on this command staying on their machine.
            List<VolumeNode> meant = owners.Count > 0 ? owners : keepers;
            if (!meant.Exists(static node => node.IsHere))
            {
                if (owners.Count > 0) throw new CliException(Elsewhere(name, "is", owners));
                if (!flags.GetValue(_force)) throw new CliException(Elsewhere(name, "has snapshots", keepers));
                if (keepers.Count > 0) await Context.Error.WriteLineAsync(Elsewhere(name, "still has snapshots", keepers));
                return;
            }

            spared = keepers.FindAll(node => !node.IsHere
                && node.SnapshotsOf(name).Any(static one => !VolumeSnapshotNames.IsCopy(one.Name)));
            keepers.RemoveAll(static node => !node.IsHere);
        }

        // Among several nodes the user chooses: the cluster's own volume is the one that must not go by accident.
        List<VolumeNode> leftovers = owners.FindAll(node => !node.IsHere && !node.IsCurrent(name));
        if (leftovers.Count > 0 && owners.Exists(node => node.IsCurrent(name)))
            await Context.Error.WriteLineAsync(Elsewhere(name, "has a leftover that no service uses", leftovers));
        VolumeNode? owner = owners.Find(static node => node.IsHere)
            ?? (owners is [{ Found.Managed.Count: > 0 } only]
                ? only
                : VolumeNode.Choose(owners, $"volume {name}", static _ => true));

        // Snapshots stay behind when a volume moves. With several volumes of one name, nobody knows whose they are.
        if (owners.Count > 1) keepers.Clear();
        if (!flags.GetValue(_force) && !flags.GetValue(_yes)) await ConfirmAsync(name, owner, keepers, ct);
        if (owner is not null) await VolumeRemoval.RemoveAsync(owner, name, ct);
        foreach (VolumeNode keeper in keepers)
            await keeper.AskAsync(new VolumeRequest { Action = VolumeAction.Remove, Volume = name }, ct);
        if (owners.Count <= 1 && spared.Count > 0) await Context.Error.WriteLineAsync(Elsewhere(name, "still has snapshots", spared));
    }

    /// <summary>A plain volume goes without a question, as in Docker.</summary>
    private async Task ConfirmAsync(string name, VolumeNode? owner, List<VolumeNode> keepers, CancellationToken ct)
    {
        if (!Confirmation.CanAsk(Context)) return;
        List<string> lost = [];
        if (owner?.IsCurrent(name) == true) lost.Add("the data that a service has stored in it");
        if (owner?.Found.Managed.Contains(name) == true) lost.Add("its replicas");
        int snapshots = keepers.Append(owner).OfType<VolumeNode>()
            .SelectMany(node => node.SnapshotsOf(name))
            .Count(static snapshot => !VolumeSnapshotNames.IsCopy(snapshot.Name));
        if (snapshots > 0) lost.Add(snapshots == 1 ? "its snapshot" : $"its {snapshots} snapshots");
        if (lost.Count == 0) return;
        await Confirmation.AskAsync(Context, $"This deletes volume {name} with {string.Join(" and ", lost)}. Continue?", ct);
    }

    private static string Elsewhere(string name, string verb, List<VolumeNode> nodes) =>
        $"volume {name} {verb} on {string.Join(", ", nodes.Select(static node => node.Name))}: "
            + $"add --node {(nodes is [var only] ? only.Name : "NODE")}";
}

/// <summary>
/// <c>volume prune</c>: removes unused volumes. Named ones are kept unless the user asks for all, and those that a
/// service names always are. On a node it stays on that machine unless told otherwise, since scripts rely on that.
/// </summary>
internal sealed class VolumePruneCommand : VolumeCommand
{
    private readonly Option<bool> _all, _allNodes, _force;
    private readonly Option<string[]> _filter;

    public VolumePruneCommand(CliContext context)
        : base(context, "prune", "Remove anonymous volumes that no container uses, including their data; those with "
            + "snapshots or copies stay")
    {
        _all = Switch("--all", "Also remove named volumes, except those that a service names", "-a");
        _allNodes = Switch("--all-nodes", "On all nodes, instead of this machine; the default with a context");
        _force = Added(ConfirmationFlag.OfDocker());
        _filter = Texts("--filter", "Only volumes with label=KEY or label=KEY=VALUE, or without (label!=...)");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "label", "label!");
        PruneVolumesRequest request =
            new() { Labels = { filter.Of("label") }, WithoutLabels = { filter.Of("label!") } };
        string which = flags.GetValue(_all) ? "all volumes" : "the anonymous volumes";
        if (request.Labels.Count + request.WithoutLabels.Count > 0)
            which = which.Replace("volumes", "volumes with these labels", StringComparison.Ordinal);
        if (!flags.GetValue(_all)) request.Labels.Add(AnonymousVolume.Label);
        string? node = flags.GetValue(NodeFlag);
        bool isHere = node is null && !daemon.IsRemote && !flags.GetValue(_allNodes);
        string where = isHere ? "on this machine" : node is null ? "on any node" : $"on node {node}";
        if (!flags.GetValue(_force))
            await Confirmation.AskAsync(
                Context, $"This removes {which} that no container {where} uses, including their data. Continue?", ct);
        PruneVolumesResponse result = isHere
            ? await daemon.CallAsync(() => daemon.Volumes.PruneVolumesAsync(request, cancellationToken: ct))
            : await PruneNodesAsync(flags, daemon, request, ct);
        if (result.Names.Count > 0) await Output.WriteLineAsync("Deleted Volumes:");
        foreach (string name in result.Names) await Output.WriteLineAsync(name);
        foreach ((string volume, string services) in result.Kept.OrderBy(static kept => kept.Key, StringComparer.Ordinal))
            await Context.Error.WriteLineAsync($"Kept {volume}: it is a volume of service {services.Replace(",", ", ", StringComparison.Ordinal)}");
        if (result.Error.Length > 0) throw new CliException(result.Error);
    }

    private async Task<PruneVolumesResponse> PruneNodesAsync(
        ParseResult flags, DaemonConnection daemon, PruneVolumesRequest request, CancellationToken ct)
    {
        List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, "", withSize: false, ct);
        if (nodes is [{ IsInCluster: false }])
            throw new CliException("--all-nodes needs a manager, and this machine is not one");
        await VolumeNode.WarnAsync(Context, nodes);
        ServiceVolumeNames named = new((await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel()));
        PruneVolumesResponse result = new();
        foreach (VolumeNode node in nodes.Where(static node => node.Found.Error.Length == 0))
        {
            IEnumerable<Volume> unused = node.Found.Volumes.Where(volume =>
                volume.Containers.Count == 0 && !node.SnapshotsOf(volume.Name).Any()
                    && !node.Found.Managed.Contains(volume.Name)
                && Labels.From(volume.Labels) is var labels
                && request.Labels.All(labels.Match) && !request.WithoutLabels.Any(labels.Match));
            await ForEachAsync(unused.Select(static volume => volume.Name), async name =>
            {
                if (named.ServicesOf(name) is { Length: > 0 } services)
                {
                    result.Kept[$"{name} on {node.Name}"] = services;
                    return;
                }

                await node.AskAsync(new VolumeRequest { Action = VolumeAction.Remove, Volume = name }, ct);
                result.Names.Add($"{name} on {node.Name}");
            }, ct);
        }

        return result;
    }
}
