using Cluster.Api.V1;
using Cluster.Client.Build.Transfer;
using Grpc.Core;

namespace Cluster.Client.Images;

/// <summary>Loads an image archive on this machine, or on a manager of a context.</summary>
internal static class ImageLoader
{
    private const int PartBytes = 1 << 20;

    /// <summary>Returns the references of the loaded images.</summary>
    public static Task<IEnumerable<string>> LoadAsync(
        CliContext context,
        DaemonConnection daemon,
        Stream archive,
        bool isQuiet,
        CancellationToken ct
    ) =>
        daemon.IsRemote
            ? ManagerFailover.RunAsync(
                context,
                daemon,
                () => LoadOnManagerAsync(context, daemon, archive, isQuiet, ct),
                archive.CanSeek,
                ct
            )
            : LoadHereAsync(daemon, archive, ct);

    private static async Task<IEnumerable<string>> LoadHereAsync(
        DaemonConnection daemon,
        Stream archive,
        CancellationToken ct
    )
    {
        using AsyncClientStreamingCall<LoadImageRequest, LoadImageResponse> call = daemon.Images.LoadImage(
            cancellationToken: ct
        );
        return (
            await Upload.SendAsync(daemon, call, archive, PartBytes, part => new LoadImageRequest { Data = part }, ct)
        ).References;
    }

    /// <summary>Sends only the parts that no earlier archive has brought to the manager.</summary>
    private static async Task<IEnumerable<string>> LoadOnManagerAsync(
        CliContext context,
        DaemonConnection daemon,
        Stream archive,
        bool isQuiet,
        CancellationToken ct
    )
    {
        if (archive.CanSeek)
            archive.Position = 0; // this may be a second attempt
        using TurnTakingCall<TransferRequest, LoadArchiveResponse> call = new(
            daemon.Archives.LoadArchive(cancellationToken: ct)
        );
        using TransferProgress progress = new(context, daemon.Manager, isQuiet);
        TransferSender sender = new(call.SendAsync, async token => (await call.ReadAsync(token)).Needs, progress);
        await sender.SendAsync(Chunker.Split(archive).Select(ContentPart.OfChunk), ct);
        progress.EndArchive();
        return (await call.ReadAsync(ct)).References;
    }
}
