using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Api;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>
/// The rules for clones. <see cref="ChangeCheck"/> judges the services as the isolation leaves them, and
/// <see cref="VolumeRules"/> each copy of a volume.
/// </summary>
internal static class CloneRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<CreateCloneRequest, CreateCloneResponse>("Clones/CreateClone")
            {
                JudgesHostFields = true,
                Check = CheckCreation,
                Verify = static (call, request) =>
                    call.VerifyAsync(
                        request is { CopyVolumes: true, DryRun: false, Changed: { } file }
                            ? [.. file.Services.Select(SpecCodec.ToModel)]
                            : []
                    ),
                Reduce = static (view, response) => view.Reduce(response.Stack),
            },
            new ScopeRule<StartCloneRequest, Stack>("Clones/StartClone")
            {
                JudgesHostFields = true,
                Check = static (view, request) =>
                    view.RequireStack(request.StackId) ?? CheckChanged(view, request.Changed?.ToModel()),
                Verify = static (call, request) =>
                    call.VerifyAsync([.. request.Changed?.Services.Select(SpecCodec.ToModel) ?? []]),
                Reduce = Reductions.Reduce,
            },
            new ScopeRule<SetCloneTtlRequest, Stack>("Clones/SetCloneTtl")
            {
                Check = static (view, request) => view.RequireStack(request.StackId),
                Reduce = Reductions.Reduce,
            },
        ];

    private static ClusterError? CheckCreation(ScopedView view, CreateCloneRequest request)
    {
        if (Array.Find([request.Source, request.Name], stack => !view.Covers(stack)) is { } foreign)
        {
            return Denial.OfStack(foreign);
        }

        // The file's own secrets are checked at the start, when those that are encrypted for the source can be told.
        // This check is repeated before each command, so also before the start of a clone that the leader copies.
        bool isStarting = request.CopyVolumes && view.Store.FindStackByName(request.Name) is { CloneInfo: not null };
        Model.Specs.StackSpec? changed =
            request.Changed is null || isStarting
                ? request.Changed?.ToModel()
                : request.Changed.ToModel() with
                {
                    Secrets = [],
                };
        return StackMembers.ServicesOf(view.Store, request.Source).FirstError(service => CheckData(view, service.Spec))
            ?? request.Allowances?.Networks.FirstError(name => view.FindUsable(new(name, default, [])).Error)
            ?? CheckChanged(view, changed);
    }

    private static ClusterError? CheckData(ScopedView view, Model.Specs.ServiceSpec service)
    {
        ClusterError? error = service.Container.Secrets.FirstError(file => view.CheckFileUse(file.Kind, file.Name))
            ?? service
                .Container.Mounts.Where(static mount => mount is { Type: Model.States.MountType.Volume, Storage: null })
                .FirstError(mount => view.Check(mount, service.Name));
        return error.In($"service {service.Name}");
    }

    private static ClusterError? CheckChanged(ScopedView view, Model.Specs.StackSpec? changed) =>
        changed is null ? null : StackRules.CheckSpec(view, changed);
}
