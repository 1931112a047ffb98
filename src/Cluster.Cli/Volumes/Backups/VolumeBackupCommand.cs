using Cluster.Model.Specs;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>A command that runs restic as a job of the cluster.</summary>
internal abstract class VolumeBackupCommand : VolumeCommand
{
    private readonly bool _reads;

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
        _reads = addressFlag == "--from";
        Repository = new RepositoryFlags(addressFlag, " (default: that of the volume's backup job)");
        foreach (Option option in Repository.Options)
        {
            Add(option);
        }
    }

    protected RepositoryFlags Repository { get; }

    /// <summary>Takes what the flags leave open from the volume's backup job, or else from the cluster's.</summary>
    protected async Task<BackupRepository> ReadRepositoryAsync(
        ParseResult flags,
        DaemonConnection daemon,
        string volume,
        CancellationToken ct
    )
    {
        string? address = Repository.AddressOf(flags);
        IEnumerable<ServiceSpec> services = (await daemon.ListServicesAsync(ct)).Select(static one =>
            one.Service.ToModel().Spec
        );
        BackupRepository[] known =
        [
            .. services
                .Where(spec => spec.Labels.Get(BackupRepository.VolumeLabel) == volume)
                .Select(BackupRepository.Of)
                .Where(one => address is null || one.Address == address)
                .Distinct(),
        ];

        // The cluster's schedule backs up every volume of a service.
        BackupRepository[] ofCluster =
        [
            .. services
                .Where(static spec => spec.Labels.Get(Model.Backups.BackupLabels.Schedule) is not null)
                .Select(BackupRepository.Of)
                .Where(one => address is null || one.Address == address),
        ];
        if (known.Length == 0)
        {
            known = ofCluster;
        }
        else if (_reads && known is [var own] && ofCluster is [var other] && own.Address != other.Address)
        {
            await Context.Error.WriteLineAsync(
                $"note: this uses {own.Address}; the cluster's backups may be newer: add '--from {other.Address}'"
            );
        }

        string because =
            known.Length > 1
                ? $"volume {volume} has several backup jobs"
                : $"volume {volume} has no scheduled backup to take it from";
        return Repository.Read(flags, known is [var only] ? only : null, because);
    }

    /// <summary>
    /// Returns the node of --node. Without it, a directory is looked for on the volume's node, and for any other
    /// repository the result is null.
    /// </summary>
    protected async Task<VolumeNode?> FindRepositoryNodeAsync(
        ParseResult flags,
        DaemonConnection daemon,
        BackupRepository repository,
        string volume,
        CancellationToken ct
    )
    {
        if (flags.GetValue(NodeFlag) is null && !repository.IsDirectory)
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
