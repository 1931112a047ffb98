using Cluster.Containers.Containerd;
using Cluster.Containers.Registries;
using Cluster.Containers.Volumes;
using Cluster.Containers.Wire.Images;
using Cluster.Containers.Wire.Types;
using Cluster.Model;
using Cluster.Model.Health;
using Cluster.Model.Images;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Volumes;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Images;

/// <summary>
/// The node's images in containerd. An image is written under a lease, and nothing else refers to it until every blob
/// is verified and its layers are unpacked. One archive is loaded at a time; everything else may run on any thread.
/// </summary>
internal sealed partial class ImageStore(
    ContainerdClient client, BlobStore blobs, ImageCache cache, ImageFacts facts, ImageLeases leases, ImageInstaller installer,
    ArchiveLoader loader, ImagePuller puller, ImagePusher pusher, ImageSaver saver, ImageRemover remover, MultiPlatformImages multiPlatform,
    ILogger<ImageStore> logger)
    : IImageStore, IDisposable
{
    private const string LoadLease = ImageLeases.Prefix + "load";

    private readonly SemaphoreSlim _loading = new(1, 1);
    private readonly SharedPulls _pulls = new(new FallbackPuller(puller).PullAsync);

    public event Action? Changed;

    /// <summary>Null if this engine has no volume snapshots.</summary>
    public IVolumeBackups? Backups { get; set; }

    public async Task<IReadOnlyList<string>> LoadAsync(Stream archive, CancellationToken ct)
    {
        try
        {
            List<(string Name, DescriptorDocument Target)> loaded = await UnderLoadLeaseAsync(() => loader.LoadAsync(archive, LoadLease, ct), ct);
            foreach ((string name, DescriptorDocument target) in loaded) LogLoaded(name, target.Digest!);
            Changed?.Invoke();
            return [.. loaded.Select(static image => ImageNames.Familiar(image.Name))];
        }
        catch (ImageFormatException e)
        {
            throw new RuntimeException($"the image archive was refused: {e.Message}", IsTemporary: false, e);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            bool isWrong = e.StatusCode is StatusCode.FailedPrecondition or StatusCode.InvalidArgument or StatusCode.OutOfRange;
            throw isWrong
                ? new RuntimeException($"the image archive was refused: {e.Status.Detail}", IsTemporary: false, e)
                : ContainerdFailure.Of("load an image", e);
        }
    }

    public Task SaveAsync(IReadOnlyList<string> references, Stream archive, CancellationToken ct) => saver.SaveAsync(references, archive, ct);

    public async Task<ImageInfo> PullAsync(string reference, Action<PullProgress> report, CancellationToken ct)
    {
        ImageReference image = Parse(reference);
        try
        {
            string digest = await PullAllPlatformsAsync(image, report, ct) ?? await JoinPullAsync(image, report, ct);
            return (await ListAsync(ct)).First(listed => listed.Digest == digest && listed.Reference == image.Familiar);
        }
        catch (Exception e) when (e is ImageFormatException or RegistryException)
        {
            throw new RuntimeException($"{image.Familiar} cannot be pulled: {e.Message}", IsTemporary: false, e);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("pull an image", e);
        }
    }

    public async Task<string> ResolveAsync(string reference, CancellationToken ct)
    {
        ImageReference image = Parse(reference);
        if (image.Digest is not null) return reference;
        ImageInfo? loaded = (await ListAsync(ct))
            .FirstOrDefault(listed => listed.Origin == ImageOrigin.Archive && listed.Reference == image.Familiar);
        try
        {
            return $"{image.Familiar}@{loaded?.Digest ?? await puller.ResolveAsync(image, ct)}";
        }
        catch (RegistryException e)
        {
            throw new RuntimeException(e.Message, e.IsTemporary, e);
        }
    }

    /// <summary>Returns why the registry does not give the image to a client with only these logins, or null.</summary>
    public async Task<string?> CheckAccessAsync(ImageReference image, IEnumerable<Model.Objects.Registry> logins, CancellationToken ct)
    {
        try
        {
            await puller.CheckAccessAsync(image, logins, ct);
            return null;
        }
        catch (Exception e) when (e is RegistryException or ImageFormatException)
        {
            return e.Message;
        }
    }

    public async Task<ValueList<ImagePlatform>> PlatformsAsync(string reference, CancellationToken ct)
    {
        ImageReference image = Parse(reference);
        try
        {
            return await TargetAsync(image, ct) is { } target
                ? await ImagePlatforms.ReadAsync(await ReadAsync(target), ReadAsync)
                : await puller.PlatformsAsync(image, ct);
        }
        catch (Exception e) when (e is ImageFormatException or RegistryException or RpcException or IOException or HttpRequestException)
        {
            ct.ThrowIfCancellationRequested();
            throw new RuntimeException($"the platforms of {image.Familiar} cannot be read: {e.Message}", IsTemporary: true, e);
        }

        Task<byte[]> ReadAsync(string digest) => blobs.ReadAsync(digest, ImageReader.MaxDocumentBytes, ct);
    }

    public async Task<string[]?> FindExposedPortsAsync(string reference, CancellationToken ct)
    {
        try
        {
            ImageReference image = Parse(reference);
            return await TargetAsync(image, ct) is { } target
                ? await ImagePorts.ReadAsync(await ReadAsync(target), ReadAsync, ReadAsync)
                : await puller.ExposedPortsAsync(image, ct);
        }
        catch (Exception e) when (
            e is RuntimeException or ImageFormatException or RegistryException or RpcException or IOException or HttpRequestException)
        {
            ct.ThrowIfCancellationRequested();
            return null;
        }

        Task<byte[]> ReadAsync(string digest) => blobs.ReadAsync(digest, ImageReader.MaxDocumentBytes, ct);
    }

    public async Task<IReadOnlyList<ImageInfo>> ListAsync(CancellationToken ct)
    {
        try
        {
            ListImagesResponse images = await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct);
            List<ImageInfo> list = [];
            foreach (Image image in images.Images.OrderBy(image => image.Name, StringComparer.Ordinal))
                list.Add(await facts.DescribeAsync(image, ct));
            return list;
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("list images", e);
        }
    }

    public async Task<IReadOnlyList<ImageInfo>> FindAsync(ImageFilter filter, CancellationToken ct)
    {
        try
        {
            return await ImageSelection.FindAsync(
                filter, await ListAsync(ct), name => DigestOfAsync(name, ct), digest => LabelsAsync(digest, ct));
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("find images", e);
        }
    }

    public Task<Labels> LabelsAsync(string digest, CancellationToken ct) => facts.LabelsAsync(digest, ct);

    public async Task<ImageInfo> PushAsync(string reference, Action<PullProgress> report, CancellationToken ct)
    {
        ImageReference image = Parse(reference);
        if (image.Tag is null)
            throw new RuntimeException($"{reference} has no tag: push it by a name such as {image.FamiliarName}:1", IsTemporary: false);
        try
        {
            Image known = await GetAsync(reference, ct);
            string digest = await pusher.PushAsync(image, DocumentOf(known.Target), ImageInstaller.OriginOf(known), report, ct);
            Changed?.Invoke();
            return await facts.DescribeAsync(await GetAsync(reference, ct), ct) with { Digest = digest };
        }
        catch (Exception e) when (e is ImageFormatException or RegistryException || e is RpcException rpc && ContainerdFailure.IsNotFound(rpc))
        {
            throw new RuntimeException($"{image.Familiar} cannot be pushed: {e.Message}", IsTemporary: false, e);
        }
    }

    public async Task TagAsync(string reference, string name, CancellationToken ct)
    {
        ImageReference next = NewName(name);
        if (!next.IsName) throw new RuntimeException($"{name} is an id, and cannot be used as a name: give a name with a tag", IsTemporary: false);
        await NameAsync(DocumentOf((await GetAsync(reference, ct)).Target), [next], ct);
    }

    /// <summary>Parses a name that may be given to an image.</summary>
    public static ImageReference NewName(string name) => Parse(name) is { Digest: null } next
        ? next
        : throw new RuntimeException($"{name} has a digest, and cannot be used as a name: give a name with a tag", IsTemporary: false);

    /// <summary>Names a locally built image, replacing the names' earlier targets.</summary>
    /// <param name="target">The image, which must be complete on this node.</param>
    public async Task NameAsync(DescriptorDocument target, IEnumerable<ImageReference> names, CancellationToken ct)
    {
        foreach (ImageReference name in names) await installer.NameAsync(name.Canonical, target, ImageOrigin.Archive, ct);
        Changed?.Invoke();
    }

    /// <summary>Resolves the name or id of an image on this node to its digest.</summary>
    public async Task<string> DigestOfAsync(string reference, CancellationToken ct) => (await GetAsync(reference, ct)).Target.Digest;

    public async Task SendAsync(ImagePart part, Func<ReadOnlyMemory<byte>, Task> writeAsync, CancellationToken ct)
    {
        try
        {
            string? target = await TargetAsync(Parse(part.Reference), ct);
            string digest = part.Digest.Length > 0 ? part.Digest : target ?? "";
            if (target is null || !await HasPartAsync(target, digest, ct))
                throw new RuntimeException("this node does not have it", IsTemporary: false);
            await blobs.ReadAsync(digest, part.Offset, writeAsync, ct);
        }
        catch (Exception e) when (e is ImageFormatException || e is RpcException rpc && ContainerdFailure.IsNotFound(rpc))
        {
            throw new RuntimeException("this node does not have all of it", IsTemporary: false, e);
        }
    }

    public async Task<IReadOnlyList<string>> RemoveAsync(string reference, bool force, CancellationToken ct)
    {
        IReadOnlyList<string> removed = await remover.RemoveAsync(reference, force, ct);
        Changed?.Invoke();
        return removed;
    }

    /// <summary>Also clears the build cache and the parts of interrupted pulls, unless a filter is given.</summary>
    public async Task<IReadOnlyList<string>> PruneAsync(bool all, ImageFilter filter, CancellationToken ct)
    {
        if (filter == ImageFilter.Any)
        {
            await leases.EndAsync(ImageLeases.BuildStepPrefix, ct);
            await leases.ReleaseAbandonedAsync(ct);
        }

        HashSet<string> meant = [.. (await FindAsync(filter, ct)).Select(static image => image.Reference)];
        try
        {
            return await remover.PruneAsync(all, meant, ct);
        }
        finally
        {
            Changed?.Invoke();
        }
    }

    /// <summary>
    /// Pulls an image if it is missing. An unavailable image is the task's fault: another node may have it, or be able
    /// to pull it.
    /// </summary>
    public async Task EnsureAsync(string reference, CancellationToken ct)
    {
        ImageReference image = Parse(reference);
        if (reference == VolumeSnapshotNames.ResticImage && Backups is { } backups)
        {
            await backups.EnsureImageAsync(async () => await TargetAsync(image, ct) is not null, archive => LoadAsync(archive, ct), ct);
            return;
        }

        if (await TargetAsync(image, ct) is not null) return;
        try
        {
            await JoinPullAsync(image, static _ => { }, ct);
        }
        catch (Exception e) when (e is ImageFormatException or RegistryException)
        {
            throw new RuntimeException($"{ImageErrors.NoImage}{reference} ({e.Message})", IsTemporary: false, e) { TaskCause = CauseOf(e) };
        }
    }

    /// <summary>Makes another platform of an image present, for a build, and returns a reference to its manifest.</summary>
    /// <param name="isPulled">Asks what the name stands for now, even if the node has it.</param>
    public async Task<string> EnsureAsync(string reference, BuildPlatform platform, bool isPulled, CancellationToken ct)
    {
        ImageReference image = Parse(reference);
        try
        {
            Image? known = isPulled ? null : await FindImageAsync(image, ct);
            bool isComplete = known is not null && await multiPlatform.HasAsync(known.Target.Digest, ct);
            bool mayBeOnPeers = known is null || ImageInstaller.OriginOf(known) == ImageOrigin.Node;
            ImageReference wanted = known is null ? image : Parse($"{image.FamiliarName}@{known.Target.Digest}");
            if (!isComplete && mayBeOnPeers && await PullAllPlatformsAsync(wanted, static _ => { }, ct) is not null)
            {
                known = await FindImageAsync(wanted, ct);
                isComplete = true;
            }

            byte[] target = known is null
                ? await puller.ReadTargetAsync(image, ct)
                : await blobs.ReadAsync(known.Target.Digest, ImageReader.MaxDocumentBytes, ct);
            string manifest = Platform.ManifestFor(target, platform), exactly = $"{image.FamiliarName}@{manifest}";
            if (isComplete || manifest == known?.Target.Digest) return exactly;
            if (known is not null && ImageInstaller.OriginOf(known) != ImageOrigin.Registry)
                throw new ImageFormatException("it was loaded without that platform: load an archive with all its platforms");
            await EnsureAsync(exactly, ct);
            return exactly;
        }
        catch (Exception e) when (e is ImageFormatException or RegistryException)
        {
            throw new RuntimeException($"the image {reference} is not available for {platform}: {e.Message}", IsTemporary: false, e);
        }
    }

    private static TaskCause CauseOf(Exception e) =>
        e.GetBaseException() is ImageFormatException { LacksPlatform: true } ? TaskCause.NoImageForPlatform : TaskCause.NoImage;

    /// <summary>
    /// Returns the layers and configuration for creating a container from the image. Throws if the image is missing.
    /// </summary>
    public async Task<ImageLayers> FindAsync(string reference, CancellationToken ct)
    {
        try
        {
            ImageReference image = Parse(reference);
            string digest = await TargetAsync(image, ct) ?? image.Digest ?? throw Missing(reference); // without a name it may be kept for a container
            return await cache.ReadAsync(digest, ct);
        }
        catch (RpcException e) when (ContainerdFailure.IsNotFound(e))
        {
            throw Missing(reference, e);
        }
        catch (ImageFormatException e)
        {
            throw new RuntimeException($"the image {reference} cannot be used: {e.Message}", IsTemporary: false, e)
            {
                TaskCause = e.LacksPlatform ? TaskCause.NoImageForPlatform : TaskCause.Other,
            };
        }
    }

    /// <summary>Unpacks an image whose snapshots are missing, such as one that another program loaded.</summary>
    public Task UnpackAsync(ImageLayers image, CancellationToken ct) => UnderLoadLeaseAsync(async () =>
    {
        await installer.UnpackAsync(image, [image.ManifestDigest], LoadLease, ct);
        return true;
    }, ct);

    public void Dispose()
    {
        _loading.Dispose();
        leases.Dispose();
    }

    private async Task<string?> PullAllPlatformsAsync(ImageReference image, Action<PullProgress> report, CancellationToken ct)
    {
        PullMeter meter = new();
        meter.Changed += report;
        if (await puller.PullAllPlatformsAsync(image, meter, ct) is not { } digest) return null;
        LogPulled(image.Familiar, digest);
        Changed?.Invoke();
        return digest;
    }

    private async Task<string> JoinPullAsync(ImageReference image, Action<PullProgress> report, CancellationToken ct)
    {
        string digest = await _pulls.JoinAsync(image, report, ct);
        LogPulled(image.Familiar, digest);
        Changed?.Invoke();
        return digest;
    }

    private async Task<T> UnderLoadLeaseAsync<T>(Func<Task<T>> work, CancellationToken ct)
    {
        await _loading.WaitAsync(ct);
        bool isDone = false;
        try
        {
            await leases.ReleaseAsync(LoadLease, collect: false); // of one that was interrupted
            await leases.CreateAsync(LoadLease, ct);
            T result = await work();
            isDone = true;
            return result;
        }
        finally
        {
            await leases.ReleaseAsync(LoadLease, collect: !isDone);
            _loading.Release();
        }
    }

    /// <summary>Ensures that access to an image gives access only to that image's parts.</summary>
    private async Task<bool> HasPartAsync(string target, string digest, CancellationToken ct)
    {
        if (digest == target) return true;
        if (await multiPlatform.ReadAsync(target, ct) is { Count: > 0 } entries)
            return entries.SelectMany(static entry => entry.Blobs).Any(part => part.Digest == digest);
        ImageLayers image = await cache.ReadAsync(target, ct);
        return digest == image.ManifestDigest || digest == image.ConfigDescriptor.Digest || image.Layers.Any(layer => layer.Digest == digest);
    }

    /// <summary>
    /// Returns the digest of the image's target, or null if the image is missing. A digest in the reference is
    /// sufficient: the image may have any name here.
    /// </summary>
    private async Task<string?> TargetAsync(ImageReference reference, CancellationToken ct) => (await FindImageAsync(reference, ct))?.Target.Digest;

    private async Task<Image?> FindImageAsync(ImageReference reference, CancellationToken ct)
    {
        string filter = reference.Digest is { } digest ? "target.digest==" + digest : "name==" + reference.Canonical;
        ListImagesResponse images = await client.Images.ListAsync(new ListImagesRequest { Filters = { filter } }, cancellationToken: ct);
        if (images.Images.Count > 0 || reference.Id is not { } id) return images.Images.FirstOrDefault();
        images = await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct);
        return images.Images.FirstOrDefault(image => image.Target.Digest.StartsWith(id, StringComparison.Ordinal));
    }

    /// <summary>Returns an image that the user named, or throws a not-found error.</summary>
    private async Task<Image> GetAsync(string reference, CancellationToken ct)
    {
        if (await FindImageAsync(Parse(reference), ct) is { } image) return image;
        ListImagesResponse images = await client.Images.ListAsync(new ListImagesRequest(), cancellationToken: ct);
        return ImageSearch.Find(images.Images, reference) is [var first, ..] ? first : throw ImageSearch.Missing(reference);
    }

    private static DescriptorDocument DocumentOf(OciDescriptor target) =>
        new() { MediaType = target.MediaType, Digest = target.Digest, Size = target.Size };

    private static ImageReference Parse(string reference) => ImageReference.Parse(reference).OrReject();

    private static RuntimeException Missing(string reference, Exception? cause = null) =>
        new($"No such image: {reference}: it was removed from this node just now", IsTemporary: true, cause);
}
