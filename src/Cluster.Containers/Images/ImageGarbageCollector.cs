using Cluster.Agent.Metrics;
using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Images;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Images;

/// <summary>
/// Removes images that have been unused for a long time and, while the disk is too full, the least recently used ones.
/// Images from archives are kept, and so are those that the cluster needs. The record of an image in use is rewritten
/// periodically, so its update time shows its last use.
/// </summary>
internal sealed partial class ImageGarbageCollector(
    ContainerdClient client, ImageStore images, ImageRemover remover, ImageNeedsReader cluster, ImageLeases leases,
    ContainerEngineOptions options, TimeProvider timeProvider, ILogger<ImageGarbageCollector> logger)
{
    private const string UsedLabel = "cluster.used";

    /// <summary>A caller that pulls an image creates a container from it within this time.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

    /// <summary>A deployment stores the digest of its build within this time, even if the tag has moved on.</summary>
    private static readonly TimeSpan TemporaryKept = TimeSpan.FromHours(1);

    public async Task RunAsync(CancellationToken ct)
    {
        using PeriodicTimer timer = new(Period, timeProvider);
        while (await timer.WaitForNextTickAsync(ct))
        {
            try
            {
                await SweepAsync(timeProvider.GetUtcNow(), IsFull, ct);
            }
            catch (Exception e) when (e is RuntimeException or RpcException or IOException)
            {
                ct.ThrowIfCancellationRequested();
                LogNotSwept(e);
            }
        }
    }

    internal async Task SweepAsync(DateTimeOffset now, Func<bool> isFull, CancellationToken ct)
    {
        if (isFull()) await leases.ReleaseAbandonedAsync(ct);
        ILookup<bool, Image> byUse = await remover.ByUseAsync(ct);
        Image[] all = [.. byUse[true], .. byUse[false]];
        ImageNeeds needs = await cluster.ReadAsync(all, ct);
        if (needs.Doubt is { } doubt && isFull()) LogInDoubt(doubt);
        foreach (Image image in byUse[true].Where(CanBeHadAgain).Union(all.Where(needs.IsNeeded))) await MarkAsync(image, ct);

        bool needsSpace = true;
        foreach (Image image in byUse[false].Where(CanBeHadAgain).Where(needs.MayDelete).OrderBy(static image => image.UpdatedAt.ToDateTimeOffset()))
        {
            TimeSpan unused = now - image.UpdatedAt.ToDateTimeOffset();
            if (unused < Period) return;

            // A node that has left its cluster may have the last copy of an image for the restored one.
            bool isReleased = cluster.IsInCluster && ImageRecords.IsTemporary(image) && unused > TemporaryKept;
            if (!isReleased && !(unused > options.LongestUnusedImage))
            {
                needsSpace = needsSpace && isFull();
                if (!needsSpace) continue;
            }

            await images.RemoveAsync(image.Name, force: false, ct);
            LogRemoved(ImageNames.Familiar(image.Name), unused.TotalHours);
        }
    }

    private static bool CanBeHadAgain(Image image) => ImageInstaller.OriginOf(image) != ImageOrigin.Archive;

    private bool IsFull() => DiskUsage.Of(options.StateDirectory).HasLessFreeThan(options.FreeDiskPercent);

    private async Task MarkAsync(Image image, CancellationToken ct)
    {
        image.Labels[UsedLabel] = "true";
        try
        {
            await client.Images.UpdateAsync(
                new UpdateImageRequest { Image = image, UpdateMask = new FieldMask { Paths = { "labels." + UsedLabel } } }, cancellationToken: ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            // The image has just been removed.
        }
    }

    [LoggerMessage(LogLevel.Information, "clusterd removed image {Image}, which no container has used for {Hours:F1} h")]
    private partial void LogRemoved(string image, double hours);

    [LoggerMessage(LogLevel.Warning, "the disk is low on space, but clusterd keeps the images that services may need, because {Reason}")]
    private partial void LogInDoubt(string reason);

    [LoggerMessage(LogLevel.Warning, "clusterd could not remove unused images and will retry in a few minutes")]
    private partial void LogNotSwept(Exception exception);
}
