using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>A command that runs restic as a job of the cluster.</summary>
internal abstract class VolumeBackupCommand : VolumeCommand
{
    protected VolumeBackupCommand(
        CliContext context,
        string name,
        string description,
        string addressFlag,
        params string[] aliases
    )
        : base(context, name, description, aliases)
    {
        CleansUp = true;
        Repository = new RepositoryFlags(
            addressFlag,
            " (default: that of the volume's backup job, or else the cluster's)"
        );
        foreach (Option option in Repository.Options)
        {
            Add(option);
        }
    }

    protected RepositoryFlags Repository { get; }

    /// <summary>Whether the command reads existing backups, so that newer ones in another repository matter.</summary>
    protected virtual bool ReadsBackups => true;

    protected sealed override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        CredentialSecrets secrets = new(daemon);
        return secrets.UseAsync(() => RunAsync(flags, daemon, secrets, ct), Context.Error);
    }

    /// <summary>Does the work. The secrets that it creates for credential files end with it, unless it keeps them.</summary>
    protected abstract Task RunAsync(
        ParseResult flags,
        DaemonConnection daemon,
        CredentialSecrets secrets,
        CancellationToken ct
    );

    /// <summary>Takes what the flags leave open from the volume's backup job, or else from the cluster's.</summary>
    protected async Task<BackupRepository> ReadRepositoryAsync(
        ParseResult flags,
        DaemonConnection daemon,
        CredentialSecrets secrets,
        string volume,
        CancellationToken ct
    )
    {
        string? address = Repository.AddressOf(flags);
        TeamAccess? team = await TeamAccess.ReadAsync(daemon, volume, ct);
        secrets.TeamStack = team?.Stack;
        ServiceRecord[] services =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static one => one.Service.ToModel()),
        ];
        BackupRepository[] known =
        [
            .. services
                .Select(static service => service.Spec)
                .Where(spec => spec.Labels.Get(BackupRepository.VolumeLabel) == volume)
                .Where(static spec => spec.Labels.Get(BackupLabels.SharedFor) is null)
                .Select(BackupRepository.Of)
                .Where(one => address is null || one.Address == address)
                .Distinct(),
        ];

        // The cluster's schedule backs up every volume of a service.
        ServiceRecord? clusterJob = team is null ? BackupLabels.FindScheduledJob(services) : team.ClusterJob;
        BackupRepository? ofCluster = clusterJob is null ? null : BackupRepository.Of(clusterJob.Spec);
        if (ofCluster is not null && (address is null || ofCluster.Address == address))
        {
            if (known.Length == 0)
            {
                known = [ofCluster];
            }
            else if (ReadsBackups && known is [var own] && own.Address != ofCluster.Address)
            {
                await Context.Error.WriteLineAsync(
                    $"note: this uses {own.Address}; the cluster's backups may be newer: "
                        + $"add '--from {ofCluster.Address}'"
                );
            }
        }

        bool followsCluster = services.Any(service => service.Spec.Labels.Get(BackupLabels.SharedFor) == volume);
        string holder = followsCluster ? "the cluster" : $"volume {volume}";
        string because =
            known.Length > 1
                ? $"volume {volume} has several backup jobs"
                : $"{holder} has no scheduled backup to take it from";
        BackupRepository? usual = known is [var only] ? only : null;
        BackupRepository repository = await Repository.ReadAsync(Context, flags, usual, because, secrets, ct);

        // A team is not told the names of the cluster's secrets.
        return repository with
        {
            Team = team,
            IsShared = team is not null && repository == ofCluster,
        };
    }

    /// <summary>
    /// Returns the node of --node. Without it, a directory is looked for on the volume's node, and for any other
    /// repository, or the cluster's as a team uses it, the result is null.
    /// </summary>
    protected async Task<VolumeNode?> FindRepositoryNodeAsync(
        ParseResult flags,
        DaemonConnection daemon,
        BackupRepository repository,
        string volume,
        CancellationToken ct
    )
    {
        if (flags.GetValue(NodeFlag) is null && (!repository.IsDirectory || repository.IsShared))
        {
            return null;
        }

        List<VolumeNode> nodes = await ListNodesAsync(flags, daemon, volume, withSize: false, ct);
        if (nodes is [var only])
        {
            return only;
        }

        return VolumeNode.Choose(nodes, $"volume {volume}", one => one.Find(volume) is not null)
            ?? throw new CliException($"use --node to specify which node has the directory {repository.Address}");
    }
}
