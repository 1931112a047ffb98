using Cluster.Containers.Containerd;
using Cluster.Containers.Wire.Images;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Images;

/// <summary>
/// Removes images that no container has used for long, and while the disk is too full, those that were used last the longest ago. What came from an
/// archive stays. The entry of an image in use is written again and again, so the time of its last change says until when it was.
/// </summary>
internal sealed partial class ImageSweeper(
    ContainerdClient client, ImageStore images, ImageRemover remover, ContainerEngineOptions options, TimeProvider timeProvider,
    ILogger<ImageSweeper> logger)
{
    private const string UsedLabel = "cluster.used";

    /// <summary>Whoever gets an image makes a container of it by then.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(10);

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
        ILookup<bool, Image> byUse = await remover.ByUseAsync(ct);
        foreach (Image image in byUse[true].Where(CanBeHadAgain)) await MarkAsync(image, ct);
        foreach (Image image in byUse[false].Where(CanBeHadAgain).OrderBy(static image => image.UpdatedAt.ToDateTimeOffset()))
        {
            TimeSpan unused = now - image.UpdatedAt.ToDateTimeOffset();
            if (unused < Period || (!(unused > options.LongestUnusedImage) && !isFull())) return;
            await images.RemoveAsync(image.Name, force: false, ct);
            LogRemoved(ImageNames.Familiar(image.Name), unused.TotalHours);
        }
    }

    private static bool CanBeHadAgain(Image image) => ImageInstaller.OriginOf(image) != ImageOrigin.Archive;

    private bool IsFull()
    {
        DriveInfo disk = new(options.StateDirectory);
        return disk.AvailableFreeSpace < disk.TotalSize / 100 * options.FreeDiskPercent;
    }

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
            // Somebody has just removed it.
        }
    }

    [LoggerMessage(LogLevel.Information, "removed the image {Image}, which no container has used for {Hours:F1} h")]
    private partial void LogRemoved(string image, double hours);

    [LoggerMessage(LogLevel.Warning, "images that nobody uses could not be removed; next attempt in some minutes")]
    private partial void LogNotSwept(Exception exception);
}
