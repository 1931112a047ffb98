using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Git;
using Cluster.Control.Scheduler;
using Cluster.Control.StackSnapshots;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    private const int MaxListedStacks = 1_000;

    public override Task<DeployStackResponse> DeployStack(DeployStackRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        Model.Specs.StackSpec spec = request.Spec.ToModel();
        if (request.DryRun) return await PlanAsync(spec, request.Prune, context.CancellationToken);
        RequestId requestId = ReadRequestId(request.RequestId);
        bool isSync = request.GitAttempt != 0;
        if (isSync && authorizer.CallerOf(context).LocalNode is null)
            throw Replies.Refused(ErrorKind.Invalid, "git_attempt: only the managers' own sync may set it");
        StackDeployment deployment = (await control.SubmitAsync(
            isSync ? Model.Git.GitSync.Actor : ActorOf(context), requestId, StackCommands.DeployRequest,
            tx => request.Snapshot is { } snapshot ? SnapshotHistory.Record(tx, spec.Name, snapshot.ToModel(), () => Deploy(tx)) : Deploy(tx),
            context.CancellationToken)).OrThrow();
        return new DeployStackResponse
        {
            Stack = deployment.Stack.ToProto(), Changes = { deployment.Changes.Select(ToProto) }, Warnings = { deployment.Notes },
        };

        Result<StackDeployment> Deploy(WorkingTransaction tx) => isSync
            ? GitSyncCommands.Deploy(tx, spec, request.GitAttempt, ids)
            : GitSourceCommands.PauseAfter(tx, StackCommands.Deploy(tx, spec, request.Prune, ids, request.Commit), "after a manual deployment");
    });

    /// <summary>Runs the deployment as a dry run on a transaction that is discarded.</summary>
    private async Task<DeployStackResponse> PlanAsync(Model.Specs.StackSpec spec, bool prune, CancellationToken ct)
    {
        StoreSnapshot view = await control.ReadForUserAsync(ct);
        WorkingTransaction transaction = new(view, view.Time);
        StackDeployment plan = StackCommands.Deploy(transaction, spec, prune, ids).OrThrow();
        Model.Objects.Revision after = RevisionHistory.Present(transaction, plan.Stack);
        Model.Objects.Revision? before = view.FindStackByName(spec.Name) is { } stack ? RevisionHistory.Present(view, stack) : null;
        return new DeployStackResponse
        {
            Changes = { plan.Changes.Select(ToProto) },
            Before = before?.ToProto(),
            After = after.ToProto(),
            Files = { SecretsOf(transaction, before is null ? [after] : [before, after]) },
            Warnings = { plan.Notes, PlacementForecast.Of(transaction, spec.Name) },
            AcceptsSnapshot = view.Cluster is { FeatureLevel: >= FeatureLevels.Third },
        };
    }

    private static IEnumerable<StoredFile> SecretsOf(StoreView view, IEnumerable<Model.Objects.Revision> revisions) =>
        revisions.SelectMany(static revision => revision.Secrets).Distinct().Select(view.GetSecret).OfType<SecretRecord>()
            .Select(static file => file.ToPublicProto());

    public override Task<RollbackStackResponse> RollbackStack(RollbackStackRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        StackId id = new(ReadId(request.StackId, "stack_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        StackDeployment deployment = (await control.SubmitAsync(
            ActorOf(context), requestId, StackCommands.RollbackRequest,
            tx => GitSourceCommands.PauseAfter(tx, StackCommands.Rollback(tx, id, request.Revision, ids), "after a rollback"),
            context.CancellationToken)).OrThrow();
        return new RollbackStackResponse { Stack = deployment.Stack.ToProto(), Changes = { deployment.Changes.Select(ToProto) } };
    });

    public override Task<RollbackStackDataResponse> RollbackStackData(RollbackStackDataRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            CancellationToken ct = context.CancellationToken;
            StackId id = new(ReadId(request.StackId, "stack_id"));
            string owner = Base36.Format(ReadId(request.Owner, "owner"));
            RollbackStackDataResponse response = new();
            StackDeployment result;
            if (request.Step == DataRollbackStep.Plan)
            {
                StoreSnapshot view = await control.ReadForUserAsync(ct);
                result = TakeStep(new WorkingTransaction(view, view.Time)).OrThrow();
                response.Stopping.Add(StackHold.FindStopping(view, result.Stack.Name));
            }
            else
            {
                RequestId requestId = ReadRequestId(request.RequestId);
                result = (await control.SubmitAsync(ActorOf(context), requestId, DataRollbackCommands.Request, TakeStep, ct)).OrThrow();
            }

            response.Stack = result.Stack.ToProto();
            response.Changes.Add(result.Changes.Select(ToProto));
            return response;

            Result<StackDeployment> TakeStep(WorkingTransaction tx)
            {
                if (tx.GetStack(id) is not { } stack) return ClusterError.NotFound($"no such stack: {id}");
                DataRollbackCommands commands = new(tx, stack, owner, ids);
                return request.Step switch
                {
                    DataRollbackStep.Plan => commands.Plan(request.Revision),
                    DataRollbackStep.Begin => commands.Begin(request.Revision, request.CurrentRevision),
                    DataRollbackStep.TakeOver => commands.TakeOver(),
                    DataRollbackStep.Restore => commands.Restore(),
                    DataRollbackStep.Finish => commands.Finish(),
                    DataRollbackStep.Abort => commands.Abort(),
                    DataRollbackStep.Abandon => commands.Abandon(),
                    _ => ClusterError.Invalid("step: missing, or not known to this version"),
                };
            }
        });

    public override Task<ListRevisionsResponse> ListRevisions(ListRevisionsRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        UInt128 id = ReadId(request.ObjectId, "object_id");
        IEnumerable<Model.Objects.Revision> revisions = view.GetService(new ServiceId(id)) is { } service ? RevisionHistory.Of(view, service)
            : view.GetStack(new StackId(id)) is { } stack ? RevisionHistory.Of(view, stack)
            : throw Replies.Refused(ErrorKind.NotFound, $"no such service or stack: {request.ObjectId}");
        ListPage<Model.Objects.Revision, V1.Revision> page = ListPage.Of(
            revisions.Where(revision => request.AfterNumber == 0 || revision.Key.Number > request.AfterNumber),
            request.Limit, RevisionHistory.Kept + 1, RevisionCodec.ToProto);
        return new ListRevisionsResponse { Revisions = { page.Items }, HasMore = page.HasMore, Files = { SecretsOf(view, page.Rows) } };
    });

    public override Task<GetStackResponse> GetStack(GetStackRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetStackResponse { Stack = Summarise(view, Lookup.Stack(view, request.Stack).OrThrow()) });

    public override Task<ListStacksResponse> ListStacks(ListStacksRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        StackId after = new(ReadOptionalId(request.AfterStackId, "after_stack_id"));
        ListPage<StackRecord, StackSummary> page =
            ListPage.Of(view.Stacks.SkipWhile(stack => stack.Id.CompareTo(after) <= 0 && !after.IsNone), request.Limit, MaxListedStacks, stack =>
                Summarise(view, stack));
        return new ListStacksResponse { Stacks = { page.Items }, NextAfterStackId = page.HasMore ? page.Items[^1].Stack.Id : "" };
    });

    public override Task<RemoveStackResponse> RemoveStack(RemoveStackRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        StackId id = new(ReadId(request.StackId, "stack_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        (await control.SubmitAsync(
            ActorOf(context), requestId, StackCommands.RemoveRequest, tx => StackCommands.Remove(tx, id), context.CancellationToken)).OrThrow();
        return new RemoveStackResponse();
    });

    private static StackSummary Summarise(StoreView view, StackRecord stack) =>
        new() { Stack = stack.ToProto(), Services = StackMembers.ServicesOf(view, stack.Name).Count() };

    private static V1.StackChange ToProto(Control.Api.StackChange change) => new()
    {
        Name = change.Name,
        Action = change.Action switch
        {
            Control.Api.StackAction.Created => V1.StackAction.Created,
            Control.Api.StackAction.Updated => V1.StackAction.Updated,
            _ => V1.StackAction.Removed,
        },
        Member = change.Member switch
        {
            Control.Api.StackMember.Network => V1.StackMember.Network,
            Control.Api.StackMember.Secret => V1.StackMember.Secret,
            Control.Api.StackMember.Config => V1.StackMember.Config,
            Control.Api.StackMember.Volume => V1.StackMember.Volume,
            _ => V1.StackMember.Service,
        },
    };
}
