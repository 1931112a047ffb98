using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Build;

/// <summary>The images of one manager, as a list. The archive of an image is its digest.</summary>
internal sealed class ListedImages : Images.ImagesBase
{
    public List<Image> All { get; } = [];

    public static string DigestOf(char digit) => "sha256:" + new string(digit, 64);

    public void Add(string name, char digit, long namedAt) =>
        All.Add(
            new Image
            {
                Reference = name,
                Digest = DigestOf(digit),
                NamedAtTicks = namedAt,
            }
        );

    public override Task<ListImagesResponse> ListImages(ListImagesRequest request, ServerCallContext context) =>
        Task.FromResult(new ListImagesResponse { Images = { All } });

    public override Task<TagImageResponse> TagImage(TagImageRequest request, ServerCallContext context)
    {
        All.Add(new Image(Find(request.Reference)) { Reference = request.Name });
        return Task.FromResult(new TagImageResponse());
    }

    public override Task<RemoveImagesResponse> RemoveImage(RemoveImageRequest request, ServerCallContext context)
    {
        All.Remove(Find(request.Reference));
        return Task.FromResult(new RemoveImagesResponse { References = { request.Reference } });
    }

    public override async Task SaveImages(
        SaveImagesRequest request,
        IServerStreamWriter<SaveImagesResponse> responseStream,
        ServerCallContext context
    )
    {
        foreach (Image image in request.References.Select(Find))
        {
            await responseStream.WriteAsync(new SaveImagesResponse { Data = ByteString.CopyFromUtf8(image.Digest) });
        }
    }

    public override Task PushImage(
        PullImageRequest request,
        IServerStreamWriter<PullImageResponse> responseStream,
        ServerCallContext context
    ) => responseStream.WriteAsync(new PullImageResponse { Image = Find(request.Reference) });

    private Image Find(string name) =>
        All.Find(image => image.Reference == name)
        ?? throw new RpcException(new Status(StatusCode.NotFound, $"No such image: {name}"));
}
