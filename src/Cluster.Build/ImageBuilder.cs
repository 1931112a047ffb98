using System.Security.Cryptography;
using Cluster.Build.Dockerfiles;
using Cluster.Build.Mounts;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Model.Parsing;
using Grpc.Core;

namespace Cluster.Build;

/// <summary>
/// Builds images on this node. A lease of the build holds all content until the image is named, so a failed or
/// cancelled build leaves only the cached layers that the next build can reuse (<see cref="StepCache"/>).
/// </summary>
/// <param name="directory">The directory for temporary files.</param>
internal sealed class ImageBuilder(
    BlobStore blobs, ImageStore images, BuildImageStore workshop, ImageLeases leases, RunStep runStep, LayerMaker layers, StepCache cache,
    CacheDirectories caches, string directory, TimeProvider timeProvider) : IImageBuilder
{
    public Task<string> BuildAsync(
        BuildRequest request, IBuildClient client, IStepRunner runner,
        CancellationToken ct) => UnderLeaseAsync("build an image", async lease =>
    {
        ImageReference[] names = [.. request.Names.Select(ImageStore.NewName)];
        using BuildContexts contexts = new(request, client, directory);
        Dockerfile dockerfile = await contexts.ReadDockerfileAsync(ct);
        await Task.Run(() => caches.Prune(timeProvider.GetUtcNow() - StepCache.Duration), ct);
        BuildScope scope = new(request, contexts, lease, runner, client);
        ImageBuild build = new(scope, dockerfile, images, workshop, runStep, layers, cache, directory, timeProvider);
        StagedImage image = await build.DoAsync(ct);
        if (request.ExportsFiles)
        {
            await workshop.StoreAsync(image, lease, ct);
            await layers.ExportAsync(image.ChainId, archive => client.ExportAsync(archive, ct), lease, ct);
        }

        if (!request.IsCacheOnly) return await NameAsync(image, names, lease, ct);
        DescriptorDocument manifest = await workshop.StoreAsync(image, lease, ct);
        await cache.KeepResultAsync(manifest, ct);
        return manifest.Digest!;
    }, ct);

    public Task<string> CommitAsync(CommitRequest request, CancellationToken ct) => UnderLeaseAsync("commit a container", async lease =>
    {
        StagedImage draft = await workshop.OpenAsync($"build@{request.ImageDigest}", lease, ct);
        draft.SetParent(request.ImageDigest);
        draft.Settings.Take(request.Container);
        Words words = new('\\', draft.Settings.VariableOf);
        foreach (string change in request.Changes) draft.Settings.Apply(Instruction.Parse(new LogicalLine(1, change)), words);
        if (request.Author.Length > 0) draft.SetAuthor(request.Author);
        BuiltLayer? layer = await layers.OfContainerAsync(request.TaskId, request.IsPaused, lease, ct);
        draft.Add(string.Join(' ', [.. request.Container.Command, .. request.Container.Args]), layer, request.Comment);
        return await NameAsync(draft, request.Name.Length > 0 ? [ImageStore.NewName(request.Name)] : [], lease, ct);
    }, ct);

    public async Task<ImageDescription> DescribeAsync(string reference, CancellationToken ct)
    {
        try
        {
            string digest = await images.DigestOfAsync(reference, ct);
            ImageLayers image = await images.FindAsync(digest, ct);
            byte[] config = await blobs.ReadAsync(image.ConfigDescriptor.Digest!, ImageReader.MaxDocumentBytes, ct);
            return new ImageDescription(digest, config, [.. image.Layers.Select(static layer => layer.Size)]);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("inspect an image", e);
        }
    }

    public async Task<IReadOnlyList<string>> ForgetStepsAsync(DateTimeOffset until, CancellationToken ct)
    {
        try
        {
            return [.. await cache.ForgetAsync(until, ct), .. await Task.Run(() => caches.Prune(until), ct)];
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("prune the build cache", e);
        }
    }

    /// <summary>An image without a name is named by its id.</summary>
    private async Task<string> NameAsync(StagedImage draft, IReadOnlyList<ImageReference> names, string lease, CancellationToken ct)
    {
        DescriptorDocument target = await workshop.StoreAsync(draft, lease, ct);
        await images.NameAsync(target, names.Count > 0 ? names : [ImageStore.NewName(target.Digest!)], ct);
        return target.Digest!;
    }

    private async Task<string> UnderLeaseAsync(string operation, Func<string, Task<string>> work, CancellationToken ct)
    {
        string lease = ImageLeases.Prefix + "build-" + RandomNumberGenerator.GetHexString(16, lowercase: true);
        bool isDone = false;
        try
        {
            await leases.CreateAsync(lease, ct);
            string digest = await work(lease);
            isDone = true;
            return digest;
        }
        catch (ImageFormatException e)
        {
            throw new RuntimeException(e.Message, IsTemporary: false, e);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of(operation, e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException($"{operation}: {e.Message}", IsTemporary: true, e);
        }
        finally
        {
            await leases.ReleaseAsync(lease, collect: !isDone);
        }
    }
}
