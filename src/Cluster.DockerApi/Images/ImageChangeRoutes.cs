using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Machine;

namespace Cluster.DockerApi.Images;

/// <summary>Tags and untags this machine's images, and removes images that lose their last name.</summary>
internal sealed class ImageChangeRoutes(NodeConnection node)
{
    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Post("/images/{name+}/tag", _own.Answer(TagAsync));
        router.Post("/images/prune", _own.Answer(PruneAsync));
        router.Delete("/images/{name+}", _own.Answer(RemoveAsync));
    }

    /// <summary>
    /// Returns the image name that the client requests. A separate tag parameter overrides a tag in the name.
    /// </summary>
    public static string NewName(ApiCall call)
    {
        string repository = call.Query("repo"), tag = call.Query("tag");
        if (tag.Length == 0) return repository;
        int colon = repository.LastIndexOf(':');
        return $"{(colon > repository.LastIndexOf('/') ? repository[..colon] : repository)}:{tag}";
    }

    private async Task TagAsync(ApiCall call)
    {
        string name = NewName(call);
        if (ImageReference.Parse(name).OrRefuse("repo").Digest is not null)
            throw ApiException.Invalid($"repo: refusing to create a tag with a digest reference: {name}");
        await node.Images.TagImageAsync(new TagImageRequest { Reference = call["name"], Name = name }, node.Soon(call.Ct));
        await call.DoneAsync(201);
    }

    private async Task RemoveAsync(ApiCall call)
    {
        MachineFacts.CheckPlatforms(call);
        RemoveImageRequest request = new() { Reference = call["name"], Force = call.Flag("force") };
        await call.ReplyAsync(Json(await node.Images.RemoveImageAsync(request, cancellationToken: call.Ct)));
    }

    /// <summary>Keeps images that a container uses. A layer counts once for each image that has it.</summary>
    private async Task PruneAsync(ApiCall call)
    {
        PruneImagesRequest request = new() { All = true, Filter = ImageFilterReader.OfPrune(call, node.Clock) };
        ListImagesResponse before = await node.Images.ListImagesAsync(new ListImagesRequest(), node.Soon(call.Ct));
        RemoveImagesResponse removed = await node.Images.PruneImagesAsync(request, cancellationToken: call.Ct);
        long bytes = before.Images.DistinctBy(static image => image.Digest).Where(image => removed.References.Contains(image.Digest))
            .Sum(static image => image.SizeBytes);
        await call.ReplyAsync(new JsonObject { ["ImagesDeleted"] = Json(removed), ["SpaceReclaimed"] = bytes });
    }

    private static JsonArray Json(RemoveImagesResponse removed) => new([.. removed.References.Select(static reference =>
        (JsonNode)new JsonObject { [ImageText.IsId(reference) ? "Deleted" : "Untagged"] = reference })]);
}
