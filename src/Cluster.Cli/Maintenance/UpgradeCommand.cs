using System.Globalization;
using Cluster.Age;
using Cluster.Api.V1;
using Cluster.Backups;
using Cluster.Cli.Backups;
using Cluster.Cli.Ssh;
using Cluster.Client.Ssh;
using Cluster.Setup;
using Cluster.Setup.Maintenance;

namespace Cluster.Cli.Maintenance;

/// <summary><c>upgrade</c>: takes a backup, and installs a package on all nodes through SSH.</summary>
internal sealed class UpgradeCommand : CliCommand
{
    private readonly Option<string[]> _packages = SshFlags.CreatePackages();
    private readonly Option<string[]> _skip;
    private readonly Option<bool> _allowDowngrade;
    private readonly Option<string> _backupDirectory;
    private readonly Option<bool> _noBackup;
    private readonly BackupEncryptionFlags _encryption;
    private readonly MaintenanceFlags _maintenance;
    private readonly Argument<string[]> _addresses;
    private string _version = "";
    private IReadOnlyList<UpgradeStep> _planned = [];
    private string _backup = "";

    public UpgradeCommand(CliContext context)
        : base(
            context,
            "upgrade",
            "Take a backup, and upgrade all nodes through SSH, one at a time; run it again to resume after a failure"
        )
    {
        CleansUp = true;
        Add(_packages);
        _skip = Texts("--skip", "Leave this node on its version, for example because it is down; can be repeated");
        _allowDowngrade = Switch("--allow-downgrade", "Allow an older version, if it can read the cluster's state");
        _backupDirectory = Text("--backup-dir", "Directory on this machine for the backup (default: the current one)");
        _noBackup = Switch("--no-backup", "Do not take a backup");
        _encryption = new BackupEncryptionFlags(this);
        _maintenance = new MaintenanceFlags(this);
        FormatsResult("{{.Version}} {{.Backup}}", () => MaintenanceJson.OfUpgrade(_version, _planned, _backup));
        _addresses = Added(SshFlags.CreateAddresses("The nodes, except this machine and those of an SSH context"));
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CheckBackupFlags(flags);
        TimeSpan timeout = _maintenance.Timeout(flags);
        SshAddress[] addresses = SshAddress.ParseAll(flags.GetValue(_addresses) ?? []);
        PackageSet packages = PackageSet.Find(flags.GetValue(_packages) ?? [])
            ?? throw new CliException($"there is no {PackageFile.NameForm} here: name the package with --package");
        _version = packages.Version.ToString();
        await using SshHosts ssh = await _maintenance.CreateHostsAsync(Context, flags, ct);
        ClusterHosts cluster = await ClusterHosts.OpenAsync(ssh, daemon, addresses, ct);
        RestartGuard guard = new(Context, cluster.Managers, timeout)
        {
            AcceptsDegraded = _maintenance.AcceptsDegraded(flags),
        };
        if (_maintenance.IsDryRun(flags))
        {
            await PlanAsync(flags, cluster, guard, packages, ct);
            return;
        }

        // The lock comes before the plan, which another upgrade would make stale.
        await using MaintenanceLock held = await MaintenanceLock.AcquireAsync(
            Context,
            cluster.Managers,
            "cluster upgrade",
            ct
        );
        List<UpgradeStep> steps = await PlanAsync(flags, cluster, guard, packages, ct);
        HealthBaseline baseline = new(Context, cluster.Managers, guard);
        await baseline.LoadAsync(ct);
        if (steps.Count == 0)
        {
            // An earlier attempt may have stopped at the last node.
            await baseline.WaitForEarlierAsync(ct);
            return;
        }

        await BackUpAsync(flags, cluster.Managers, ct);
        await new RollingUpgrade(Context, guard, held, baseline).RunAsync(steps, ct);
        await Output.WriteLineAsync($"Upgraded to {packages.Version}: {string.Join(", ", steps.Select(NameOf))}.");
    }

    private static string NameOf(UpgradeStep step) => step.Node.Spec.Name;

    private void CheckBackupFlags(ParseResult flags)
    {
        string? directory = flags.GetValue(_backupDirectory);
        if (flags.GetValue(_noBackup) && (directory is not null || _encryption.IsGiven(flags)))
        {
            throw new CliException("--no-backup cannot be combined with flags for the backup");
        }

        if (directory is not null && !Directory.Exists(directory))
        {
            throw new CliException($"--backup-dir: no such directory: {directory}");
        }

        if (_encryption.ReadsInput(flags) && flags.GetValue(_maintenance.SudoPasswordFile) == "-")
        {
            throw new CliException($"only one of {PassphraseInput.Flag} and {SudoPassword.FlagName} can be -");
        }
    }

    /// <summary>Prints and returns the steps.</summary>
    /// <exception cref="CliException">The upgrade cannot work.</exception>
    private async Task<List<UpgradeStep>> PlanAsync(
        ParseResult flags,
        ClusterHosts cluster,
        RestartGuard guard,
        PackageSet packages,
        CancellationToken ct
    )
    {
        ClusterState state = await ClusterState.ReadAsync(cluster.Managers, ct);
        UpgradeRules rules = new(packages, state.Info.FeatureLevel, flags.GetValue(_allowDowngrade));
        List<Node> skipped = await cluster.GetNodesAsync(flags.GetValue(_skip) ?? [], ct);
        Node[] nodes = [.. RestartRules.InOrder(state.Nodes).Where(node => !rules.IsDone(node) && !node.Status.Left)];
        nodes = [.. nodes.ExceptBy(skipped.Select(static node => node.Id), static node => node.Id)];
        if (nodes.Length == 0)
        {
            await Output.WriteLineAsync($"No node needs an upgrade to {packages.Version}.");
            return [];
        }

        HostProblems problems = new(Context);
        List<UpgradeStep> steps = [];
        foreach (Node node in nodes)
        {
            await problems.CheckAsync(async () => steps.Add(await PlanAsync(node, cluster, rules, packages, ct)));
        }

        problems.AddRange(await guard.FindObstaclesAsync(state, nodes, ct));
        await problems.ThrowIfAnyAsync("no node was changed");
        await guard.WarnAsync(state, nodes);
        _planned = steps;
        foreach ((Node node, SshHost host, PackageFile package) in steps)
        {
            await Output.WriteLineAsync(
                $"{node.Spec.Name} ({host}): {node.Description.EngineVersion} -> {package.Location}"
            );
        }

        return steps;
    }

    private static async Task<UpgradeStep> PlanAsync(
        Node node,
        ClusterHosts cluster,
        UpgradeRules rules,
        PackageSet packages,
        CancellationToken ct
    )
    {
        SshHost host = await cluster.FindAsync(node, ct)
            ?? throw new CliException($"{cluster.WhyMissing(node)}, or leave it out with --skip {node.Spec.Name}");
        HostFacts facts = await HostFacts.ReadAsync(host, Privilege.Root, ct);
        if (rules.FindObstacle(node, facts) is { } obstacle)
        {
            throw new CliException(obstacle);
        }

        PackageFile package = packages.For(facts.Architecture)!;
        await package.VerifyAsync(ct);
        return new UpgradeStep(node, host, package);
    }

    private async Task BackUpAsync(ParseResult flags, ManagerPool managers, CancellationToken ct)
    {
        if (flags.GetValue(_noBackup))
        {
            return;
        }

        IAgeRecipient[] recipients = await _encryption.FindRecipientsAsync(Context, flags, ct);
        string time = Context.Time.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        string path = Path.Combine(flags.GetValue(_backupDirectory) ?? "", $"cluster-{time}.backup");
        await managers.CallAsync(async manager =>
        {
            await WholeFile.WriteAsync(path, replaces: false, WholeFile.Private, file =>
                BackupDownload.WriteAsync(manager, recipients, path, file, ct)
            );
            return path;
        });
        _backup = path;
        await Output.WriteLineAsync($"Backup: {path}");
    }
}
