using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using PendingRestore = Cluster.Model.Backups.PendingRestore;
using VolumeSnapshotNames = Cluster.Model.Volumes.VolumeSnapshotNames;

namespace Cluster.Backups.Restoring;

/// <summary>
/// Restores the volumes of a plan, and points the claims of their services at them. A volume appears only when it is
/// whole, and a volume of its name that the node already has becomes a snapshot.
/// </summary>
internal sealed class VolumeRestores(
    DaemonConnection daemon,
    CliContext context,
    RestoreSource source,
    RestoreOptions options
) : IDisposable
{
    private const int MaxAtOnce = 4;

    private readonly RestoredCluster _cluster = new(daemon, context);

    /// <summary>Concurrent changes of the cluster record would conflict.</summary>
    private readonly SemaphoreSlim _recording = new(1, 1);

    public void Dispose() => _recording.Dispose();

    /// <exception cref="CliException">A volume was not restored. The others were.</exception>
    public async Task RunAsync(RestorePlan plan, PendingRestore progress, CancellationToken ct)
    {
        // Once services run, a volume without a claim may have newer data than the backup.
        VolumePlacement[] wanted = [.. plan.Volumes.Where(one => !progress.HasData || plan.IsClaimed(one.Volume))];
        if (wanted.Length == 0)
        {
            return;
        }

        CredentialSecrets secrets = new(daemon);
        ConcurrentQueue<(string Volume, string Cause)> errors = [];
        await secrets.RemoveLabelledAsync(BackupLabels.Restore, ct);
        try
        {
            RepositoryClient client = new(daemon, context, await StoreCredentialsAsync(secrets, ct));
            await Parallel.ForEachAsync(
                wanted,
                new ParallelOptions { MaxDegreeOfParallelism = MaxAtOnce, CancellationToken = ct },
                async (placement, token) =>
                {
                    try
                    {
                        await RestoreAsync(client, placement, progress, token);
                        await AdoptAsync(placement, mayHaveMoved: progress.HasData, token);
                    }
                    catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
                    {
                        errors.Enqueue(($"{placement.Volume.Name} on {placement.Node}", error));
                    }
                }
            );
        }
        finally
        {
            await secrets.RemoveCreatedAsync();
        }

        if (!errors.IsEmpty)
        {
            // A cause that all volumes share, such as a stopped daemon, is no reason to skip one.
            IGrouping<string, string>[] causes = [.. errors.GroupBy(static one => one.Cause, static one => one.Volume)];
            bool isGeneral = causes.Length == 1 && errors.Count == wanted.Length && wanted.Length > 1;
            IEnumerable<string> parts = causes.Select(static cause =>
                $"volume {string.Join(" and ", cause)} was not restored: {cause.Key}"
            );
            string advice = isGeneral ? "" : "; --skip-volume continues without a volume";
            throw new CliException(string.Join("; ", parts) + advice);
        }
    }

    /// <summary>The secrets of the restored schedule may be outdated, or be for another repository.</summary>
    private async Task<BackupRepository> StoreCredentialsAsync(CredentialSecrets secrets, CancellationToken ct)
    {
        Dictionary<Credential, string> names = [];
        foreach ((Credential credential, byte[] content) in options.Credentials)
        {
            names[credential] = $"cluster-restore-{credential.File}-{daemon.NewName()[^6..]}";
            await secrets.CreateAsync(names[credential], content, BackupLabels.Restore, ct);
        }

        return Credential.RepositoryOf(options.Address, names);
    }

    private async Task RestoreAsync(
        RepositoryClient client,
        VolumePlacement placement,
        PendingRestore progress,
        CancellationToken ct
    )
    {
        (SavedVolume volume, string nodeName) = placement;
        VolumeNode node = await FindNodeAsync(placement, ct);
        bool exists = node.Find(volume.Name) is { Path.Length: > 0 };
        if (exists && progress.Volumes.Get(volume.Snapshot) == nodeName)
        {
            await context.Output.WriteLineAsync($"Volume {volume.Name} is already restored on {nodeName}");
            return;
        }

        VolumeBackup snapshot = source.SnapshotOf(volume);
        string? keepAs = exists ? VolumeSnapshotNames.BeforeRestore(context.Time.GetUtcNow()) : null;
        await context.Output.WriteLineAsync($"Restoring volume {volume.Name} on {nodeName}");
        DownloadProgress meter = new(context, volume.Name, snapshot.About.SizeBytes);
        await using (StagedRestore staged = await client.DownloadAsync(snapshot, node, volume.Name, meter.Report, ct))
        {
            await staged.CommitAsync(keepAs, ct);
        }

        string kept = keepAs is null ? "" : $"; the snapshot {keepAs} keeps the files that it had there";
        await context.Output.WriteLineAsync($"Restored volume {volume.Name} on {nodeName}{kept}");
        await _recording.WaitAsync(ct);
        try
        {
            await _cluster.ChangeRestoreAsync(
                now => now with { Volumes = now.Volumes.With(volume.Snapshot, nodeName) },
                ct
            );
        }
        finally
        {
            _recording.Release();
        }
    }

    private async Task<VolumeNode> FindNodeAsync(VolumePlacement placement, CancellationToken ct)
    {
        ListNodeVolumesRequest request = new() { Volume = placement.Volume.Name, Node = placement.Node };
        VolumeNode node = (await VolumeNode.ListAsync(daemon, request, ct))[0];
        return node.Found.Error.Length == 0 ? node : throw new CliException(node.Found.Error);
    }

    /// <summary>Claims follow their id by themselves, but a restore over another volume takes that one's id.</summary>
    private async Task AdoptAsync(VolumePlacement placement, bool mayHaveMoved, CancellationToken ct)
    {
        SavedVolume volume = placement.Volume;
        IEnumerable<Model.Volumes.VolumeClaimKey> keys = source
            .State.Claims.Where(claim => claim.Key.Volume == volume.Name && claim.NodeId.ToString() == volume.NodeId)
            .Select(static claim => claim.Key)
            .Where(key => volume.Services.Contains(key.Service));
        foreach (Model.Volumes.VolumeClaimKey key in keys)
        {
            ListVolumeClaimsResponse listed = await daemon.CallAsync(() =>
                daemon.Control.ListVolumeClaimsAsync(new() { Service = key.Service }, daemon.Soon(ct))
            );
            VolumeClaim? claim = listed.Claims.FirstOrDefault(one => one.Slot == key.Slot && one.Volume == key.Volume);

            if (claim is null or { NodeId.Length: 0 })
            {
                continue;
            }

            bool isInPlace = mayHaveMoved ? claim.Node.Length > 0 : claim.Node == placement.Node;
            if (isInPlace && claim.Problem.Length == 0)
            {
                continue;
            }

            AdoptVolumeRequest request = new()
            {
                Name = volume.Name,
                Node = placement.Node,
                FormerNode = claim.NodeId,
            };
            await daemon.ChangeAsync(_ => daemon.Control.AdoptVolumeAsync(request, daemon.Soon(ct)), ct);
        }
    }
}
