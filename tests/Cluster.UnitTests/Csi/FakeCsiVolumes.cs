using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Csi;
using Cluster.Model;
using Cluster.Model.Csi;
using Cluster.Model.Ids;
using Cluster.Store;
using Grpc.Core;
using CsiVolume = Cluster.Api.V1.CsiVolume;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Csi;

/// <summary>The API for cluster volumes on a <see cref="CsiScene"/>, whose driver works whenever a client asks.</summary>
internal sealed class FakeCsiVolumes : CsiVolumes.CsiVolumesBase
{
    private readonly Lazy<CsiScene> _csi = new(static () =>
    {
        CsiScene csi = new();
        csi.AddNode("w1");
        return csi;
    });

    public CsiScene Csi => _csi.Value;

    public override Task<CsiVolume> GetCsiVolume(GetCsiVolumeRequest request, ServerCallContext context)
    {
        Csi.Run(TimeSpan.FromSeconds(5));
        return Task.FromResult(CsiVolumeCommands.Find(Csi.Scene.State, request.Volume).OrThrow().ToProto());
    }

    public override Task<ListCsiVolumesResponse> ListCsiVolumes(ListCsiVolumesRequest request, ServerCallContext context) =>
        Task.FromResult(new ListCsiVolumesResponse { Volumes = { Csi.Scene.State.CsiVolumes.Select(CsiCodec.ToProto) } });

    public override Task<CsiVolume> CreateCsiVolume(CreateCsiVolumeRequest request, ServerCallContext context) =>
        Task.FromResult(Do(t => CsiVolumeCommands.Create(t, request.Spec.ToModel(), Csi.Scene.Ids)).ToProto());

    public override Task<CsiVolume> UpdateCsiVolume(UpdateCsiVolumeRequest request, ServerCallContext context) =>
        Task.FromResult(Do(t => CsiVolumeCommands.Update(t, CsiVolumeId.Parse(request.VolumeId), request.Version, request.Spec.ToModel())).ToProto());

    public override Task<RemoveCsiVolumeResponse> RemoveCsiVolume(RemoveCsiVolumeRequest request, ServerCallContext context)
    {
        Do(t => CsiVolumeCommands.Remove(t, CsiVolumeId.Parse(request.VolumeId), request.Force));
        return Task.FromResult(new RemoveCsiVolumeResponse());
    }

    public override Task<CsiVolume> CreateCsiSnapshot(CsiSnapshotRequest request, ServerCallContext context) =>
        Task.FromResult(Do(t => CsiVolumeCommands.CreateSnapshot(
            t, CsiVolumeId.Parse(request.VolumeId), request.Snapshot, Cluster.Model.Specs.Labels.From(request.Parameters))).ToProto());

    public override Task<CsiVolume> RemoveCsiSnapshot(CsiSnapshotRequest request, ServerCallContext context) =>
        Task.FromResult(Do(t => CsiVolumeCommands.RemoveSnapshot(t, CsiVolumeId.Parse(request.VolumeId), request.Snapshot)).ToProto());

    private T Do<T>(Func<WorkingTransaction, Result<T>> command) => Csi.Scene.Do<T>(t => command(t).OrThrow());
}
