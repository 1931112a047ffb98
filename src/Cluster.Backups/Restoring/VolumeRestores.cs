using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using PendingRestore = Cluster.Model.Backups.PendingRestore;
using PlaceKind = Cluster.Model.Volumes.PlaceKind;
using VolumeSnapshotNames = Cluster.Model.Volumes.VolumeSnapshotNames;

namespace Cluster.Backups.Restoring;

/// <summary>
/// Restores the volumes of a plan, and points the claims of their services at them. A volume appears only when it is
/// whole, and a volume of its name that the node already has becomes a snapshot. The same holds for a bind mount, whose
/// earlier files stay beside it. An anonymous volume returns as a seed (see <see cref="Model.Volumes.RestoredVolumes"/>).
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
                        errors.Enqueue(($"{placement.Volume.Label} on {placement.Node}", error));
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
                $"{string.Join(" and ", cause)} was not restored: {cause.Key}"
            );
            string advice = isGeneral ? "" : "; --skip-volume continues without a volume";
            throw new CliException(string.Join("; ", parts) + advice);
        }
    }

    /// <summary>Once the services run, their next tasks must start with new anonymous volumes, as always.</summary>
    public async Task RemoveSeedsAsync(RestorePlan plan, CancellationToken ct)
    {
        foreach (VolumePlacement placement in plan.Volumes.Where(static one => one.Volume.Kind == PlaceKind.Anonymous))
        {
            if (await FindNodeAsync(placement, ct) is var node && node.Find(placement.Name) is not null)
            {
                await VolumeRemoval.RemoveAsync(node, placement.Name, ct);
            }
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
        bool isPath = volume.Kind == PlaceKind.Path;
        bool exists = isPath || node.Find(placement.Name) is { Path.Length: > 0 };
        string subject = char.ToUpperInvariant(volume.Label[0]) + volume.Label[1..];
        if (exists && progress.Volumes.Get(volume.Snapshot) == nodeName)
        {
            await context.Output.WriteLineAsync($"{subject} is already restored on {nodeName}");
            return;
        }

        VolumeBackup snapshot = source.SnapshotOf(volume);
        string? keepAs = exists ? VolumeSnapshotNames.BeforeRestore(context.Time.GetUtcNow()) : null;
        await context.Output.WriteLineAsync($"Restoring {volume.Label} on {nodeName}");
        DownloadProgress meter = new(context, volume.Host, snapshot.About.SizeBytes);
        string kept;
        await using (
            StagedRestore staged = await client.DownloadAsync(
                snapshot,
                node,
                isPath ? "" : placement.Name,
                meter.Report,
                ct
            )
        )
        {
            kept = await CommitAsync(staged, placement, keepAs, ct);
        }

        await context.Output.WriteLineAsync($"Restored {volume.Label} on {nodeName}{kept}");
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

    /// <returns>The end of a sentence that says where the earlier files are, or an empty text.</returns>
    private async Task<string> CommitAsync(
        StagedRestore staged,
        VolumePlacement placement,
        string? keepAs,
        CancellationToken ct
    )
    {
        switch (placement.Volume.Kind)
        {
            case PlaceKind.Path:
                string aside = await staged.DeliverAsync(placement.Name, placement.Volume.IsFile, keepAs!, ct);
                return aside.Length == 0 ? "" : $"; {aside} keeps the files that it had there";
            case PlaceKind.Anonymous:
                await staged.CommitAsync(keepAs, Model.Specs.Labels.Empty, ct);

                // The task goes to the node that has reported its seed.
                while (!(await _cluster.ListNodesAsync(ct)).Exists(HasSeed))
                {
                    await Task.Delay(RestoredCluster.PollPeriod, context.Time, ct);
                }

                return "";
            default:
                await staged.CommitAsync(keepAs, ct);
                return keepAs is null ? "" : $"; the snapshot {keepAs} keeps the files that it had there";
        }

        bool HasSeed(Model.Objects.NodeRecord node) =>
            node.Name == placement.Node && node.Description.Inventory.Has(placement.Name);
    }

    private async Task<VolumeNode> FindNodeAsync(VolumePlacement placement, CancellationToken ct)
    {
        string volume = placement.Volume.Kind == PlaceKind.Path ? placement.Volume.Host : placement.Name;
        ListNodeVolumesRequest request = new() { Volume = volume, Node = placement.Node };
        VolumeNode node = (await VolumeNode.ListAsync(daemon, request, ct))[0];
        return node.Found.Error.Length == 0 ? node : throw new CliException(node.Found.Error);
    }

    /// <summary>Claims follow their id by themselves, but a restore over another volume takes that one's id.</summary>
    private async Task AdoptAsync(VolumePlacement placement, bool mayHaveMoved, CancellationToken ct)
    {
        SavedVolume volume = placement.Volume;
        IEnumerable<Model.Volumes.VolumeClaimKey> keys = source
            .State.Claims.Where(claim => volume.Covers(claim.Key.Volume) && claim.NodeId.ToString() == volume.NodeId)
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
                Name = key.Volume,
                Node = placement.Node,
                FormerNode = claim.NodeId,
            };
            await daemon.ChangeAsync(_ => daemon.Control.AdoptVolumeAsync(request, daemon.Soon(ct)), ct);
        }
    }
}
