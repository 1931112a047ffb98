using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.Csi;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Csi;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Csi;

/// <summary>The API for cluster volumes. Writes are commands of <see cref="CsiVolumeCommands"/>.</summary>
internal sealed class CsiVolumesService(ManagerEventLoop control, Authorizer authorizer, IIdSource ids) : V1.CsiVolumes.CsiVolumesBase
{
    private const int MaxListed = 1_000;

    public override Task<V1.CsiVolume> GetCsiVolume(V1.GetCsiVolumeRequest request, ServerCallContext context) => Replies.Of(async () =>
        CsiVolumeCommands.Find(await control.ReadForUserAsync(context.CancellationToken), request.Volume).OrThrow().ToProto());

    public override Task<V1.ListCsiVolumesResponse> ListCsiVolumes(V1.ListCsiVolumesRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            CsiVolumeId after = request.AfterVolumeId.Length == 0 ? default : IdOf(request.AfterVolumeId);
            StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
            ListPage<CsiVolume, V1.CsiVolume> page = ListPage.Of(
                view.CsiVolumes.SkipWhile(volume => volume.Id.CompareTo(after) <= 0), 0, MaxListed, static volume => volume.ToProto());
            return new V1.ListCsiVolumesResponse { Volumes = { page.Items }, NextAfterVolumeId = page.HasMore ? page.Items[^1].Id : "" };
        });

    public override Task<V1.CsiVolume> CreateCsiVolume(V1.CreateCsiVolumeRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        CsiVolumeSpec spec = SpecOf(request.Spec);
        return (await SubmitAsync(context, request.RequestId, CsiVolumeCommands.CreateRequest, tx => CsiVolumeCommands.Create(tx, spec, ids)))
            .ToProto();
    });

    public override Task<V1.CsiVolume> UpdateCsiVolume(V1.UpdateCsiVolumeRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        (CsiVolumeId id, CsiVolumeSpec spec) = (IdOf(request.VolumeId), SpecOf(request.Spec));
        return (await SubmitAsync(
            context, request.RequestId, CsiVolumeCommands.UpdateRequest, tx => CsiVolumeCommands.Update(tx, id, request.Version, spec))).ToProto();
    });

    public override Task<V1.RemoveCsiVolumeResponse> RemoveCsiVolume(V1.RemoveCsiVolumeRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            CsiVolumeId id = IdOf(request.VolumeId);
            await SubmitAsync(context, request.RequestId, CsiVolumeCommands.RemoveRequest, tx => CsiVolumeCommands.Remove(tx, id, request.Force));
            return new V1.RemoveCsiVolumeResponse();
        });

    public override Task<V1.CsiVolume> CreateCsiSnapshot(V1.CsiSnapshotRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        CsiVolumeId id = IdOf(request.VolumeId);
        return (await SubmitAsync(
            context, request.RequestId, CsiVolumeCommands.SnapshotRequest,
            tx => CsiVolumeCommands.CreateSnapshot(tx, id, request.Snapshot, Model.Specs.Labels.From(request.Parameters)))).ToProto();
    });

    public override Task<V1.CsiVolume> RemoveCsiSnapshot(V1.CsiSnapshotRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        CsiVolumeId id = IdOf(request.VolumeId);
        return (await SubmitAsync(
            context, request.RequestId, CsiVolumeCommands.RemoveSnapshotRequest,
            tx => CsiVolumeCommands.RemoveSnapshot(tx, id, request.Snapshot))).ToProto();
    });

    private async Task<T> SubmitAsync<T>(
        ServerCallContext context, string requestId, RequestKind<T> kind, Func<WorkingTransaction, Result<T>> command) =>
        (await control.SubmitAsync(
            authorizer.CallerOf(context).Actor, ControlService.ReadRequestId(requestId), kind, command, context.CancellationToken)).OrThrow();

    private static CsiVolumeId IdOf(string text) => new(ControlService.ReadId(text, "volume_id"));

    private static CsiVolumeSpec SpecOf(V1.CsiVolumeSpec? spec) => spec?.ToModel() ?? throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
}
