using Cluster.Api.Codec;
using Cluster.Api.V1;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for cluster volumes and their snapshots.</summary>
internal static class CsiRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<GetCsiVolumeRequest, CsiVolume>("CsiVolumes/GetCsiVolume")
            {
                Check = static (view, request) => view.ResolveCsiVolume(request.Volume, id => request.Volume = id),
                Reduce = ReduceVolume,
            },
            new ScopeRule<ListCsiVolumesRequest, ListCsiVolumesResponse>("CsiVolumes/ListCsiVolumes")
            {
                Reduce = static (view, response) =>
                {
                    response.Volumes.Keep(volume =>
                        view.Store.GetCsiVolume(new(ScopedView.IdOf(volume.Id))) is { } known && view.Sees(known)
                    );
                    response.Volumes.ForEach(volume => ReduceVolume(view, volume));
                },
                Paging = new(
                    static page => page.NextAfterVolumeId,
                    static page => page.Volumes.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterVolumeId = id,
                    static (request, id) => request.AfterVolumeId = id
                ),
            },
            new ScopeRule<CreateCsiVolumeRequest, CsiVolume>("CsiVolumes/CreateCsiVolume")
            {
                Check = static (view, request) =>
                {
                    if (request.Spec is { } spec)
                    {
                        view.Adopt(spec.Name, spec.Labels);
                    }

                    return CheckSpec(view, request.Spec);
                },
            },
            new ScopeRule<UpdateCsiVolumeRequest, CsiVolume>("CsiVolumes/UpdateCsiVolume")
            {
                Check = static (view, request) =>
                    view.RequireCsiVolume(request.VolumeId) ?? CheckSpec(view, request.Spec),
                Reduce = ReduceVolume,
            },
            new ScopeRule<RemoveCsiVolumeRequest, RemoveCsiVolumeResponse>("CsiVolumes/RemoveCsiVolume")
            {
                Check = static (view, request) => view.RequireCsiVolume(request.VolumeId),
            },
            new ScopeRule<CsiSnapshotRequest, CsiVolume>("CsiVolumes/CreateCsiSnapshot")
            {
                Check = static (view, request) => view.RequireCsiVolume(request.VolumeId),
                Reduce = ReduceVolume,
            },
            new ScopeRule<CsiSnapshotRequest, CsiVolume>("CsiVolumes/RemoveCsiSnapshot")
            {
                Check = static (view, request) => view.RequireCsiVolume(request.VolumeId),
                Reduce = ReduceVolume,
            },
        ];

    private static ClusterError? CheckSpec(ScopedView view, CsiVolumeSpec? spec) =>
        spec is null ? ClusterError.Invalid("spec: missing") : view.Check(spec.ToModel());

    private static void ReduceVolume(ScopedView view, CsiVolume volume) =>
        volume.Users.Keep(user => view.OwnsTask(user.TaskId));
}
