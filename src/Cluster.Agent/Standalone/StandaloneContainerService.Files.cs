using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalRpcErrors;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Standalone;

/// <summary>Copies files out of containers and into them, as archives.</summary>
internal sealed partial class StandaloneContainerService
{
    private const int ChangesInAPart = 1_000;

    public override async Task ReadContainerFiles(
        ReadContainerFilesRequest request, IServerStreamWriter<ReadContainerFilesResponse> responseStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        await GuardAsync(() => WithFilesAsync(request.Container, async (container, files) =>
        {
            if (request.Export && container.IsTask) throw NotForTasks(container); // it may have secrets anywhere
            IEnumerable<string> mounts =
                container.Spec.Container.Mounts.Concat(container.SharedMounts).Select(static mount => mount.Target);
            if (!request.Export)
            {
                ContainerFileInfo file = files.Find(request.Path) ?? throw ClusterError.NotFound(
                    $"Could not find the file {request.Path} in container {container.Name}").ToRpcException();
                await responseStream.WriteAsync(new ReadContainerFilesResponse { File = ToProto(file) }, ct);
            }

            return request.OnlyAbout || await SentArchive.SendAsync(
                archive => request.Export
                    ? files.ExportAsync(mounts, archive, ct)
                    : files.ReadAsync(request.Path, archive, ct),
                responseStream, static part => new ReadContainerFilesResponse { Archive = part }, ct);
        }, context));
    }

    public override async Task<WriteContainerFilesResponse> WriteContainerFiles(
        IAsyncStreamReader<WriteContainerFilesRequest> requestStream, ServerCallContext context)
    {
        CancellationToken ct = context.CancellationToken;
        if (!await requestStream.MoveNext(ct)) throw ClusterError.Invalid("the first message must specify the container").ToRpcException();
        WriteContainerFilesRequest first = requestStream.Current;
        return await GuardAsync(() => WithFilesAsync(first.Container, async (container, files) =>
        {
            if (files.Find(first.Directory + "/.") is null)
                throw ClusterError.NotFound(
                    $"Could not find the directory {first.Directory} in container {container.Name}")
                    .ToRpcException();
            await ReceivedStream.ReadAsync(
                requestStream, static part => part.Archive, archive => files.WriteAsync(first.Directory, archive, ct), ct);
            return new WriteContainerFilesResponse();
        }, context));
    }

    public override async Task CompareContainerFiles(
        CompareContainerFilesRequest request, IServerStreamWriter<CompareContainerFilesResponse> responseStream, ServerCallContext context)
    {
        ContainerController controller = await FindAsync(request.Container, context);
        foreach (Runtime.FileChange[] some in (await GuardAsync(() => controller.CompareFilesAsync(context.CancellationToken))).Chunk(ChangesInAPart))
            await responseStream.WriteAsync(new CompareContainerFilesResponse { Changes = { some.Select(ToProto) } }, context.CancellationToken);
    }

    internal static CopiedFile ToProto(ContainerFileInfo file) => new()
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
