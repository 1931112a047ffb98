using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

internal sealed partial class FakeControl
{
    public List<Cluster.Api.V1.Network> Networks { get; } = [];

    public List<StoredFile> Files { get; } = [];

    /// <summary>As on a worker; null: it knows the networks.</summary>
    public string? WhyNoNetworks { get; set; }

    public override Task<ListNetworksResponse> ListNetworks(ListNetworksRequest request, ServerCallContext context) => WhyNoNetworks is { } reason
        ? throw new RpcException(new Status(StatusCode.FailedPrecondition, reason))
        : Task.FromResult(new ListNetworksResponse { Networks = { Networks } });

    public override Task<GetNetworkResponse> GetNetwork(GetNetworkRequest request, ServerCallContext context) =>
        Task.FromResult(new GetNetworkResponse
        {
            Network = Networks.Find(n => n.Id == request.Network || n.Spec.Name == request.Network)
                ?? throw NotFound($"no such network: {request.Network}"),
        });

    public override Task<CreateNetworkResponse> CreateNetwork(CreateNetworkRequest request, ServerCallContext context) =>
        Change(request, new CreateNetworkResponse { Network = Records.Network(request.Spec.Name) });

    public override Task<RemoveNetworkResponse> RemoveNetwork(RemoveNetworkRequest request, ServerCallContext context) =>
        Change(request, new RemoveNetworkResponse());

    /// <summary>What another client changes right after the list was read.</summary>
    public Action? AfterListOfFiles { get; set; }

    public override Task<ListFilesResponse> ListFiles(ListFilesRequest request, ServerCallContext context)
    {
        ListFilesResponse response = new() { Files = { Files.Where(file => file.Kind == request.Kind) } };
        AfterListOfFiles?.Invoke();
        return Task.FromResult(response);
    }

    public override Task<GetFileResponse> GetFile(GetFileRequest request, ServerCallContext context) => Task.FromResult(new GetFileResponse
    {
        File = Files.Find(f => f.Kind == request.Kind && (f.Id == request.File || f.Name == request.File))
            ?? throw NotFound($"no such file: {request.File}"),
    });

    /// <summary>Whether creating and removing files changes <see cref="Files"/>.</summary>
    public bool KeepsFiles { get; set; }

    public override Task<CreateFileResponse> CreateFile(CreateFileRequest request, ServerCallContext context)
    {
        StoredFile file = Records.File(request.Spec.Kind, request.Spec.Name);
        if (KeepsFiles)
        {
            file.Content = request.Spec.Content;
            file.Labels.Add(request.Spec.Labels);
            Files.Add(file);
        }

        return Change(request, new CreateFileResponse { File = file });
    }

    public override Task<UpdateFileResponse> UpdateFile(UpdateFileRequest request, ServerCallContext context) =>
        Change(request, new UpdateFileResponse { File = Files.Find(file => file.Id == request.FileId) });

    public override Task<RemoveFileResponse> RemoveFile(RemoveFileRequest request, ServerCallContext context)
    {
        if (KeepsFiles) Files.RemoveAll(file => file.Id == request.FileId);
        return Change(request, new RemoveFileResponse());
    }
}
