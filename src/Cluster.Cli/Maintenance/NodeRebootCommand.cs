using Cluster.Api.V1;
using Cluster.Client.Ssh;
using Cluster.Setup;
using Cluster.Setup.Maintenance;

namespace Cluster.Cli.Maintenance;

/// <summary><c>node reboot</c>: drains and reboots nodes through SSH, one at a time.</summary>
internal sealed class NodeRebootCommand : CliCommand
{
    private readonly Option<bool> _all;
    private readonly Option<string[]> _skip;
    private readonly Option<bool> _noDrain;
    private readonly MaintenanceFlags _maintenance;
    private readonly Argument<string[]> _nodes;
    private IReadOnlyList<RebootStep> _planned = [];

    public NodeRebootCommand(CliContext context)
        : base(
            context,
            "reboot",
            "Drain, reboot and restore nodes through SSH, one at a time; run it again to resume after a failure"
        )
    {
        CleansUp = true;
        _all = Switch("--all", "Reboot every node; arguments then only supply SSH addresses");
        _skip = Texts("--skip", "With --all: leave this node out, for example because it is down; can be repeated");
        _noDrain = Switch("--no-drain", "Do not move tasks and volumes away first");
        _maintenance = new MaintenanceFlags(this);
        FormatsResult("{{json .Nodes}}", () => MaintenanceJson.OfReboot(_planned));
        _nodes = Added(
            new Argument<string[]>("NODE")
            {
                Description = $"Node of an SSH context, by name or id; or any node as {SshAddress.Form}",
                Arity = ArgumentArity.ZeroOrMore,
            }
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] arguments = flags.GetValue(_nodes) ?? [];
        string[] names = Array.FindAll(arguments, static argument => !SshAddress.HasScheme(argument));
        SshAddress[] addresses = SshAddress.ParseAll(arguments.Where(SshAddress.HasScheme));
        bool isAll = flags.GetValue(_all);
        if (isAll ? names.Length > 0 : arguments.Length == 0)
        {
            throw new CliException("name the nodes to reboot, or give --all, but not both");
        }

        string[] skippedNames = flags.GetValue(_skip) ?? [];
        if (skippedNames.Length > 0 && !isAll)
        {
            throw new CliException("--skip needs --all");
        }

        TimeSpan timeout = _maintenance.Timeout(flags);
        await using SshHosts ssh = await _maintenance.CreateHostsAsync(Context, flags, ct);
        ClusterHosts cluster = await ClusterHosts.OpenAsync(ssh, daemon, addresses, ct);
        RestartGuard guard = new(Context, cluster.Managers, timeout)
        {
            AcceptsDegraded = _maintenance.AcceptsDegraded(flags),
        };
        await using MaintenanceLock? held = _maintenance.IsDryRun(flags)
            ? null
            : await MaintenanceLock.AcquireAsync(Context, cluster.Managers, "cluster node reboot", ct);

        ClusterState state = await ClusterState.ReadAsync(cluster.Managers, ct);
        List<Node> skipped = await cluster.GetNodesAsync(skippedNames, ct);
        List<Node> wanted = isAll
            ? [.. state.Nodes.Where(node => !node.Status.Left && !skipped.Exists(one => one.Id == node.Id))]
            : await cluster.GetNodesAsync([.. names, .. addresses.Select(cluster.NodeIdAt)], ct);
        if (wanted.Count == 0)
        {
            throw new CliException("--skip leaves no node to reboot");
        }

        List<RebootStep> steps = await PlanAsync(cluster, guard, state, wanted, ct);
        _planned = steps;
        if (held is null)
        {
            await Output.WriteLineAsync($"Would reboot: {string.Join(", ", steps.Select(NameOf))}.");
            return;
        }

        HealthBaseline baseline = new(Context, cluster.Managers, guard);
        await baseline.LoadAsync(ct);
        RollingReboot reboot = new(Context, cluster.Managers, guard, held, baseline)
        {
            Run = RebootMark.RunOf(wanted),
            Drains = !flags.GetValue(_noDrain),
            Timeout = timeout,
        };
        await reboot.RunAsync(steps, ct);
    }

    private static string NameOf(RebootStep step) => step.Node.Spec.Name;

    private async Task<List<RebootStep>> PlanAsync(
        ClusterHosts cluster,
        RestartGuard guard,
        ClusterState state,
        List<Node> wanted,
        CancellationToken ct
    )
    {
        Node[] nodes = [.. RestartRules.InOrder(RebootMark.FindUnfinished(wanted))];
        HostProblems problems = new(Context);
        List<RebootStep> steps = [];
        foreach (Node node in nodes)
        {
            await problems.CheckAsync(async () => steps.Add(await PlanAsync(cluster, node, ct)));
        }

        problems.AddRange(await guard.FindObstaclesAsync(state, nodes, ct));
        await problems.ThrowIfAnyAsync("no node was changed");
        if (nodes.Length < wanted.Count)
        {
            await Context.Error.WriteLineAsync($"resuming with {string.Join(", ", steps.Select(NameOf))}");
        }

        await guard.WarnAsync(state, nodes);
        foreach (string note in await DrainForecast.DescribeAsync(cluster.Managers, state, nodes, ct))
        {
            await Context.Error.WriteLineAsync($"warning: {note}");
        }

        return steps;
    }

    private static async Task<RebootStep> PlanAsync(ClusterHosts cluster, Node node, CancellationToken ct)
    {
        SshHost host = await cluster.FindAsync(node, ct)
            ?? throw new CliException($"{cluster.WhyMissing(node)}, or leave it out: --all --skip {node.Spec.Name}");
        HostFacts facts = await HostFacts.ReadAsync(host, Privilege.Root, ct);
        string ownBoot = File.Exists(HostFacts.BootIdFile) ? await File.ReadAllTextAsync(HostFacts.BootIdFile, ct) : "";
        return facts.BootId == ownBoot.Trim()
            ? throw new CliException($"this command runs on {node.Spec.Name}: reboot that node from another machine")
            : new RebootStep(node, host, facts.BootId);
    }
}
