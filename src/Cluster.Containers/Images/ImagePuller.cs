using System.Security.Cryptography;
using System.Text;
using Cluster.Containers.Registries;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Images;

/// <summary>
/// Pulls images that this node lacks: from another node that loaded the image from an archive, or else from the
/// registry in its name. Nodes come first because a user who loads an archive means that image, whatever a registry has
/// under the same name.
/// </summary>
internal sealed class ImagePuller(
    RegistryClient registry, ImageDownloader downloader, ImageLeases leases, ImageInstaller installer, ILogger<ImagePuller> logger)
{
    public const string LeasePrefix = ImageLeases.Prefix + "pull-";

    /// <summary>Null while this node is in no cluster.</summary>
    public IClusterImages? ClusterImages { get; set; }

    /// <returns>The digest that the image's name resolves to.</returns>
    public async Task<string> PullAsync(ImageReference image, PullMeter meter, CancellationToken ct)
    {
        (IImageSource source, DescriptorDocument target, byte[] content) = await FindAsync(image, ct);
        try
        {
            return await TakeAsync(image, source, target, content, meter, ct);
        }
        catch (ImageFormatException) when (source is MirroredRegistry mirrored && mirrored.LeaveMirrors())
        {
            (target, content) = await source.ManifestAsync(image, image.Digest, ct);
            return await TakeAsync(image, source, target, content, meter, ct);
        }
        catch (Exception e) when (image.Digest is not null && source is PeerSource && e is ImageFormatException or RegistryException)
        {
            // For a digest, a registry has either the same content or nothing.
            (source, target, content) = await FindInRegistryAsync(image, e.Message, ct);
            return await TakeAsync(image, source, target, content, meter, ct);
        }
    }

    /// <summary>Pulls all platforms of an image from other nodes.</summary>
    /// <returns>The image's digest. Null if it has only one platform, or the other nodes do not have them all.</returns>
    public async Task<string?> PullAllPlatformsAsync(ImageReference image, PullMeter meter, CancellationToken ct)
    {
        if (await FindOnPeersAsync(image, ct) is not ({ } found, _) || MultiPlatformImages.EntriesOf(found.Content).Count == 0) return null;

        // A task may pull its own platform at the same time, and a blob has only one writer under a lease.
        string lease = LeasePrefix + RandomNumberGenerator.GetHexString(16, lowercase: true);
        try
        {
            await leases.CreateAsync(lease, ct);
            if (!await downloader.TryFetchAllAsync(found.Source, Exactly(image, found.Target), found.Content, lease, meter, ct)) return null;
            await installer.UnpackAsync(image.Familiar, found.Target, lease, ct);
            await installer.NameAsync(image.Canonical, found.Target, ImageOrigin.Node, ct);
            return found.Target.Digest;
        }
        finally
        {
            await leases.ReleaseAsync(lease, collect: false);
        }
    }

    /// <summary>Returns the index or manifest that the image's name resolves to, without pulling the image.</summary>
    public async Task<byte[]> ReadTargetAsync(ImageReference image, CancellationToken ct) => (await FindAsync(image, ct)).Content;

    /// <summary>Pulls an image by its digest from this source alone.</summary>
    public async Task<string> PullFromAsync(IImageSource source, ImageReference image, PullMeter meter, CancellationToken ct)
    {
        (DescriptorDocument target, byte[] content) = await source.ManifestAsync(image, image.Digest, ct);
        return await TakeAsync(image, source, target, content, meter, ct);
    }

    /// <summary>Resolves the image's name to a digest, on other nodes or in its registry.</summary>
    public async Task<string> ResolveAsync(ImageReference image, CancellationToken ct)
    {
        (Origin? found, string reason) = await FindOnPeersAsync(image, ct);
        return found is not null ? found.Target.Digest! : await AskRegistryAsync(image, reason, source => source.DigestAsync(image, ct), ct);
    }

    /// <summary>Asks the registry whether it gives the image to a client with only these logins.</summary>
    public async Task CheckAccessAsync(ImageReference image, IEnumerable<Model.Objects.Registry> logins, CancellationToken ct)
    {
        RequestLogins.UseAlone(logins);
        await AskRegistryAsync(image, reason: "", source => source.DigestAsync(image, ct), ct);
    }

    /// <summary>Returns the platforms that the image declares, without pulling it.</summary>
    public async Task<ValueList<ImagePlatform>> PlatformsAsync(ImageReference image, CancellationToken ct)
    {
        (IImageSource source, _, byte[] content) = await FindAsync(image, ct);
        return await ImagePlatforms.ReadAsync(content, digest => ReadConfigAsync(source, image, digest, ct));
    }

    /// <summary>Returns the ports that the image exposes, without pulling it.</summary>
    public async Task<string[]> ExposedPortsAsync(ImageReference image, CancellationToken ct)
    {
        (IImageSource source, DescriptorDocument target, byte[] content) = await FindAsync(image, ct);
        ImageReference exact = Exactly(image, target);
        return await ImagePorts.ReadAsync(
            content, async digest => (await source.ManifestAsync(exact, digest, ct)).Content, digest => ReadConfigAsync(source, exact, digest, ct));
    }

    private static async Task<byte[]> ReadConfigAsync(IImageSource source, ImageReference image, string digest, CancellationToken ct)
    {
        await using Stream blob = await source.BlobAsync(image, digest, offset: 0, ct);
        byte[] buffer = new byte[ImageReader.MaxDocumentBytes];
        byte[] config = buffer[..await blob.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, ct)];
        return BlobDigest.Of(config) == digest
            ? config
            : throw new ImageFormatException($"{source.NameFor(image)} sent content that does not match {digest}");
    }

    private async Task<string> TakeAsync(
        ImageReference image, IImageSource source, DescriptorDocument target, byte[] content, PullMeter meter, CancellationToken ct)
    {
        string lease = LeasePrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(image.Canonical)))[..16];
        try
        {
            await leases.CreateAsync(lease, ct);
            await downloader.FetchAsync(source, Exactly(image, target), target, content, lease, meter, ct);
            await installer.UnpackAsync(image.Familiar, target, lease, ct);
            await installer.NameAsync(image.Canonical, target, source is PeerSource peers ? peers.Origin : ImageOrigin.Registry, ct);
            await leases.ReleaseAsync(lease, collect: false);
            return target.Digest!;
        }
        catch (Exception e) when (e is ImageFormatException or RegistryException { IsTemporary: false })
        {
            await leases.ReleaseAsync(lease, collect: true);
            throw;
        }
        finally
        {
            leases.Abandon(lease);
        }
    }

    /// <summary>Parts are asked for by the image's digest: every node that has a copy knows it.</summary>
    private static ImageReference Exactly(ImageReference image, DescriptorDocument target) =>
        image.Digest is null ? ImageReference.Parse($"{image.Canonical}@{target.Digest}").Value : image;

    private async Task<Origin> FindAsync(ImageReference image, CancellationToken ct)
    {
        (Origin? found, string reason) = await FindOnPeersAsync(image, ct);
        return found ?? await FindInRegistryAsync(image, reason, ct);
    }

    private Task<Origin> FindInRegistryAsync(ImageReference image, string reason, CancellationToken ct) =>
        AskRegistryAsync(image, reason, async source =>
        {
            (DescriptorDocument target, byte[] content) =
                await FindUnchangedAsync(source, image, ct) ?? await source.ManifestAsync(image, image.Digest, ct);
            return new Origin(source, target, content);
        }, ct);

    /// <summary>Returns this node's copy of the manifest if a HEAD request, which no registry counts, shows that it is current.</summary>
    private async Task<(DescriptorDocument Descriptor, byte[] Content)?> FindUnchangedAsync(
        MirroredRegistry source, ImageReference image, CancellationToken ct)
    {
        if (image.Digest is { } pinned && await downloader.StoredAsync(pinned, ct) is null) return null;
        return await source.PeekAsync(image, ct) is { } digest ? await downloader.StoredAsync(digest, ct) : null;
    }

    /// <param name="reason">The reason why no other node supplied the image. It is added to the error, since the user
    /// may have loaded the image on one.</param>
    private async Task<T> AskRegistryAsync<T>(ImageReference image, string reason, Func<MirroredRegistry, Task<T>> ask, CancellationToken ct)
    {
        try
        {
            return await ask(await MirroredRegistry.OfAsync(registry, image, logger, ct));
        }
        catch (RegistryException e) when (reason.Length > 0)
        {
            throw e.Beside(reason);
        }
    }

    /// <summary>Returns the image's origin on another node, or the reason why there is none.</summary>
    private async Task<(Origin? Found, string Reason)> FindOnPeersAsync(ImageReference image, CancellationToken ct)
    {
        if (ClusterImages is null) return (null, "");
        PeerSource peers = new(ClusterImages);
        try
        {
            (DescriptorDocument target, byte[] content) = await peers.ManifestAsync(image, image.Digest, ct);
            return (new Origin(peers, target, content), "");
        }
        catch (RegistryException e) when (!e.IsTemporary)
        {
            return (null, e.Message == ImageErrors.NoHolder ? "" : e.Message);
        }
        catch (Exception e) when (image.Digest is not null && e is RegistryException or ImageFormatException or IOException)
        {
            return (null, e.Message); // a registry has the same under this digest, or nothing
        }
        catch (Exception e) when (e is ImageFormatException or IOException)
        {
            throw new RegistryException($"another node should have it, but {e.Message}", IsTemporary: true, e);
        }
    }

    private sealed record Origin(IImageSource Source, DescriptorDocument Target, byte[] Content);
}
