using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalAnswers;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Local;

/// <summary>Copies files out of containers and into them, as archives.</summary>
internal sealed partial class LocalContainerService
{
    private const int ChangesInAPart = 1_000;

    public override async Task ReadContainerFiles(
        ReadContainerFilesRequest request, IServerStreamWriter<ReadContainerFilesResponse> responseStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        await GuardAsync(() => keeper.WithFilesAsync(async files =>
        {
            ContainerFileInfo file = files.Find(request.Path) ?? throw Refusal.NotFound(
                $"Could not find the file {request.Path} in container {keeper.Container.Name}").ToRpcException();
            await responseStream.WriteAsync(new ReadContainerFilesResponse { File = ToProto(file) }, ct);
            return request.OnlyAbout || await SentArchive.SendAsync(
                archive => files.ReadAsync(request.Path, archive, ct), responseStream,
                static part => new ReadContainerFilesResponse { Archive = part }, ct);
        }, ct));
    }

    public override async Task<WriteContainerFilesResponse> WriteContainerFiles(
        IAsyncStreamReader<WriteContainerFilesRequest> requestStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        if (!await requestStream.MoveNext(ct)) throw Refusal.Invalid("the first message must say into which container").ToRpcException();
        WriteContainerFilesRequest first = requestStream.Current;
        ContainerKeeper keeper = await FindAsync(first.Container, context);
        return await GuardAsync(() => keeper.WithFilesAsync(async files =>
        {
            if (files.Find(first.Directory + "/.") is null)
                throw Refusal.NotFound($"Could not find the directory {first.Directory} in container {keeper.Container.Name}").ToRpcException();
            await ReceivedStream.ReadAsync(
                requestStream, static part => part.Archive, archive => files.WriteAsync(first.Directory, archive, ct), ct);
            return new WriteContainerFilesResponse();
        }, ct));
    }

    public override async Task CompareContainerFiles(
        CompareContainerFilesRequest request, IServerStreamWriter<CompareContainerFilesResponse> responseStream, ServerCallContext context)
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        foreach (Runtime.FileChange[] some in (await GuardAsync(() => keeper.CompareFilesAsync(context.CancellationToken))).Chunk(ChangesInAPart))
            await responseStream.WriteAsync(new CompareContainerFilesResponse { Changes = { some.Select(ToProto) } }, context.CancellationToken);
    }

    private static CopiedFile ToProto(ContainerFileInfo file) => new()
    {
        Name = file.Name,
        SizeBytes = file.SizeBytes,
        Mode = file.Mode,
        ModifiedAtTicks = ClusterTime.FromUtc(file.ModifiedAt).Ticks,
        LinkTarget = file.LinkTarget,
    };

    private static Api.V1.FileChange ToProto(Runtime.FileChange change) => new()
    {
        Path = change.Path,
        Kind = change.Kind switch
        {
            Runtime.FileChangeKind.Added => Api.V1.FileChangeKind.Added,
            Runtime.FileChangeKind.Removed => Api.V1.FileChangeKind.Removed,
            _ => Api.V1.FileChangeKind.Unspecified,
        },
    };
}
