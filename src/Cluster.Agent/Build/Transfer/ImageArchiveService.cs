using Cluster.Agent.Hosting;
using Cluster.Agent.Images;
using Cluster.Agent.Runtime;
using Cluster.Api.V1;
using Cluster.Rpc;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Build.Transfer;

/// <summary>The gRPC service that loads the image archives of remote clients on this manager.</summary>
internal sealed class ImageArchiveService(IImageStore images, ImageEvents events, FileCache cache)
    : ImageArchives.ImageArchivesBase
{
    public override async Task LoadArchive(
        IAsyncStreamReader<TransferRequest> requestStream,
        IServerStreamWriter<LoadArchiveResponse> responseStream,
        ServerCallContext context
    )
    {
        CancellationToken ct = context.CancellationToken;
        RequestScope.Use(context);
        TransferReceiver receiver = new(
            cache,
            async token => await requestStream.MoveNext(token) ? requestStream.Current : null,
            needs => responseStream.WriteAsync(new LoadArchiveResponse { Needs = needs }, ct)
        );
        IReadOnlyList<string> references = await LocalRpcErrors.GuardAsync(() => LoadAsync(receiver, ct));
        await responseStream.WriteAsync(new LoadArchiveResponse { References = { references } }, ct);
    }

    private async Task<IReadOnlyList<string>> LoadAsync(TransferReceiver receiver, CancellationToken ct)
    {
        IReadOnlyList<string> references = [];
        using CancellationTokenSource receiving = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await WrittenContent.PassAsync(archive => receiver.ReceiveAsync(archive, receiving.Token), ReadAsync);
        await events.TellNamedAsync("load", references, ct);
        return references;

        async Task ReadAsync(Stream archive)
        {
            try
            {
                references = await images.LoadAsync(archive, ct);
            }
            catch
            {
                // Otherwise the client would send the whole of a refused archive before it learns the reason.
                await receiving.CancelAsync();
                throw;
            }

            // The client expects the references only after its last offer.
            await archive.CopyToAsync(Stream.Null, ct);
        }
    }
}
