using Cluster.Api.V1;
using Cluster.Cli.Nodes;
using Cluster.Client.Contexts;
using Cluster.Client.Ssh;
using Cluster.Setup;

namespace Cluster.Cli.Setup;

/// <summary><c>node add</c>: installs Cluster on hosts through SSH, and joins them.</summary>
internal sealed class NodeAddCommand : CliCommand
{
    private readonly Option<string> _role;
    private readonly Option<string> _availability;
    private readonly SetupFlags _setup;
    private readonly Argument<string[]> _addresses;

    public NodeAddCommand(CliContext context)
        : base(context, "add", "Add machines to the cluster through SSH: check them, install the package, and join")
    {
        _role = Text("--role", "worker (default) or manager");
        _availability = Text("--availability", "Availability of the nodes: active (default), pause or drain");
        NodeFlags node = new(
            Text("--name", "Name of the node (default: its host name)" + PerHostValue.Help),
            Text("--advertise-addr", "Address or device at which other nodes reach it" + PerHostValue.Help),
            Text("--listen-addr", "Address or device to listen on, as ADDRESS[:PORT]" + PerHostValue.Help),
            Text("--data-path-addr", NodeInitCommand.DataPathHelp + PerHostValue.Help)
        );
        _setup = new SetupFlags(this, node);
        _addresses = OneOrMore("ADDRESS", $"The machines, each as {SshAddress.Form}");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        NodeRole role = NodeText.ParseRole(flags.GetValue(_role) ?? "worker");
        NodeAvailability availability = NodeText.ParseAvailability(flags.GetValue(_availability));
        SshAddress[] addresses = SshAddress.ParseAll(flags.GetRequiredValue(_addresses));
        SetupOptions options = await _setup.ReadAsync(Context, flags, addresses, ct);
        await using SshHosts ssh = new(Context, options.Sudo);
        ClusterHosts cluster = await ClusterHosts.OpenAsync(ssh, daemon, [], ct);
        ClusterInfo info = await cluster.Managers.GetClusterAsync(ct);
        List<Node> nodes = await cluster.Managers.ListNodesAsync(ct);
        List<SshHost> managers = await FindManagersAsync(cluster, nodes, ct);

        HostProblems problems = new(Context);
        HostChecks checks = new(Context, ssh, options, problems);
        IReadOnlyList<NewHost> hosts = await checks.InspectAsync(ct);
        problems.AddRange(hosts.Select(host => FindObstacle(host, role, info, nodes)).OfType<string>());
        problems.AddRange(SetupRules.FindConflicts(hosts, nodes));
        await problems.ThrowIfAnyAsync(HostChecks.Unchanged);
        await checks.ChooseAddressesAsync(hosts, managers, nodes, ct);
        await problems.ThrowIfAnyAsync(HostChecks.Unchanged);

        await new HostPreparation(Context, options, SetupRules.DataPathPortOf(info.Spec)).RunAsync(hosts, ct);
        NodeEnrolment enrolment = new(Context, cluster.Managers);

        // Tasks on a node that the others cannot reach would lose requests, so it is paused until it has been checked.
        bool activates = availability is not (NodeAvailability.Pause or NodeAvailability.Drain);
        foreach (NewHost host in hosts)
        {
            await enrolment.JoinAsync(host, role, activates ? NodeAvailability.Pause : availability, ct);
            await SaveAsync(daemon, host);
        }

        await enrolment.WaitUntilReadyAsync(hosts, ct);
        await enrolment.ExamineAsync(
            [.. hosts.Select(static host => host.Status!.NodeId)],
            "new nodes get no tasks until the same command succeeds",
            ct
        );
        foreach (NewHost host in hosts)
        {
            if (activates)
            {
                await enrolment.ActivateAsync(host, ct);
            }

            string roleName = host.Status!.Role == NodeRole.Manager ? "manager" : "worker";
            await Output.WriteLineAsync($"{host} is Ready as {roleName} {host.Name}.");
        }
    }

    private static async Task<List<SshHost>> FindManagersAsync(
        ClusterHosts cluster,
        List<Node> nodes,
        CancellationToken ct
    )
    {
        List<SshHost> managers = [];
        foreach (Node node in nodes.Where(static node => node is { Manager: not null, Status.State: NodeState.Ready }))
        {
            if (await cluster.FindAsync(node, ct) is { } host)
            {
                managers.Add(host);
            }
        }

        return managers;
    }

    private static string? FindObstacle(NewHost host, NodeRole role, ClusterInfo cluster, List<Node> nodes)
    {
        if (host.IsMember)
        {
            bool isKnown = host.Status!.ClusterId == cluster.Id && nodes.Exists(node => node.Id == host.Status.NodeId);
            if (!isKnown)
            {
                return $"{host} is a node of another cluster, or was removed: 'cluster node leave' there frees it";
            }

            return role == NodeRole.Manager && host.Status.Role != role
                ? $"{host} is a worker of this cluster already: 'cluster node promote {host.Name}' makes it a manager"
                : null;
        }

        // Of levels beyond its own, this program cannot tell which versions read them.
        int level = Math.Min(cluster.FeatureLevel, Model.FeatureLevels.Third);
        bool needsLevel = role == NodeRole.Manager || cluster.Spec.EncryptTraffic;
        return needsLevel && host.Version?.FeatureLevel < level
            ? $"{host}: version {host.Version} is too old for this cluster: give a newer --package"
            : null;
    }

    private async Task SaveAsync(DaemonConnection daemon, NewHost host)
    {
        ContextStore contexts = new(Context.Environment);
        if (daemon.Ssh is not null && contexts.FindSsh(daemon.ContextName) is { } saved)
        {
            await contexts.SaveAsync(daemon.ContextName, saved.With(SshNode.Of(host.Settings.Address, host.Status!)));
        }
    }
}
