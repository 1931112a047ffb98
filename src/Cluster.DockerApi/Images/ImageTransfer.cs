using Cluster.Api.V1;
using Cluster.DockerApi.Machine;
using Cluster.DockerApi.Services;
using Cluster.DockerApi.Streams;
using Grpc.Core;

namespace Cluster.DockerApi.Images;

/// <summary>
/// Serves pulls (<c>POST /images/create</c>), which clients also use before running a missing image, and pushes
/// (<c>POST /images/{name}/push</c>).
/// </summary>
internal sealed class ImageTransfer(NodeConnection node)
{
    public async Task PullAsync(ApiCall call)
    {
        string name = NameOf(call, call.Query("fromImage"));
        JsonObject[] notes = HasTagOrDigest(name)
            ? [] : [new JsonObject { ["status"] = "Only the tag latest was pulled: nodes do not list other tags" }];
        ImageReference wanted = ImageReference.Parse(name).Value;
        string before = await PresentDigestAsync(name, call.Ct);
        using AsyncServerStreamingCall<PullImageResponse> pulling =
            node.Images.PullImage(RequestFor(call, name), cancellationToken: call.Ct);
        await FollowAsync(
            call, new JsonLines(call), pulling, name, "Downloading",
            image => [new JsonObject { ["status"] = $"Digest: {image.Digest}" }, .. notes, OutcomeOf(image)]);

        // Clients such as Dozzle and docker-java read the result of a pull from the words of its last line.
        JsonObject OutcomeOf(Image image)
        {
            string outcome = image.Digest == before ? "Image is up to date" : "Downloaded newer image";
            return new JsonObject { ["status"] = $"Status: {outcome} for {wanted.Familiar}" };
        }
    }

    /// <summary>Returns an empty string if the node has no usable image of this name.</summary>
    private async Task<string> PresentDigestAsync(string name, CancellationToken ct)
    {
        try
        {
            return (await node.Builds.DescribeImageAsync(new DescribeImageRequest { Reference = name }, node.Soon(ct))).Digest;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // If the cause also prevents the pull, the pull reports it.
            return "";
        }
    }

    /// <summary>Without a tag clients mean all that the name has.</summary>
    public async Task PushAsync(ApiCall call)
    {
        string name = NameOf(call, call["name"]);
        JsonLines lines = new(call);
        foreach (string one in await TagsOfAsync(name, call.Ct))
        {
            using AsyncServerStreamingCall<PullImageResponse> pushing =
                node.Images.PushImage(RequestFor(call, one), cancellationToken: call.Ct);
            bool isDone = await FollowAsync(call, lines, pushing, one, "Pushing", image =>
            {
                string tag = ImageReference.Parse(one).Value.Tag ?? "latest";
                return
                [
                    new JsonObject { ["status"] = $"{tag}: digest: {image.Digest} size: {image.SizeBytes}" },
                    new JsonObject
                    {
                        ["aux"] = new JsonObject { ["Tag"] = tag, ["Digest"] = image.Digest, ["Size"] = image.SizeBytes },
                    },
                ];
            });
            if (!isDone) return;
        }
    }

    /// <summary>The name itself if it has a tag or a digest, or if the node has no tag of it.</summary>
    private async Task<string[]> TagsOfAsync(string name, CancellationToken ct)
    {
        if (HasTagOrDigest(name)) return [name];
        string wanted = ImageReference.Parse(name).Value.FamiliarName;
        ListImagesResponse all = await node.Images.ListImagesAsync(new ListImagesRequest(), node.Soon(ct));
        string[] tags =
        [
            .. all.Images.Select(static image => image.Reference).Where(reference =>
                ImageReference.Parse(reference) is { IsOk: true, Value: { Tag: not null, Digest: null } known }
                && known.FamiliarName == wanted),
        ];
        return tags.Length > 0 ? tags : [name];
    }

    private static bool HasTagOrDigest(string name) =>
        name[(name.LastIndexOf('/') + 1)..].Contains(':', StringComparison.Ordinal);

    private static PullImageRequest RequestFor(ApiCall call, string name) =>
        new() { Reference = name, Logins = { RegistryLogins.Of(call.Header(RegistryLogins.Header), name) } };

    /// <summary>The tag may be a digest, or may be part of the name.</summary>
    private static string NameOf(ApiCall call, string name)
    {
        string tag = call.Query("tag");
        if (call.Query("platform") is { Length: > 0 } platform) MachineFacts.Check(platform);
        if (tag.Length > 0) name += (tag.Contains(':', StringComparison.Ordinal) ? "@" : ":") + tag;
        ImageReference.Parse(name).OrRefuse("the image's name");
        return name;
    }

    /// <summary>An error after the response has begun is sent as its last line.</summary>
    private static async Task<bool> FollowAsync(
        ApiCall call, JsonLines lines, AsyncServerStreamingCall<PullImageResponse> transfer, string name, string verb,
        Func<Image, IEnumerable<JsonObject>> end)
    {
        try
        {
            while (await transfer.ResponseStream.MoveNext(call.Ct))
            {
                PullImageResponse news = transfer.ResponseStream.Current;
                await lines.WriteAsync(news.Image is { } image ? end(image) : [Progress(name, verb, news)]);
            }

            return true;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.Unavailable)
        {
            if (!lines.HasBegun) throw new ApiException(e.StatusCode == StatusCode.Unavailable ? 500 : 404, e.Status.Detail);
            await lines.FailAsync(e.Status.Detail);
            return false;
        }
    }

    private static JsonObject Progress(string name, string verb, PullImageResponse news) => new()
    {
        ["status"] = verb,
        ["id"] = name,
        ["progressDetail"] = new JsonObject { ["current"] = news.DoneBytes, ["total"] = news.TotalBytes },
    };
}
