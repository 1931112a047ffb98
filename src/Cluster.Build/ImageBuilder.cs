using System.Security.Cryptography;
using System.Text;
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
        IReadOnlyList<BuildPlatform> platforms = BuildPlatform.ParseList(request.Platform, workshop.Own).OrReject();
        IReadOnlyList<BuildPlatform> required = platforms.Count > 0 ? platforms : [workshop.Own];
        BuildPlatform[] optional =
            [.. BuildPlatform.ParseList(string.Join(',', request.OptionalPlatforms), workshop.Own).OrReject().Except(required)];
        bool isIndex = required.Count + optional.Length > 1;
        if (isIndex && request.ExportsFiles)
            throw new RuntimeException("files are exported for one platform at a time: run a build for each", IsTemporary: false);
        using BuildContexts contexts = new(request, client, directory);
        Dockerfile dockerfile = await contexts.ReadDockerfileAsync(ct);
        await Task.Run(() => caches.Prune(timeProvider.GetUtcNow() - StepCache.Duration), ct);
        BuildScope scope = new(request, contexts, lease, runner, client);
        DescriptorDocument target = isIndex
            ? await BuildIndexAsync(scope, dockerfile, required, optional, ct)
            : await BuildManifestAsync(scope, dockerfile, platforms.SingleOrDefault(), ct);
        if (!request.IsCacheOnly) return await NameAsync(target, names, ct);
        await cache.KeepResultAsync(target, ct);
        return target.Digest!;
    }, ct);

    public Task<string> CommitAsync(CommitRequest request, CancellationToken ct) => UnderLeaseAsync("commit a container", async lease =>
    {
        StagedImage draft = await workshop.OpenAsync($"build@{request.ImageDigest}", lease, ct);
        draft.SetParent(request.ImageDigest);
        draft.Settings.Take(request.Container);
        Words words = new('\\', draft.Settings.VariableOf, new DockerfileBudget());
        foreach (string change in request.Changes) draft.Settings.Apply(Instruction.Parse(new LogicalLine(1, change)), words);
        if (request.Author.Length > 0) draft.SetAuthor(request.Author);
        BuiltLayer? layer = await layers.OfContainerAsync(request.TaskId, request.IsPaused, lease, ct);
        draft.Add(string.Join(' ', [.. request.Container.Command, .. request.Container.Args]), layer, request.Comment);
        ImageReference[] names = request.Name.Length > 0 ? [ImageStore.NewName(request.Name)] : [];
        return await NameAsync(await workshop.StoreAsync(draft, lease, ct), names, ct);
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

    private async Task<DescriptorDocument> BuildManifestAsync(BuildScope scope, Dockerfile dockerfile, BuildPlatform? platform, CancellationToken ct)
    {
        StagedImage image = await Plan(scope, dockerfile, platform).DoAsync(ct);
        DescriptorDocument manifest = await workshop.StoreAsync(image, scope.Lease, ct);
        if (scope.Request.ExportsFiles) await layers.ExportAsync(image.ChainId, archive => scope.Client.ExportAsync(archive, ct), scope.Lease, ct);
        return manifest;
    }

    /// <summary>The required platforms are planned before the first step of any, so that a missing emulator is reported at once.</summary>
    private async Task<DescriptorDocument> BuildIndexAsync(
        BuildScope scope, Dockerfile dockerfile, IReadOnlyList<BuildPlatform> required, IReadOnlyList<BuildPlatform> optional, CancellationToken ct)
    {
        ImageBuild[] builds = [.. required.Select(platform => Plan(scope, dockerfile, platform))];
        List<(BuildPlatform Platform, StagedImage Image)> results = [];
        foreach ((BuildPlatform platform, ImageBuild build) in required.Zip(builds)) await AddAsync(platform, build);
        foreach (BuildPlatform platform in optional)
        {
            try
            {
                await AddAsync(platform, Plan(scope, dockerfile, platform));
            }
            catch (Exception e) when (e is StepFailedException or RuntimeException or ImageFormatException)
            {
                scope.Client.Warn($"the image is built without {platform}, which no node needs: {e.Message}");
            }
        }

        // The digest must not depend on which platforms were required.
        return await workshop.StoreAsync(results.OrderBy(static result => result.Platform.ToString(), StringComparer.Ordinal), scope.Lease, ct);

        async Task AddAsync(BuildPlatform platform, ImageBuild build)
        {
            await scope.Client.PrintAsync(Encoding.UTF8.GetBytes($"Platform {platform}\n"), ct);
            results.Add((platform, await build.DoAsync(ct)));
        }
    }

    private ImageBuild Plan(BuildScope scope, Dockerfile dockerfile, BuildPlatform? platform)
    {
        BuildPlan plan = new(dockerfile, scope.Request, platform, workshop.Own, new Emulators(workshop.Own));
        return new ImageBuild(scope, dockerfile, plan, images, workshop, runStep, layers, cache, directory, timeProvider);
    }

    /// <summary>An image without a name is named by its id.</summary>
    private async Task<string> NameAsync(DescriptorDocument target, IReadOnlyList<ImageReference> names, CancellationToken ct)
    {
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
