using Cluster.Api.V1;
using Cluster.Manager.Volumes;
using Google.Protobuf;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for local volumes, with their replicas, snapshots and files.</summary>
internal static class VolumeRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<UpdateManagedVolumeRequest, UpdateManagedVolumeResponse>("Control/UpdateManagedVolume")
            {
                Check = static (view, request) => view.CheckVolume(request.Name),
                Verify = static (call, request) => call.CheckVolumesAsync([request.Name]),
                Reduce = static (view, response) => view.Reduce(response.Volume),
            },
            new ScopeRule<MoveManagedVolumeRequest, MoveManagedVolumeResponse>("Control/MoveManagedVolume")
            {
                Check = static (view, request) => view.CheckVolume(request.Name),
                Verify = static (call, request) => call.CheckVolumesAsync([request.Name]),
                Reduce = static (view, response) => view.Reduce(response.Volume),
            },
            new ScopeRule<NoteVolumeRestoreRequest, NoteVolumeRestoreResponse>("Control/NoteVolumeRestore")
            {
                Check = static (view, request) => view.CheckVolume(request.Name),
                Verify = static (call, request) => call.CheckVolumesAsync([request.Name]),
                Reduce = static (view, response) => view.Reduce(response.Volume),
            },
            new ScopeRule<RemoveManagedVolumeRequest, RemoveManagedVolumeResponse>("Control/RemoveManagedVolume")
            {
                Check = static (view, request) => view.CheckVolume(request.Name),
                Verify = static (call, request) => call.CheckVolumesAsync([request.Name]),
            },
            new ScopeRule<RestartVolumeTasksRequest, RestartVolumeTasksResponse>("Control/RestartVolumeTasks")
            {
                Check = static (view, request) => view.CheckVolume(request.Name),
                Verify = static (call, request) => call.CheckVolumesAsync([request.Name]),
                Reduce = static (view, response) => response.Services.Keep(view.OwnsServiceName),
            },
            new ScopeRule<AdoptVolumeRequest, AdoptVolumeResponse>("Control/AdoptVolume")
            {
                Check = static (view, request) => view.CheckVolume(request.Name),
                Verify = static (call, request) => call.CheckVolumesAsync([request.Name]),
                Reduce = static (view, response) => response.Services.Keep(view.OwnsServiceName),
            },
            new ScopeRule<ListVolumeClaimsRequest, ListVolumeClaimsResponse>("Control/ListVolumeClaims")
            {
                Reduce = static (view, response) =>
                {
                    response.Claims.Keep(claim => view.SeesVolume(claim.Volume) && view.OwnsServiceName(claim.Service));
                    response.Claims.ForEach(claim => claim.Problem = view.Redact(claim.Problem));
                },
            },
            new ScopeRule<DescribeTeamBackupsRequest, DescribeTeamBackupsResponse>("Control/DescribeTeamBackups")
            {
                Check = static (view, request) => request.Volume.Length == 0 ? null : view.CheckVolume(request.Volume),
            },
            new ScopeRule<ListManagedVolumesRequest, ListManagedVolumesResponse>("Control/ListManagedVolumes")
            {
                Reduce = ReduceManaged,
            },
            new ScopeRule<ListNodeVolumesRequest, NodeVolumes>("VolumeData/ListNodeVolumes")
            {
                Reduce = ReduceNodeVolumes,
            },
            new ScopeRule<ExecInput, ExecOutput>("VolumeData/RunOnVolume")
            {
                Check = static (view, request) => request.Start is { } start ? CheckRun(view, start) : null,
                Verify = static (call, request) =>
                    call.CheckVolumesAsync(request.Start is { } start ? NamesIn(Parse(start)!) : []),
            },
        ];

    private static void ReduceManaged(ScopedView view, ListManagedVolumesResponse response)
    {
        response.Volumes.Keep(state => view.SeesVolume(state.Volume.Name));
        foreach (ManagedVolumeState state in response.Volumes)
        {
            view.Reduce(state.Volume);
            state.Services.Keep(view.OwnsServiceName);
            state.Progress = view.Redact(state.Progress);
        }
    }

    private static void ReduceNodeVolumes(ScopedView view, NodeVolumes node)
    {
        HashSet<string> foreign =
        [
            .. node.Volumes.Where(volume => !VolumeLabelCheck.IsOwn(view, volume)).Select(static volume => volume.Name),
        ];
        bool Sees(string name) => !foreign.Contains(name) && view.SeesVolume(name);
        node.Volumes.Keep(volume => Sees(volume.Name));
        node.Snapshots.Keep(snapshot => Sees(snapshot.Volume));
        node.Managed.Keep(Sees);
        node.Claimed.Keep(Sees);
        node.Unprepared.Keep(Sees);
        node.Services.KeepKeys(Sees);
        foreach (Volume volume in node.Volumes)
        {
            volume.Storage = null; // the options of a share may have its password
            volume.Containers.Keep(view.OwnsTask);
            string[] services = node.Services.GetValueOrDefault(volume.Name, "").Split(',');
            node.Services[volume.Name] = string.Join(',', services.Where(view.OwnsServiceName));
        }
    }

    private static ClusterError? CheckRun(ScopedView view, ExecStart start)
    {
        if (Parse(start) is not { } request)
        {
            return ClusterError.Invalid("volume_request: it cannot be parsed");
        }

        if (!IsForUsers(request.Action))
        {
            return Denial.Of($"the volume action {request.Action} is only for identities without a scope");
        }

        if (VolumeAccess.ReachesHost(request))
        {
            return Denial.Of("the paths of a node are only for administrators without a scope");
        }

        if (
            request.Action == VolumeAction.Limit
            && request.SizeLimit != Model.Volumes.SizeLimit.Default
            && FindVolumeQuota(view) is { } team
        )
        {
            return Denial.Of(
                $"team {team} has a quota for volumes, which counts the sizes in the specs of services: change the size there"
            );
        }

        bool hasForeignId =
            request.VolumeId.Length > 0
            && view.Store.GetVolume(new(ScopedView.IdOf(request.VolumeId)))?.Name != request.Volume;
        return FieldAllowlist.Check(request, view.AllowsHost)
            ?? NamesIn(request).FirstError(view.CheckVolume)
            ?? view.CheckVolumeLabels(Model.Specs.Labels.From(request.Labels))
            ?? (hasForeignId ? Denial.Of($"volume_id is not that of volume {request.Volume}") : null);
    }

    private static string? FindVolumeQuota(ScopedView view) =>
        view
            .Store.Teams.FirstOrDefault(team => team.Quota.VolumeBytes > 0 && team.Scope.SharesStacksWith(view.Scope))
            ?.Name;

    /// <summary>The others list all volumes of a node, or belong to cluster backups and imports, which reach the host.</summary>
    private static bool IsForUsers(VolumeAction action) =>
        action
            is VolumeAction.Remove
                or VolumeAction.Take
                or VolumeAction.Clone
                or VolumeAction.RemoveSnapshot
                or VolumeAction.Restore
                or VolumeAction.Save
                or VolumeAction.Load
                or VolumeAction.Find
                or VolumeAction.Read
                or VolumeAction.Write
                or VolumeAction.Verify
                or VolumeAction.AcceptDamage
                or VolumeAction.Limit
                or VolumeAction.Measure
                or VolumeAction.Stage
                or VolumeAction.Commit
                or VolumeAction.Close
                or VolumeAction.Prepare;

    private static string[] NamesIn(VolumeRequest request) =>
        request.NewVolume.Length > 0
            ? [.. VolumeAccess.PlacesOf(request), request.NewVolume]
            : [.. VolumeAccess.PlacesOf(request)];

    private static VolumeRequest? Parse(ExecStart start)
    {
        try
        {
            return VolumeRequest.Parser.ParseFrom(start.VolumeRequest);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
