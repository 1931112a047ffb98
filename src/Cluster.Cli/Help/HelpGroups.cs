namespace Cluster.Cli.Help;

/// <summary>The headings of <c>cluster --help</c> and of long flag lists, in the order in which they are printed.</summary>
internal static class HelpGroups
{
    /// <summary>A command with more flags than this lists them under headings.</summary>
    public const int MaxUngroupedFlags = 16;

    private const string Setup = "Setup commands";
    private const string Applications = "Application commands";
    private const string Data = "Data commands";
    private const string Monitoring = "Monitoring and troubleshooting commands";
    private const string Access = "Access commands";
    private const string Machine = "Single-machine commands";

    private static readonly HelpGroup[] Workloads =
    [
        new(
            "Scaling and job options",
            "--mode --replicas --scale --max-concurrent --schedule --timezone --overlap --missed"
        ),
        new(
            "Process options",
            "--env --entrypoint --args --user --group --workdir --tty --interactive --init --container-label"
        ),
        new("Storage options", "--mount --volume --volumes-from --tmpfs --secret --config --read-only --storage-opt"),
        new(
            "Network options",
            "--route --publish --expose --network --ip --endpoint-mode --hostname --domainname --host --add-host --dns"
        ),
        new("Placement options", "--constraint --placement-pref --replicas-max-per-node --priority"),
        new(
            "Resource options",
            "--limit --reserve --generic-resource --memory --shm-size --cpus --cpu --cpuset --pids-limit --gpus"
        ),
        new("Disk I/O options", "--blkio --device-read --device-write"),
        new("Health check options", "--health --no-healthcheck --readiness"),
        new("Primary and member options", "--primary --member-group --max-unavailable"),
        new("Start and stop options", "--depends-on --restart --stop --drain --rm"),
        new("Update options", "--update --pause --resume --abort"),
        new("Rollback options", "--rollback"),
        new("Logging options", "--log"),
        new(
            "Security options",
            "--cap --privileged --device --security-opt --pid --ipc --sysctl --ulimit --oom-score-adj"
        ),
    ];

    private static readonly HelpGroup[] Nodes =
    [
        new(
            "Node options",
            "--name --availability --label --role --wait --advertise-addr --listen-addr --data-path-addr"
        ),
        new("SSH setup options", "--managers --package --sudo-password-file --no-firewall"),
        new("Security options", "--encrypt-traffic --autolock --cert-expiry --external-ca --ca"),
        new("Network options", "--default-addr-pool --data-path-port"),
        new("Scheduling options", "--auto-rebalance --dispatcher --task"),
        new("Volume options", "--volume"),
        new("Log and problem options", "--log --problem"),
    ];

    private static readonly HelpGroup[] Storage =
    [
        new("Repository options", "--to --from --image --password --s3-key --ssh-key --host-key --restic-env"),
        new("Backup file options", "--age-key-file --passphrase-file"),
        new("Schedule options", "--schedule --timezone --overlap --missed --time-limit"),
        new("Retention options", "--keep"),
        new("Node options", "--advertise-addr --listen-addr --data-path-addr --nodes --map"),
        new(
            "CSI options",
            "--availability --required-bytes --limit-bytes --secret --type --scope --sharing --topology --group --fs-type "
                + "--mount-flag --from-snapshot"
        ),
    ];

    private static readonly HelpGroup[] Stacks =
    [
        new("Compose file options", "--compose-file --env-file --profile --build --resolve-image"),
        new("Git options", "--git --branch --env"),
    ];

    private static readonly HelpGroup[] Routes =
    [
        new("Certificate options", "--acme --print-root"),
        new("Load balancer options", "--trusted-proxies --proxy-protocol --health-port"),
    ];

    private static readonly HelpGroup[] Alerts =
    [
        new("Receiver options", "--webhook --slack --ntfy --smtp --heartbeat --template-file --interval"),
        new("Mail options", "--from --to --no-tls"),
        new("Authentication options", "--username --password --token --ca-cert"),
    ];

    public static IReadOnlyList<HelpGroup> TopLevel { get; } =
    [
        new(Setup, "node firewall", "Create a cluster, manage nodes, open their ports"),
        new(Setup, "upgrade import", "Upgrade all nodes; move stacks here from Docker"),
        new(Setup, "completion help", "Set up tab completion; describe a command"),
        new(Applications, "stack", "Deploy Compose files, and roll them back"),
        new(Applications, "service task", "Manage services and their containers"),
        new(Applications, "route network", "Manage HTTPS routing and overlay networks"),
        new(Applications, "secret config", "Manage the files that services receive"),
        new(Applications, "image registry", "Build and copy images; log in to registries"),
        new(Data, "volume", "Manage volumes, their replicas and snapshots"),
        new(Data, "backup", "Back up, verify and restore the cluster"),
        new(Monitoring, "status alert", "Show problems; send them to a receiver"),
        new(Monitoring, "explain doctor", "Find out why tasks do not run; check the nodes"),
        new(Monitoring, "top events audit", "Show resource usage, changes and who made them"),
        new(Monitoring, "dashboard forward", "Open the dashboard, or a service's port, locally"),
        new(Monitoring, "info version debug", "Show settings, versions and internal state"),
        new(Access, "login logout context", "Connect to a cluster from another machine"),
        new(Access, "cert auth", "Manage user certificates, logins and teams"),
        new(Machine, "container system", "Manage standalone containers, or use Docker's verbs:"),
        new(
            Machine,
            "run create ps exec attach logs start stop restart kill wait rm rename inspect pause unpause cp diff port stats commit",
            ""
        ),
    ];

    /// <summary>Returns the groups for the flags of the commands below a top-level command. Other flags are listed first.</summary>
    public static IReadOnlyList<HelpGroup> OfFlags(string topLevelCommand) =>
        topLevelCommand switch
        {
            "service" or "container" or "run" or "create" => Workloads,
            "node" => Nodes,
            "backup" or "volume" => Storage,
            "stack" => Stacks,
            "route" => Routes,
            "alert" => Alerts,
            _ => [],
        };
}
