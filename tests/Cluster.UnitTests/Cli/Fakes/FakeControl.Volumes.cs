using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

internal sealed partial class FakeControl
{
    /// <summary>The states of one volume, one for each listing. The last one stays.</summary>
    public Queue<ManagedVolumeState> VolumeStates { get; } = [];

    public List<IMessage> VolumeChanges { get; } = [];

    public override Task<ListManagedVolumesResponse> ListManagedVolumes(
        ListManagedVolumesRequest request, ServerCallContext context)
    {
        ListManagedVolumesResponse response = new();
        if (VolumeStates.Count > 0)
            response.Volumes.Add(VolumeStates.Count > 1 ? VolumeStates.Dequeue() : VolumeStates.Peek());
        return Task.FromResult(response);
    }

    public override Task<MoveManagedVolumeResponse> MoveManagedVolume(
        MoveManagedVolumeRequest request, ServerCallContext context)
    {
        VolumeChanges.Add(request);
        ManagedVolume volume = new() { Id = "v", Name = request.Name, WantedNodeId = request.TargetNode };
        return Task.FromResult(new MoveManagedVolumeResponse { Volume = volume });
    }

    public override Task<UpdateManagedVolumeResponse> UpdateManagedVolume(
        UpdateManagedVolumeRequest request, ServerCallContext context)
    {
        VolumeChanges.Add(request);
        ManagedVolume volume = new() { Id = "v", Name = request.Name, Policy = new() { Copies = request.Copies } };
        return Task.FromResult(new UpdateManagedVolumeResponse { Volume = volume });
    }
}
