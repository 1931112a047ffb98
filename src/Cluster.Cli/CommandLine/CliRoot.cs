using Cluster.Cli.Alerts;
using Cluster.Cli.Backups;
using Cluster.Cli.Backups.Drills;
using Cluster.Cli.Backups.Scheduling;
using Cluster.Cli.Build;
using Cluster.Cli.Certificates;
using Cluster.Cli.Completion;
using Cluster.Cli.Containers;
using Cluster.Cli.Contexts;
using Cluster.Cli.Dashboard;
using Cluster.Cli.Debugging;
using Cluster.Cli.Events;
using Cluster.Cli.Explanations;
using Cluster.Cli.Identities;
using Cluster.Cli.Images;
using Cluster.Cli.Info;
using Cluster.Cli.Live;
using Cluster.Cli.Machine;
using Cluster.Cli.Networks;
using Cluster.Cli.Nodes;
using Cluster.Cli.Registries;
using Cluster.Cli.Revisions;
using Cluster.Cli.Routes;
using Cluster.Cli.Secrets;
using Cluster.Cli.Services;
using Cluster.Cli.Stacks;
using Cluster.Cli.Tasks;
using Cluster.Cli.Versions;
using Cluster.Cli.Volumes;
using Cluster.Cli.Volumes.Backups;
using Cluster.Model.States;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// Builds the command tree: noun-verb commands, and Docker's top-level verbs for standalone containers.
/// </summary>
internal sealed class CliRoot(CliContext context, string? typedWord)
{
    /// <param name="context">What the commands get.</param>
    /// <param name="firstArgument">If it is a command, other nouns stay empty: their flags take milliseconds to build.</param>
    public static RootCommand Create(CliContext context, string? firstArgument = null)
    {
        RootCommand root = new CliRoot(context, firstArgument is [>= 'a' and <= 'z', ..] ? firstArgument : null).Nouns();
        foreach (Option flag in ConnectionChoice.CreateFlags()) root.Add(flag);
        foreach (Command verb in OfContainers(context)) root.Add(verb);
        return root;
    }

    private RootCommand Nouns() => new("Runs containers on a cluster. Start with 'cluster help node init'.")
    {
        Noun("node", "Create or join a cluster, and manage its nodes", () =>
        [
            new NodeInitCommand(context), new NodeJoinCommand(context), new NodeJoinTokenCommand(context), new NodeLeaveCommand(context),
            new NodeListCommand(context), new NodeInspectCommand(context), new NodeUpdateCommand(context), NodeRoleCommand.Promote(context),
            NodeRoleCommand.Demote(context), new NodeUnlockCommand(context), new NodeUnlockKeyCommand(context), new NodeTasksCommand(context),
            new NodeRemoveCommand(context), new NodeCaCommand(context), new Setup.NodeAddCommand(context),
            new Maintenance.NodeRebootCommand(context),
            Group(
                "settings", "Export the cluster-wide settings to a file, and apply them from it",
                new Settings.SettingsExportCommand(context), new Settings.SettingsApplyCommand(context)),
        ]),
        Noun("service", "Manage services: containers that the cluster keeps running", () =>
        [
            new ServiceCreateCommand(context), new ServiceListCommand(context), new ServiceTasksCommand(context), new ServiceInspectCommand(context),
            new ServiceRunsCommand(context), new ServiceUpdateCommand(context), HistoryCommand.OfServices(context),
            DifferenceCommand.OfServices(context), new ServiceRollbackCommand(context), new ServiceScaleCommand(context),
            new ServiceRestartCommand(context), new ServiceRebalanceCommand(context), new OneOffs.ServiceRunCommand(context),
            new ServiceLogsCommand(context), new ServiceStatsCommand(context), new ServiceRemoveCommand(context),
        ]),
        Noun("stack", "Manage stacks: services deployed together from a Compose file", () =>
        [
            new StackDeployCommand(context), new StackConfigCommand(context), new StackListCommand(context), new StackTasksCommand(context),
            new Clones.StackCloneCommand(context),
            new StackServicesCommand(context), HistoryCommand.OfStacks(context), DifferenceCommand.OfStacks(context),
            new StackLogsCommand(context), new StackRollbackCommand(context), new StackExportCommand(context), new StackRemoveCommand(context),
            Group(
                "git", "Manage stacks that follow a Git branch, after 'stack deploy --git'",
                [new Git.GitStatusCommand(context), .. Git.GitSteerCommand.CreateAll(context)]),
        ]),
        Noun("network", "Manage overlay networks, which connect containers across nodes, and this machine's networks", () =>
        [
            new NetworkCreateCommand(context), new NetworkListCommand(context), new NetworkInspectCommand(context),
            new NetworkRemoveCommand(context), new NetworkPruneCommand(context),
            NetworkConnectCommand.Connect(context), NetworkConnectCommand.Disconnect(context), new NetworkVerifyCommand(context),
        ]),
        Noun("firewall", "Open this machine's firewall (ufw, firewalld or iptables) for the cluster", () =>
            [new Firewalls.FirewallAllowCommand(context), new Firewalls.FirewallRevokeCommand(context)]),
        Noun("route", "Manage HTTP routing: forward requests on ports 80 and 443 to services by host name", () =>
            [new RouteListCommand(context), new RouteInspectCommand(context), new RouteLogs.RouteLogsCommand(context),
                new RouteConfigCommand(context)]),
        Files(SecretKind.Secret, "Manage secrets: confidential files for containers"),
        Files(SecretKind.Config, "Manage configs: non-confidential files for containers"),
        Noun("task", "Manage tasks: single attempts to run a container of a service", () =>
        [
            new AllTasksCommand(context), TaskExecCommand.OfTasks(context), new TaskInspectCommand(context), new TaskKillCommand(context),
            new TaskTopCommand(context),
        ]),
        Noun("container", "Manage standalone containers on this machine; these commands also work at the top level: 'cluster run'", () =>
            [.. OfContainers(context), new ContainerTopCommand(context), new ContainerPruneCommand(context)]),
        Noun("image", "Manage images on this machine", () =>
        [
            ImageTransferCommand.Pull(context), ImageTransferCommand.Push(context),
            new ImageBuildCommand(context), new ImageTagCommand(context), new ImageLoadCommand(context), new ImageSaveCommand(context),
            new ImageListCommand(context), new ImageHistoryCommand(context), new ImageRemoveCommand(context), new ImagePruneCommand(context),
        ]),
        Noun("volume", "Manage volumes and their data", () =>
        [
            new VolumeCreateCommand(context), new VolumeListCommand(context), new VolumeInspectCommand(context),
            new VolumeCopyCommand(context), new VolumeSaveCommand(context), new VolumeLoadCommand(context),
            Group(
                "snapshot", "Manage volume snapshots",
                new SnapshotCreateCommand(context), new SnapshotListCommand(context), new SnapshotRemoveCommand(context),
                new SnapshotPrepareCommand(context)),
            new VolumeRestoreCommand(context),
            Group(
                "backup", "Back up volumes with restic, to a directory, an NFS share, S3 or SFTP", new VolumeBackupCreateCommand(context),
                new VolumeBackupListCommand(context), new VolumeBackupRestoreCommand(context)),
            new VolumeRemoveCommand(context), new VolumePruneCommand(context),
            new VolumeUpdateCommand(context), new VolumeMoveCommand(context), new VolumeAdoptCommand(context),
            new VolumeVerifyCommand(context),
        ]),
        Noun("registry", "Manage registry logins and certificates", () =>
            [new RegistryLoginCommand(context), new RegistryLogoutCommand(context), new RegistryListCommand(context)]),
        Noun("alert", "Send problems to a webhook, Slack, ntfy or a mail server, and silence them", () =>
        [
            new AlertAddCommand(context), new AlertListCommand(context), new AlertTestCommand(context), new AlertSilenceCommand(context),
            AlertNamesCommand.Unsilence(context), AlertNamesCommand.Resume(context), AlertNamesCommand.Remove(context),
        ]),
        Noun("backup", "Back up and restore the cluster", () =>
        [
            new BackupScheduleCommand(context), new BackupRunCommand(context), new BackupStatusCommand(context), new BackupListCommand(context),
            new BackupUnscheduleCommand(context), new BackupJobCommand(context), new BackupVerifyCommand(context), new DrillJobCommand(context),
            new BackupCreateCommand(context), new BackupInspectCommand(context), new BackupRestoreCommand(context), new VolumeJobCommand(context),
        ]),
        Noun("cert", "Manage user certificates", () =>
        [
            new CertIssueCommand(context), new CertListCommand(context), new CertUpdateCommand(context), new CertRevokeCommand(context),
            new CertUnblockCommand(context), new CertWhoamiCommand(context),
        ]),
        Noun("auth", "Manage logins: OpenID Connect providers, their rules, and one-time links", () => Login.AuthCommands.Create(context)),
        new Login.LoginCommand(context),
        new Login.LogoutCommand(context),
        Noun("context", "Manage contexts: saved connections to other clusters", () =>
            [new ContextCreateCommand(context), new ContextListCommand(context), new ContextUseCommand(context), new ContextRemoveCommand(context)]),
        Noun("debug", "Show internal state for troubleshooting", () =>
            [new DebugMemoryCommand(context), new DebugOwnedCommand(context), new DebugRaftCommand(context)]),
        new Maintenance.UpgradeCommand(context),
        new Import.ImportCommand(context),
        new Ssh.DialStdioCommand(context),
        new Problems.StatusCommand(context),
        new ExplainCommand(context),
        new Doctor.DoctorCommand(context),
        new ForwardCommand(context),
        new DashboardCommand(context),
        new TopCommand(context),
        new EventsCommand(context),
        new Audit.AuditCommand(context),
        Noun("system", "Manage this machine", () => [new SystemPruneCommand(context)]),
        new CompletionCommand(context),
        new HelpCommand(context),
        new InfoCommand(context),
        new VersionCommand(context),
    };

    private static Command[] OfContainers(CliContext context) =>
    [
        new ContainerRunCommand(context), new ContainerCreateCommand(context), new ContainerListCommand(context),
        TaskExecCommand.OfContainers(context),
        new ContainerAttachCommand(context), new ContainerLogsCommand(context),
        new ContainerStartCommand(context), ContainerStopCommand.Stop(context), ContainerStopCommand.Restart(context),
        new ContainerKillCommand(context), new ContainerWaitCommand(context), new ContainerRemoveCommand(context),
        new ContainerRenameCommand(context), new ContainerInspectCommand(context),
        ContainerPauseCommand.Pause(context), ContainerPauseCommand.Unpause(context), new ContainerCopyCommand(context),
        new ContainerDiffCommand(context), new ContainerPortCommand(context), new ContainerStatsCommand(context),
        new ContainerCommitCommand(context),
    ];

    private Command Files(SecretKind kind, string description) => Noun(SecretReferenceSyntax.Name(kind), description, () =>
    [
        new SecretCreateCommand(context, kind), new SecretListCommand(context, kind), new SecretInspectCommand(context, kind),
        new SecretUpdateCommand(context, kind), new SecretRemoveCommand(context, kind),
        .. kind == SecretKind.Secret ? [new SecretEncryptCommand(context), new SecretRecipientCommand(context)] : Array.Empty<Command>(),
    ]);

    private Command Noun(string name, string description, Func<Command[]> verbs) =>
        Group(name, description, typedWord is null || typedWord == name ? verbs() : []);

    private static Command Group(string name, string description, params Command[] verbs)
    {
        Command noun = new(name, description);
        foreach (Command verb in verbs) noun.Add(verb);
        return noun;
    }
}
