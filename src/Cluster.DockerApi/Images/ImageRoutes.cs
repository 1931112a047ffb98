using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Machine;
using Cluster.DockerApi.Services;
using Cluster.Model.Time;

namespace Cluster.DockerApi.Images;

/// <summary>
/// Serves <c>/images</c>, this node's images, and <c>/distribution</c>, which resolves an image name.
/// </summary>
internal sealed class ImageRoutes(NodeConnection node)
{
    /// <summary>Before this API version, an unnamed image was reported with placeholder names.</summary>
    private const int VersionWithoutNone = 43;

    /// <summary>Since this version of the API a list says how many containers each image has.</summary>
    private const int VersionWithContainers = 51;

    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Get("/images/json", _own.Answer(ListAsync));
        ImageTransfer transfer = new(node);
        Func<ApiCall, Task> import = _own.Answer(new ImageImport(node).AnswerAsync);
        router.Post(
            "/images/create", call => call.Query("fromSrc").Length > 0 ? import(call) : transfer.PullAsync(call));
        router.Post("/images/{name+}/push", transfer.PushAsync);
        router.Get("/images/{name+}/json", _own.Answer(InspectAsync));
        router.Get("/images/{name+}/history", _own.Answer(ShowHistoryAsync));
        new ImageArchiveRoutes(node).AddTo(router);
        router.Get("/distribution/{name+}/json", ResolveAsync);
    }

    private async Task ListAsync(ApiCall call)
    {
        JsonObject[] images = [.. (await FindAsync(node, ImageFilterReader.OfList(call, node.Clock), call.Ct)).Select(Json)];
        foreach (JsonObject image in images.Where(image => call.Version.Minor < VersionWithoutNone && image["RepoDigests"] is JsonArray { Count: 0 }))
            (image["RepoTags"], image["RepoDigests"]) = (JsonText.Of(["<none>:<none>"]), JsonText.Of(["<none>@<none>"]));
        if (call.Version.Minor >= VersionWithContainers)
        {
            IReadOnlyList<LocalContainer> containers = await _own.ListWithTasksAsync(call.Ct);
            foreach (JsonObject image in images)
                image["Containers"] = containers.Count(container => container.ImageDigest == (string?)image["Id"]);
        }

        await call.ReplyAsync(new JsonArray([.. images]));
    }

    private async Task InspectAsync(ApiCall call)
    {
        (DescribeImageResponse image, IReadOnlyList<Image> names) = await DescribeAsync(call);
        JsonObject config = (JsonObject)JsonNode.Parse(image.Config.Span)!;
        (JsonArray tags, JsonArray digests) = NamesOf(names, image.Digest);
        await call.ReplyAsync(new JsonObject
        {
            ["Id"] = image.Digest,
            ["RepoTags"] = tags,
            ["RepoDigests"] = digests,
            ["Parent"] = config["cluster.parent"]?.DeepClone() ?? "",
            ["Comment"] = (config["history"] as JsonArray)?.LastOrDefault()?["comment"]?.DeepClone() ?? "",
            ["Created"] = config["created"]?.DeepClone() ?? JsonText.Of(new ClusterTime(names[0].CreatedAtTicks)),
            ["Container"] = "",
            ["ContainerConfig"] = new JsonObject(), // docker-compose 1 looks there for volumes when it makes a container anew
            ["DockerVersion"] = "",
            ["Author"] = config["author"]?.DeepClone() ?? "",
            ["Config"] = config["config"]?.DeepClone() ?? new JsonObject(),
            ["Architecture"] = config["architecture"]?.DeepClone() ?? MachineFacts.Architecture,
            ["Variant"] = config["variant"]?.DeepClone() ?? "",
            ["Os"] = config["os"]?.DeepClone() ?? "linux",
            ["Size"] = names[0].SizeBytes,
            ["VirtualSize"] = names[0].SizeBytes,
            ["GraphDriver"] = new JsonObject { ["Name"] = "overlayfs", ["Data"] = new JsonObject() },
            ["RootFS"] = new JsonObject { ["Type"] = "layers", ["Layers"] = config["rootfs"]?["diff_ids"]?.DeepClone() },
            ["Metadata"] = new JsonObject { ["LastTagTime"] = "0001-01-01T00:00:00Z" },
        });
    }

    private async Task ShowHistoryAsync(ApiCall call)
    {
        (DescribeImageResponse image, IReadOnlyList<Image> names) = await DescribeAsync(call);
        await call.ReplyAsync(ImageHistory.Of(image, names.Select(static name => name.Reference).Where(static name => !ImageText.IsId(name))));
    }

    private async Task<(DescribeImageResponse Image, IReadOnlyList<Image> Names)> DescribeAsync(ApiCall call)
    {
        MachineFacts.CheckPlatforms(call);
        DescribeImageRequest request = new() { Reference = call["name"] };
        DescribeImageResponse image = await node.Builds.DescribeImageAsync(request, node.Soon(call.Ct));
        Image[] names =
            [.. (await node.Images.ListImagesAsync(new ListImagesRequest(), node.Soon(call.Ct))).Images.Where(name => name.Digest == image.Digest)];
        return names.Length > 0 ? (image, names) : throw ApiException.NotFound($"No such image: {call["name"]}");
    }

    /// <summary>
    /// Returns the images grouped by digest, each with its matching names. The first entry of a group has the labels.
    /// </summary>
    public static async Task<IEnumerable<IGrouping<string, Image>>> FindAsync(NodeConnection node, ImageFilter filter, CancellationToken ct) =>
        (await node.Images.ListImagesAsync(new ListImagesRequest { Filter = filter, WithLabels = true }, node.Soon(ct))).Images
            .GroupBy(image => image.Digest, StringComparer.Ordinal);

    public static JsonObject Json(IGrouping<string, Image> names)
    {
        Image image = names.First();
        (JsonArray tags, JsonArray digests) = NamesOf(names, image.Digest);
        return new JsonObject
        {
            ["Id"] = image.Digest,
            ["ParentId"] = "",
            ["RepoTags"] = tags,
            ["RepoDigests"] = digests,
            ["Created"] = (long)(new DateTime(image.CreatedAtTicks, DateTimeKind.Utc) - DateTime.UnixEpoch).TotalSeconds,
            ["Size"] = image.SizeBytes,
            ["VirtualSize"] = image.SizeBytes,
            ["SharedSize"] = -1,
            ["Labels"] = JsonText.Of(image.Labels),
            ["Containers"] = -1,
        };
    }

    private static (JsonArray Tags, JsonArray Digests) NamesOf(IEnumerable<Image> names, string digest)
    {
        ImageReference[] references =
            [.. names.Where(static name => !ImageText.IsId(name.Reference)).Select(static name => ImageReference.Parse(name.Reference))
                .Where(static name => name.IsOk).Select(static name => name.Value)];
        return (
            JsonText.Of(references.Where(static name => name.Tag is not null).Select(static name => $"{name.FamiliarName}:{name.Tag}")),
            JsonText.Of(references.Select(name => $"{name.FamiliarName}@{digest}").Distinct()));
    }

    private async Task<bool> IsInNoRegistryAsync(string digest, CancellationToken ct) => await Containers.StandaloneContainerClient.IsServedAsync(
        async () => (await node.Images.ListImagesAsync(new ListImagesRequest(), node.Soon(ct))).Images.Any(
            image => image.Local && image.Digest == digest));

    /// <summary>Clients write the response into the service's spec.</summary>
    private async Task ResolveAsync(ApiCall call)
    {
        ResolveImagesRequest request = new() { References = { call["name"] } };
        request.Logins.Add(RegistryLogins.Of(call.Header(RegistryLogins.Header), call["name"]));
        ResolvedImage image = (await node.Control.ResolveImagesAsync(request, node.Soon(call.Ct))).Images[0];
        if (ImageReference.Parse(image.Reference).OrRefuse().Digest is not { } digest) throw ApiException.NotFound($"image {image.Warning}");

        // Docker knows only the images of registries here. Terraform would add the digest, and then report it as a change.
        if (call.IsGoLibrary() && await IsInNoRegistryAsync(digest, call.Ct))
            throw ApiException.NotFound($"image {call["name"]} was built or loaded on this node, and is in no registry");
        await call.ReplyAsync(new JsonObject
        {
            ["Descriptor"] = new JsonObject { ["mediaType"] = "application/vnd.oci.image.index.v1+json", ["digest"] = digest, ["size"] = 0 },
            ["Platforms"] = new JsonArray(
                [.. image.Platforms.Select(platform => new JsonObject { ["architecture"] = platform.Architecture, ["os"] = platform.Os })]),
        });
    }
}
