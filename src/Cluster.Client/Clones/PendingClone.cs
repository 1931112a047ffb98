using Cluster.Api.V1;
using Cluster.Model.Clones;
using Grpc.Core;

namespace Cluster.Client.Clones;

/// <summary>A clone that was just created or planned. Unless the leader copies its volumes, its creator fills and starts it.</summary>
internal sealed class PendingClone(DaemonConnection daemon, CreateCloneRequest request, CreateCloneResponse created)
{
    private readonly CloneNames _names = new(created.Stack.ToModel());

    public Stack Stack => created.Stack;

    /// <summary>What the isolation leaves out.</summary>
    public IReadOnlyList<string> Notes => created.Notes;

    public IReadOnlyList<string> Services => created.Services;

    /// <summary>The volumes of the source that the leader copies.</summary>
    public IReadOnlyList<SnapshotVolume> Volumes => created.Volumes;

    /// <summary>A volume needs these labels to be removed with the clone.</summary>
    public Model.Specs.Labels VolumeLabels => _names.VolumeLabels;

    public static async Task<PendingClone> CreateAsync(
        DaemonConnection daemon,
        CreateCloneRequest request,
        CancellationToken ct
    )
    {
        try
        {
            CreateCloneResponse created = await daemon.ChangeAsync(
                id =>
                    daemon.Clones.CreateCloneAsync(new CreateCloneRequest(request) { RequestId = id }, daemon.Soon(ct)),
                static response => response.InProgress,
                ct
            );
            return created.CopiesVolumes == request.CopyVolumes
                ? new PendingClone(daemon, request, created)
                : throw TooOld();
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented && request.Changed is null)
        {
            throw TooOld();
        }

        static CliException TooOld() => new(Model.FeatureLevels.TooLow("stacks cannot be cloned").Message);
    }

    /// <summary>Returns the clone's name for a volume, service, network, secret or config of the source.</summary>
    public string NameOf(string original) => _names.Of(original);

    public Task<Stack> StartAsync(CancellationToken ct)
    {
        StartCloneRequest start = new()
        {
            StackId = Stack.Id,
            Saved = request.Saved,
            Changed = request.Changed,
            Prune = request.Prune,
        };
        return daemon.ChangeAsync(
            id => daemon.Clones.StartCloneAsync(new StartCloneRequest(start) { RequestId = id }, daemon.Soon(ct)),
            ct
        );
    }
}
