using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Machine;
using Cluster.DockerApi.Streams;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Images;

/// <summary>
/// Serves image archives for <c>docker save</c> and <c>docker load</c>. The data is streamed through.
/// </summary>
internal sealed class ImageArchiveRoutes(NodeConnection node)
{
    private const int PartBytes = 256 << 10;

    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Get("/images/get", _own.Answer(call => SaveAsync(call, call.Queries("names"))));
        router.Get("/images/{name+}/get", _own.Answer(call => SaveAsync(call, [call["name"]])));
        router.Post("/images/load", _own.Answer(LoadAsync));
    }

    private async Task SaveAsync(ApiCall call, IEnumerable<string> names)
    {
        MachineFacts.CheckPlatforms(call);
        SaveImagesRequest request = new() { References = { names } };
        if (request.References.Count == 0) throw ApiException.Invalid("names: at least one image is required");
        using AsyncServerStreamingCall<SaveImagesResponse> saving = node.Images.SaveImages(request, cancellationToken: call.Ct);
        Stream? body = null;
        while (await saving.ResponseStream.MoveNext(call.Ct))
        {
            body ??= await call.BeginStreamAsync("application/x-tar");
            await body.WriteAsync(saving.ResponseStream.Current.Data.Memory, call.Ct);
        }
    }

    /// <summary>There are no progress bars for <c>quiet</c> to suppress.</summary>
    private async Task LoadAsync(ApiCall call)
    {
        MachineFacts.CheckPlatforms(call);
        using AsyncClientStreamingCall<LoadImageRequest, LoadImageResponse> loading = node.Images.LoadImage(cancellationToken: call.Ct);
        await RequestParts.SendAsync(
            loading.RequestStream, first: null, call.OpenBody(), PartBytes,
            static part => new LoadImageRequest { Data = ByteString.CopyFrom(part.Span) }, call.Ct);
        LoadImageResponse loaded = await loading;
        await new JsonLines(call).WriteAsync(
            loaded.References.Select(static name => new JsonObject { ["stream"] = ImageText.Loaded(name) + "\n" }));
    }
}
