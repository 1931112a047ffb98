using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.StackSnapshots;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for stacks, their history, and stacks that follow Git.</summary>
internal static class StackRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<GetStackRequest, GetStackResponse>("Control/GetStack")
            {
                Check = static (view, request) => view.ResolveStack(request.Stack, id => request.Stack = id),
                Reduce = static (view, response) => view.Reduce(response.Stack.Stack),
            },
            new ScopeRule<ListStacksRequest, ListStacksResponse>("Control/ListStacks")
            {
                Reduce = static (view, response) =>
                {
                    response.Stacks.Keep(summary => view.Covers(summary.Stack.Name));
                    response.Stacks.ForEach(summary => view.Reduce(summary.Stack));
                },
                Paging = new(
                    static page => page.NextAfterStackId,
                    static page => page.Stacks.LastOrDefault()?.Stack.Id,
                    static (page, id) => page.NextAfterStackId = id,
                    static (request, id) => request.AfterStackId = id
                ),
            },
            new ScopeRule<DeployStackRequest, DeployStackResponse>("Control/DeployStack")
            {
                JudgesHostFields = true,
                Check = static (view, request) =>
                    request.Spec is null
                        ? ClusterError.Invalid("spec: missing")
                        : CheckSpec(view, request.Spec.ToModel()) ?? CheckVolumes(view, request.Snapshot?.ToModel()),
                Verify = static (call, request) =>
                    call.VerifyAsync([.. request.Spec.Services.Select(SpecCodec.ToModel)]),
                Reduce = static (view, response) =>
                {
                    response.Files.Keep(view.Sees);
                    view.Reduce(response.Stack);
                    view.Reduce(response.Before);
                    view.Reduce(response.After);
                    view.Redact(response.Warnings);
                    view.Redact(response.Notes);
                },
            },
            new ScopeRule<RollbackStackRequest, RollbackStackResponse>("Control/RollbackStack")
            {
                Check = static (view, request) => view.RequireStack(request.StackId),
                Reduce = static (view, response) =>
                {
                    view.Reduce(response.Stack);
                    view.Redact(response.Warnings);
                },
            },
            new ScopeRule<RollbackStackDataRequest, RollbackStackDataResponse>("Control/RollbackStackData")
            {
                Check = static (view, request) => view.RequireStack(request.StackId) ?? CheckTarget(view, request),
                Reduce = static (view, response) =>
                {
                    view.Reduce(response.Stack);
                    view.Redact(response.Plan);
                    view.Redact(response.Warnings);
                },
            },
            new ScopeRule<RemoveStackRequest, RemoveStackResponse>("Control/RemoveStack")
            {
                Check = static (view, request) => view.RequireStack(request.StackId),
                Reduce = static (view, response) => view.Redact(response.Warnings),
            },
            new ScopeRule<ListRevisionsRequest, ListRevisionsResponse>("Control/ListRevisions")
            {
                Check = static (view, request) =>
                    (view.RequireService(request.ObjectId) ?? view.RequireStack(request.ObjectId)) is null
                        ? null
                        : ClusterError.NotFound($"no such service or stack: {request.ObjectId}"),
                Reduce = static (view, response) =>
                {
                    // An administrator may have moved a service here from another stack.
                    response.Revisions.Keep(revision => revision.Services.All(view.Owns));
                    response.Revisions.ForEach(view.Reduce);
                    response.Files.Keep(view.Sees);
                },
            },
            new ScopeRule<FollowGitRequest, Stack>("GitStacks/FollowGit")
            {
                Check = static (view, request) =>
                    request.Source is null
                        ? ClusterError.Invalid("source: missing")
                        : GitFollowers.CheckSource(view, request.Stack, request.Source.ToModel()),
                Verify = static (call, request) =>
                    GitFollowers.CheckServerAsync(call.View.Scope, request.Source.Url, call.Cancellation),
                Reduce = Reductions.Reduce,
            },
            new ScopeRule<SteerGitRequest, Stack>("GitStacks/SteerGit")
            {
                Check = static (view, request) => view.RequireStack(request.StackId),
                Reduce = Reductions.Reduce,
            },
            new ScopeRule<GetGitProgressRequest, GitProgress>("GitStacks/GetGitProgress")
            {
                Check = static (view, request) => view.ResolveStack(request.StackId, id => request.StackId = id),
            },
        ];

    public static ClusterError? CheckSpec(ScopedView view, Model.Specs.StackSpec stack)
    {
        if (!view.Covers(stack.Name))
        {
            return Denial.OfStack(stack.Name);
        }

        return stack.Networks.FirstError(network => view.Check(network))
            ?? stack.Secrets.FirstError(file => view.Check(file))
            ?? stack.CsiVolumes.FirstError(volume => view.Check(volume))
            ?? stack.Services.FirstError(service => view.Check(service, view.Store.FindServiceByName(service.Name)));
    }

    /// <summary>Without this, a rollback would be denied only when it has already stopped the stack.</summary>
    private static ClusterError? CheckTarget(ScopedView view, RollbackStackDataRequest request)
    {
        if (view.Store.GetStack(new(ScopedView.IdOf(request.StackId))) is not { } stack)
        {
            return null;
        }

        var target = stack.DataRollback?.Target;
        if (target is null && SnapshotHistory.Find(view.Store, stack, request.Revision) is { IsOk: true } found)
        {
            target = found.Value;
        }

        var services = view.Store.GetRevision(new(stack.Id.Value, target?.Revision ?? 0))?.Services ?? [];
        return CheckVolumes(view, target)
            ?? services.FirstError(service => view.Check(service, view.Store.FindServiceByName(service.Name)));
    }

    private static ClusterError? CheckVolumes(ScopedView view, Model.StackSnapshots.StackSnapshot? snapshot) =>
        snapshot?.Volumes.FirstError(volume => view.CheckVolume(volume.Name));
}
