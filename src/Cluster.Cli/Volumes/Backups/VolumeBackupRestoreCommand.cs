using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;
using Grpc.Core;
using VolumeSnapshotNames = Cluster.Model.Volumes.VolumeSnapshotNames;

namespace Cluster.Cli.Volumes.Backups;

/// <summary><c>volume backup restore</c>: gives a volume, or a new one, the files of a backup.</summary>
internal sealed class VolumeBackupRestoreCommand : VolumeBackupCommand
{
    private static readonly TimeSpan AdoptionTimeout = TimeSpan.FromMinutes(2);

    private readonly Argument<string> _volume;
    private readonly Argument<string?> _newVolume;
    private readonly Option<string> _backup;

    public VolumeBackupRestoreCommand(CliContext context)
        : base(
            context,
            "restore",
            "Restore a volume from a backup, in place or as a new volume. In place, its tasks restart once, and its "
                + "current files are kept as a snapshot: cluster volume backup restore db",
            "--from"
        )
    {
        _volume = One(
            "VOLUME",
            "Volume that was backed up, or with --node the source of a bind mount; it does not have to exist"
        );
        _newVolume = Optional("NEW_VOLUME", "Create a new volume with this name, and leave VOLUME unchanged");
        _backup = Text("--backup", "Backup id from 'cluster volume backup ls' (default: the volume's newest backup)");
    }

    protected override async Task RunAsync(
        ParseResult flags,
        DaemonConnection daemon,
        CredentialSecrets secrets,
        CancellationToken ct
    )
    {
        string volume = flags.GetRequiredValue(_volume);
        BackupRepository repository = await ReadRepositoryAsync(flags, daemon, secrets, volume, ct);
        RepositoryClient client = new(daemon, Context, repository);
        if (Model.Volumes.HostPaths.IsPath(volume))
        {
            if (flags.GetValue(NodeFlag) is null || flags.GetValue(_newVolume) is not null)
            {
                throw new CliException(
                    $"a bind mount returns to its own path: give --node for the node that gets {volume}, and no NEW_VOLUME"
                );
            }

            VolumeNode receiver = (await ListNodesAsync(flags, daemon, volume, withSize: false, ct))[0];
            await new PathRestore(Context, client, receiver, volume.TrimEnd('/')).RunAsync(flags.GetValue(_backup), ct);
            return;
        }

        RestoreTarget target = await RestoreTarget.ReadAsync(daemon, volume, ct);
        if (flags.GetValue(_newVolume) is not { } newVolume)
        {
            VolumeNode home = flags.GetValue(NodeFlag) is null
                ? target.ChooseInPlace()
                : target.NodeOf((await ListNodesAsync(flags, daemon, volume, withSize: false, ct))[0].Found.NodeId);
            IReadOnlyList<VolumeClaim> claims = target.ClaimsServedBy(home);
            await RestoreInPlaceAsync(
                client,
                await ChooseAsync(flags, client, target, home, ct),
                home,
                volume,
                claims,
                ct
            );
            return;
        }

        await RequireFreeAsync(daemon, newVolume, ct);
        VolumeNode? given = await FindRepositoryNodeAsync(flags, daemon, repository, volume, ct);
        VolumeNode node = given is null ? target.ChooseSuitable() : target.NodeOf(given.Found.NodeId);
        await CreateAsync(client, await ChooseAsync(flags, client, target, node, ct), node, newVolume, ct);
        await Output.WriteLineAsync(newVolume);
    }

    private static async Task RequireFreeAsync(DaemonConnection daemon, string volume, CancellationToken ct)
    {
        if (!Model.Volumes.VolumeValidator.IsName(volume))
        {
            throw new CliException(
                $"'{volume}' is not a valid volume name: letters, digits, '_', '.' and '-', the first a letter or digit"
            );
        }

        List<VolumeNode> nodes = await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest { Volume = volume }, ct);
        if (nodes.Find(node => node.Find(volume) is not null) is { } owner)
        {
            throw new CliException(
                $"volume {volume} already exists on {owner.Name}: choose another name, or none to restore in place"
            );
        }
    }

    private async Task<VolumeBackup> ChooseAsync(
        ParseResult flags,
        RepositoryClient client,
        RestoreTarget target,
        VolumeNode node,
        CancellationToken ct
    )
    {
        string volume = flags.GetRequiredValue(_volume);
        string? wanted = flags.GetValue(_backup);
        IReadOnlyList<VolumeBackup> backups = await client.ListAsync(
            wanted is null ? volume : null,
            node.Found.NodeId,
            ct
        );
        VolumeBackup backup = BackupChoice.Of(backups, volume, wanted, target.ExpectedId(node));
        if (backup.Volume != volume && flags.GetValue(_newVolume) is null)
        {
            throw new CliException(
                $"{backup.ShortId} is a backup of volume {backup.Volume}, not of {volume}: restore it into a new volume"
            );
        }

        await Context.Error.WriteLineAsync($"restoring backup {BackupChoice.Describe(backup)} on {node.Name}");
        if (wanted is null && backups.Any(other => other.About.Identity.Id != backup.About.Identity.Id))
        {
            await Context.Error.WriteLineAsync(
                $"note: 'cluster volume backup ls {volume}' also lists backups with another volume id, or none"
            );
        }

        return backup;
    }

    private async Task CreateAsync(
        RepositoryClient client,
        VolumeBackup backup,
        VolumeNode node,
        string volume,
        CancellationToken ct
    )
    {
        try
        {
            DownloadProgress progress = new(Context, volume, backup.About.SizeBytes);
            await client.RestoreAsync(backup, node, volume, progress.Report, ct);
        }
        catch (NodeTooOldException)
        {
            await client.RestoreUnstagedAsync(backup, node, volume, ct);
        }
    }

    private async Task RestoreInPlaceAsync(
        RepositoryClient client,
        VolumeBackup backup,
        VolumeNode node,
        string volume,
        IReadOnlyList<VolumeClaim> claims,
        CancellationToken ct
    )
    {
        // The managers list a replicated volume without a path if its node has lost it.
        bool exists = node.Find(volume) is { Path.Length: > 0 };
        bool needsAdoption = claims.Any(claim =>
            !exists || claim.NodeId != node.Found.NodeId || claim.Problem.Length > 0
        );
        VolumeReplacement replacement = new(Context, node, volume);
        DownloadProgress progress = new(Context, volume, backup.About.SizeBytes);
        bool mayHaveChanged = false;
        try
        {
            await using StagedRestore staged = await client.DownloadAsync(backup, node, volume, progress.Report, ct);
            await replacement.WhileStoppedAsync(() => CommitAsync(staged), ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && !mayHaveChanged)
        {
            throw new CliException(
                $"the restore on {node.Name} was interrupted, and volume {volume} is unchanged: {e.Status.Detail}"
            );
        }

        await Output.WriteLineAsync(volume);
        await Output.FlushAsync(ct);
        await replacement.WaitAsync(claims.Select(static claim => claim.Service), ct);

        async Task CommitAsync(StagedRestore staged)
        {
            mayHaveChanged = true;
            string? keepAs = exists ? VolumeSnapshotNames.BeforeRestore(Context.Time.GetUtcNow()) : null;
            try
            {
                await staged.CommitAsync(keepAs, ct);
            }
            catch (Exception e) when (keepAs is not null && e is OperationCanceledException or RpcException)
            {
                await Context.Error.WriteLineAsync($"The volume is restored only if it has a snapshot {keepAs}");
                throw;
            }

            if (keepAs is not null)
            {
                await Context.Error.WriteLineAsync($"The previous files are in snapshot {keepAs}");
            }

            if (needsAdoption)
            {
                await AdoptAsync(node, volume, claims[0].NodeId, ct);
            }

            await replacement.NoteRestoreAsync();
        }
    }

    /// <summary>Lets the services that wait for their lost data use the restored volume.</summary>
    private async Task AdoptAsync(VolumeNode node, string volume, string formerNodeId, CancellationToken ct)
    {
        DaemonConnection daemon = node.Daemon;
        AdoptVolumeRequest request = new()
        {
            Name = volume,
            Node = node.Found.NodeId,
            FormerNode = formerNodeId,
        };
        long since = Context.Time.GetTimestamp();
        while (true)
        {
            try
            {
                await daemon.Control.AdoptVolumeAsync(request, daemon.Soon(ct));
                return;
            }
            catch (RpcException e) when (MayPass(e) && Context.Time.GetElapsedTime(since) < AdoptionTimeout)
            {
                await Task.Delay(VolumeMoves.Period, Context.Time, ct);
            }
            catch (RpcException e)
            {
                throw new CliException(
                    $"volume {volume} is restored on {node.Name}, but its services do not use it yet: "
                        + $"{RpcErrorText.Of(e)}. Then run 'cluster volume adopt --node {node.Name} {volume}'"
                );
            }
        }

        // The node has yet to report the volume, or the lease of the former node has yet to end.
        static bool MayPass(RpcException e) =>
            e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded
            || e.Reason() == Model.ErrorReasons.NotYet;
    }
}
