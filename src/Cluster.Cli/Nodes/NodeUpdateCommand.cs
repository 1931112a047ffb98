using Cluster.Api.V1;
using Cluster.Cli.Production;
using Cluster.Cli.Settings;
using Cluster.Client.Nodes;

namespace Cluster.Cli.Nodes;

/// <summary>
/// <c>node update</c>: changes a node's name, availability, labels and role or, without a node, the cluster's settings.
/// </summary>
internal sealed class NodeUpdateCommand : CliCommand
{
    private readonly Option<string> _name;
    private readonly Option<string> _availability;
    private readonly Option<string[]> _addLabels;
    private readonly Option<string[]> _removeLabels;
    private readonly Option<string> _role;
    private readonly Option<bool> _wait;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly SettingFlags<ClusterSpec> _settings;
    private readonly Option<bool> _dryRun;
    private readonly Option<bool> _yes;
    private readonly Argument<string?> _node;
    private IReadOnlyList<string> _effects = [];

    public NodeUpdateCommand(CliContext context)
        : base(context, "update", "Update a node: drain it, or set labels for --constraint node.labels.KEY==VALUE. Without NODE: "
            + "update cluster-wide settings")
    {
        _name = Text("--name", "With NODE: rename the node; constraints on node.hostname use this name");
        _availability = Text("--availability", "With NODE: active, pause (no new tasks) or drain (no new tasks, and running ones are rescheduled)");
        _addLabels = Texts("--label-add", "With NODE: add or update a label, key=value");
        _removeLabels = Texts("--label-rm", "With NODE: remove a label: its key, or key=value");
        _role = Text("--role", "With NODE: worker or manager");
        _wait = Switch("--wait", "With --availability drain: wait until no tasks run on the node");
        Add(_timeout);
        _settings = new(this, ClusterSpecSettings.Table);
        _dryRun = Switch("--dry-run", "Without NODE: check the settings and show their effects, but change nothing");
        _yes = Switch("--yes", "With --production: do not prompt for confirmation", "-y");
        FormatsResult("{{json .Effects}}", () => new() { ["Effects"] = JsonText.Of(_effects) });
        ValueNotNeededSince(NodeInitCommand.SnapshotsBySize, "--max-snapshots", "--snapshot-interval");
        _node = Added(new Argument<string?>("NODE")
        {
            Description = "Node name, id, id prefix or 'self'",
            Arity = ArgumentArity.ZeroOrOne,
        });
    }

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        IReadOnlyList<Option> ofCluster = _settings.GivenIn(flags);
        if (flags.GetValue(_node) is { } node)
        {
            if (ofCluster.Count > 0) throw new CliException(
                $"{ofCluster[0].Name} is a setting of the whole cluster, not of node {node}: "
                    + "give it in a separate 'cluster node update', without NODE");
            if (flags.GetValue(_dryRun)) throw new CliException($"--dry-run is for the settings of the cluster, not of node {node}");
            return UpdateNodeAsync(node, flags, daemon, ct);
        }

        List<Option> ofNodes = [_name, _availability, _addLabels, _removeLabels, _role, _wait];
        if (SettingSwitches.Of(_settings, flags).EncryptTraffic is null) ofNodes.Add(_timeout);
        Option? ofNode = ofNodes.FirstOrDefault(option => flags.GetResult(option) is { Implicit: false });
        if (ofNode is not null)
            throw new CliException($"{ofNode.Name} applies to one node: name it, as in 'cluster node update {ofNode.Name} … NODE'");
        if (ofCluster.Count == 0) throw new CliException(
            "nothing to update: give NODE and the flags to change, "
                + $"or settings of the cluster ({string.Join(", ", _settings.All.Select(option => option.Name))})");
        return UpdateClusterAsync(flags, daemon, ct);
    }

    private async Task UpdateClusterAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SettingSwitches switches = SettingSwitches.Of(_settings, flags);
        if (flags.GetValue(_dryRun) || switches.Production is not null) _effects = await SettingsPreview.ReadAsync(daemon, Change, ct);
        if (flags.GetValue(_dryRun))
        {
            await SettingsPreview.WriteAsync(Output, _effects);
            await Output.WriteLineAsync("The settings are valid. Nothing was changed.");
            return;
        }

        await SettingsPreview.ConfirmAsync(Context, Output, _effects, flags.GetValue(_yes), ct);
        await ClusterChange.ApplyAsync(daemon, Change, ct);
        await Output.WriteLineAsync("Cluster updated.");
        await switches.FollowUpAsync(Context, daemon, Output, flags.GetValue(_timeout), ct);

        void Change(ClusterSpec spec) => _settings.ApplyTo(spec, flags);
    }

    private async Task UpdateNodeAsync(string name, ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool waits = flags.GetValue(_wait);
        bool drains = flags.GetValue(_availability) is { } availability && NodeText.ParseAvailability(availability) == NodeAvailability.Drain;
        if (waits && !drains) throw new CliException("--wait waits until a node is drained, and requires --availability drain");
        bool isPromoted = false, isDemoted = false;
        await NodeChange.ApplyAsync(
            daemon,
            name,
            spec =>
            {
                NodeRole before = spec.Role;
                Change(spec, flags);
                isPromoted = spec.Role == NodeRole.Manager && before != NodeRole.Manager;
                isDemoted = spec.Role != NodeRole.Manager && before == NodeRole.Manager;
                return true;
            },
            ct);
        await Output.WriteLineAsync(name);
        name = flags.GetValue(_name) ?? name; // by which it is found from now on
        if (isPromoted) await NodeText.TellPromotionAsync(Context, [name], ct);
        if (drains) await WaitingServices.WarnAsync(daemon, Context, name, ct);
        if (isDemoted) await NodeDemotion.WaitAsync(Context, daemon, name, ct);
        if (!waits) return;
        await Output.FlushAsync(ct);
        string goesOn = $"draining the node: 'cluster node ps {name}' shows what is left";
        NodeDrain drain = new(Context, daemon);
        await WaitTimeout.WaitAsync(Context, flags.GetValue(_timeout), goesOn, ending => drain.WaitAsync(name, ending), ct);
        await drain.WarnOfMissingTasksAsync(name, ct);
    }

    private void Change(NodeSpec spec, ParseResult flags)
    {
        if (flags.GetValue(_name) is { } name) spec.Name = name.Length > 0 ? name : throw new CliException("--name: the name cannot be empty");
        if (flags.GetValue(_availability) is { } availability) spec.Availability = NodeText.ParseAvailability(availability);
        if (flags.GetValue(_role) is { } role) spec.Role = NodeText.ParseRole(role);
        foreach ((string key, string value) in LabelSyntax.Parse(flags.GetValue(_addLabels) ?? []).OrFail().Items) spec.Labels[key] = value;
        foreach (string key in flags.GetValue(_removeLabels) ?? [])
            if (!spec.Labels.Remove(LabelSyntax.KeyOf(key, spec.Labels.ContainsKey))) throw new CliException($"the node has no label '{key}'");
    }
}

/// <summary>Changes the cluster's settings safely under concurrent updates.</summary>
internal static class ClusterChange
{
    /// <param name="daemon">Any manager.</param>
    /// <param name="change">The change, applied to the latest settings.</param>
    /// <param name="ct">Cancels the call.</param>
    public static Task ApplyAsync(DaemonConnection daemon, Action<ClusterSpec> change, CancellationToken ct) =>
        SendAsync(daemon, change, isDryRun: false, ct);

    public static Task<UpdateClusterResponse> SendAsync(
        DaemonConnection daemon, Action<ClusterSpec> change, bool isDryRun, CancellationToken ct) => NewestVersion.ChangeAsync(async () =>
    {
        ClusterInfo cluster = (await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new GetClusterRequest(), daemon.Soon(ct)))).Cluster;
        change(cluster.Spec);

        // An older leader would drop the setting without a word.
        if (cluster.Spec.VolumeFailoverTimeoutTicks != 0 && cluster.FeatureLevel < Model.FeatureLevels.Third)
            throw new CliException(Model.FeatureLevels.TooLow("the volume failover timeout cannot change").Message);
        if (cluster.FeatureLevel < Model.FeatureLevels.Third && cluster.Spec.ToModel().ProblemLimits != default)
            throw new CliException(Model.FeatureLevels.TooLow("the thresholds of problems cannot change").Message);
        if (cluster.Spec.EncryptTraffic && cluster.FeatureLevel < Model.FeatureLevels.Third)
            throw new CliException(Model.FeatureLevels.TooLow("traffic cannot be encrypted").Message);
        if (cluster.Spec.LogRetention is not null && cluster.FeatureLevel < Model.FeatureLevels.Third)
            throw new CliException(Model.FeatureLevels.TooLow("the log retention cannot change").Message);
        UpdateClusterRequest request = new() { Version = cluster.Meta.Version, Spec = cluster.Spec, DryRun = isDryRun };
        return await daemon.ChangeAsync(
            id => daemon.Control.UpdateClusterAsync(new UpdateClusterRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
    });
}
