using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Backups.Volumes;
using Cluster.Client.Clones;
using Cluster.Client.Volumes;

namespace Cluster.Backups.Drills;

/// <summary>Restores volumes of a backup into a clone. Each download is a new container, with an empty cache.</summary>
internal sealed class DrillVolumes(
    DaemonConnection daemon,
    CliContext context,
    RestoreSource source,
    BackupRepository repository
)
{
    /// <summary>For what the clone writes, such as the recovery of a database.</summary>
    private const int HeadroomPercent = 20;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(250);

    public async Task RestoreAsync(PendingClone clone, IReadOnlyList<DrillVolume> volumes, CancellationToken ct)
    {
        foreach (DrillVolume volume in volumes)
        {
            RequireData(volume.Saved);
        }

        foreach (IGrouping<Model.Ids.NodeId, DrillVolume> ofNode in volumes.GroupBy(static volume => volume.Node.Id))
        {
            await RequireSpaceAsync(clone, [.. ofNode], ct);
        }

        foreach (DrillVolume volume in volumes)
        {
            try
            {
                await RestoreAsync(clone, volume, await FindNodeAsync(clone, volume, ct), ct);
            }
            catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
            {
                throw new CliException($"{volume.Saved.Label} was not restored on {volume.Node.Name}: {error}");
            }
        }

        // The managers tie the clone's slots to the volumes that the nodes have reported.
        while (!await AreReportedAsync(clone, volumes, ct))
        {
            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    /// <summary>Whether a task has the volume. None has that of a stopped service, or of a slot that the clone lacks.</summary>
    public async Task<bool> IsMountedAsync(PendingClone clone, DrillVolume volume, CancellationToken ct)
    {
        VolumeNode node = await FindNodeAsync(clone, volume, ct);
        return node.Found.Services.GetValueOrDefault(clone.NameOf(volume.Saved.Name)) is { Length: > 0 };
    }

    private void RequireData(SavedVolume volume)
    {
        if (DrillSource.FindEarlierData(source.Catalog, source.Backup, source.SnapshotOf(volume)) is { } earlier)
        {
            string size = HumanText.DecimalSize(earlier.About.SizeBytes!.Value);
            throw new CliException(
                $"{volume.Label} is empty in this backup, but had {size} in that of {HumanText.Minute(earlier.Time)}: "
                    + "if it may be empty, declare it scratch"
            );
        }
    }

    private async Task<bool> AreReportedAsync(
        PendingClone clone,
        IReadOnlyList<DrillVolume> volumes,
        CancellationToken ct
    )
    {
        Model.Objects.NodeRecord[] nodes = [.. (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel())];
        return volumes.All(volume =>
            nodes.Any(node =>
                node.Id == volume.Node.Id && node.Description.Inventory.Has(clone.NameOf(volume.Saved.Name))
            )
        );
    }

    /// <summary>Only the node knows which disk gets the files, so it is asked to stage all of them at once.</summary>
    private async Task RequireSpaceAsync(PendingClone clone, DrillVolume[] ofNode, CancellationToken ct)
    {
        long bytes = ofNode.Sum(volume => source.SnapshotOf(volume.Saved).About.UsedBytes ?? 0);
        VolumeRequest request = new()
        {
            Action = VolumeAction.Stage,
            Volume = clone.NameOf(ofNode[0].Saved.Name),
            SizeBytes = bytes * (100 + HeadroomPercent) / 100,
        };
        try
        {
            await using HeldVolumeCall call = new(await FindNodeAsync(clone, ofNode[0], ct), request, context.Time);
            await call.ReadAsync(ct);
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            throw new CliException($"node {ofNode[0].Node.Name} cannot take the volumes: {error}");
        }
    }

    private async Task RestoreAsync(PendingClone clone, DrillVolume placed, VolumeNode node, CancellationToken ct)
    {
        SavedVolume volume = placed.Saved;
        VolumeBackup snapshot = source.SnapshotOf(volume);
        DownloadProgress meter = new(context, volume.Host, snapshot.About.SizeBytes);
        RepositoryClient client = new(daemon, context, repository);
        await using StagedRestore staged = await client.DownloadAsync(
            snapshot,
            node,
            clone.NameOf(volume.Name),
            meter.Report,
            ct
        );
        await staged.CommitAsync(keepAs: null, clone.VolumeLabels, ct);
        bool canMeasure = placed.Node.Description.FeatureLevel >= Model.FeatureLevels.Fourth;
        if (canMeasure && snapshot.About.SizeBytes > 0 && await IsEmptyAsync(node, clone.NameOf(volume.Name), ct))
        {
            throw new CliException("it had data when it was saved, and has come back empty");
        }

        string size = snapshot.About.SizeBytes is { } bytes ? $" ({HumanText.DecimalSize(bytes)})" : "";
        await context.Output.WriteLineAsync($"  {volume.Label}{size} is restored on {node.Name}");
    }

    private static async Task<bool> IsEmptyAsync(VolumeNode node, string volume, CancellationToken ct)
    {
        VolumeRequest request = new() { Action = VolumeAction.Measure, Places = { volume } };
        return PlaceSizes.Parser.ParseFrom(await node.AskAsync(request, ct)).Bytes.GetValueOrDefault(volume) == 0;
    }

    private async Task<VolumeNode> FindNodeAsync(PendingClone clone, DrillVolume volume, CancellationToken ct)
    {
        ListNodeVolumesRequest request = new()
        {
            Volume = clone.NameOf(volume.Saved.Name),
            Node = volume.Node.Id.ToString(),
        };
        VolumeNode node = (await VolumeNode.ListAsync(daemon, request, ct))[0];
        return node.Found.Error.Length == 0 ? node : throw new CliException(node.Found.Error);
    }
}
