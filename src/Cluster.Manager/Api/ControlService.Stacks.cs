using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Control.Git;
using Cluster.Control.Production;
using Cluster.Control.Releases;
using Cluster.Control.Scheduler;
using Cluster.Control.StackSnapshots;
using Cluster.Manager.StackOperations;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    private const int MaxListedStacks = 1_000;

    public required StackOperationRunner Operations { private get; init; }

    public override Task<DeployStackResponse> DeployStack(DeployStackRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        bool isSync = request is { GitAttempt: not 0, DryRun: false };
        if (isSync && authorizer.CallerOf(context).LocalNode is null)
            throw Replies.Refused(ErrorKind.Invalid, "git_attempt: only the managers' own sync may set it");
        if (request is { TakeSnapshot: true, Snapshot: not null })
            throw Replies.Refused(ErrorKind.Invalid, "snapshot and take_snapshot: give only one of them");
        CancellationToken ct = context.CancellationToken;
        OperationCaller caller = OperationCaller.Of(context, isSync ? Model.Git.GitSync.Actor : ActorOf(context));
        Model.Specs.StackSpec spec = await ImagePorts.CompleteAsync(control.Committed.Current, request.Spec.ToModel(), request.DryRun, ct);
        DeployOrder order = new(spec, default) { Prunes = request.Prune, IsImport = request.IsImport };
        if (request.DryRun) return await PlanAsync(order, request.TakeSnapshot, caller, ct);
        order = order with
        {
            Request = ReadRequestId(request.RequestId),
            Commit = request.Commit,
            GitAttempt = request.GitAttempt,
            Snapshot = request.Snapshot?.ToModel(),
        };
        StoreSnapshot view = control.Committed.Current;
        bool isAsked = request.TakeSnapshot || (isSync && view.FindStackByName(order.Spec.Name) is { Git.Source.TakesSnapshots: true });
        if (!isAsked && !MigrationSnapshots.IsNeeded(view, order, ids))
            return ResponseOf(await Operations.Deployments.DeployAsync(order, caller, ct), SnapshotPlan.None);
        if (await Operations.AwaitAsync(caller, order.Request, SaveAndDeployAsync, ct) is { } response) return response;

        // A released client would take in_progress for a result, but it repeats a request after this status.
        return isAsked || request.AsksAgain
            ? new() { InProgress = true }
            : throw new RpcException(new(StatusCode.Unavailable, "the leader takes a snapshot before the migration, and deploys afterwards"));

        async Task<DeployStackResponse> SaveAndDeployAsync(CancellationToken leading)
        {
            (StackDeployment deployment, SnapshotPlan saved) = await Operations.Deployments.SaveAndDeployAsync(order, isAsked, caller, leading);
            return ResponseOf(deployment, saved);
        }

        DeployStackResponse ResponseOf(StackDeployment deployment, SnapshotPlan saved) =>
            new(Describe(control.Committed.Current, order, deployment, saved, caller)) { Stack = deployment.Stack.ToProto() };
    });

    /// <summary>Runs the deployment as a dry run on a transaction that is discarded.</summary>
    private async Task<DeployStackResponse> PlanAsync(DeployOrder order, bool takesSnapshot, OperationCaller caller, CancellationToken ct)
    {
        StoreSnapshot view = await control.ReadForUserAsync(ct);
        WorkingTransaction transaction = new(view, view.Time);
        StackDeployment plan = order.Apply(transaction, ids).OrThrow();
        if (Control.Teams.TeamQuotas.Check(transaction) is { } excess) throw excess.ToRpcException();
        SnapshotPlan saved = takesSnapshot || MigrationSnapshots.IsNeeded(view, order, ids)
            ? await Operations.Deployments.PlanAsync(view, order, isAsked: takesSnapshot, caller, ct)
            : SnapshotPlan.None;
        Model.Objects.Revision after = RevisionHistory.Present(transaction, plan.Stack);
        StackRecord? stack = view.FindStackByName(order.Spec.Name);
        Model.Objects.Revision? before = stack is null ? null : RevisionHistory.Present(view, stack);
        string[] ofGit = stack is { Git.IsPaused: false } ? [$"stack {stack.Name} follows Git, and this deployment would pause that"] : [];
        return new(Describe(transaction, order, plan, saved, caller))
        {
            Before = before?.ToProto(),
            After = after.ToProto(),
            Files = { SecretsOf(transaction, before is null ? [after] : [before, after]) },
            Warnings = { PlacementForecast.Of(transaction, order.Spec.Name), ofGit },
            Notes = { plan.Openings.Where(static opening => opening.IsNew).Select(static opening => opening.ToString()) },
            AcceptsSnapshot = view.Cluster is { FeatureLevel: >= FeatureLevels.Third },
            TakesSnapshots = view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth },
        };
    }

    private static DeployStackResponse Describe(
        StoreView view, DeployOrder order, StackDeployment deployment, SnapshotPlan saved, OperationCaller caller)
    {
        DeployRemarks remarks = DeployRemarks.Of(view, order.Spec, deployment, caller.SeesAll);
        return new()
        {
            Changes = { deployment.Changes.Select(ToProto) },
            Snapshot = saved.Snapshot?.ToProto(),
            Warnings = { saved.Warnings, remarks.Warnings },
            Notes = { saved.Notes, remarks.Notes },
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
            ActorOf(context), requestId, StackCommands.RollbackRequest.For(requestId),
            tx =>
            {
                Control.StackOperations.StackLocks.CancelSnapshot(tx, id);
                Result<StackDeployment> restored = StackCommands.Rollback(tx, id, request.Revision, ids);
                return ReleaseRequests.Remember(tx, requestId, GitSourceCommands.PauseAfter(tx, restored, "after a rollback"));
            },
            context.CancellationToken)).OrThrow();
        return new RollbackStackResponse
        {
            Stack = deployment.Stack.ToProto(),
            Changes = { deployment.Changes.Select(ToProto) },
            Warnings = { Opening.OfRollback(deployment.Openings) },
        };
    });

    public override Task<RollbackStackDataResponse> RollbackStackData(RollbackStackDataRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            CancellationToken ct = context.CancellationToken;
            StackId id = new(ReadId(request.StackId, "stack_id"));
            if (request.Step is DataRollbackStep.Check or DataRollbackStep.Run or DataRollbackStep.RunAbort)
            {
                OperationCaller caller = OperationCaller.Of(context, ActorOf(context));
                RequestId own = ReadRequestId(request.RequestId);
                return await Operations.AwaitAsync(caller, own, leading => Operations.Rollbacks.AnswerAsync(request, id, own, caller, leading), ct)
                    ?? new() { InProgress = true };
            }

            // The client takes the steps itself.
            Operations.NoteClient(id);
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
                if (request.Step == DataRollbackStep.Begin)
                {
                    DataRollbacks.TryOut(await control.ReadForUserAsync(ct), id, request, OperationCaller.Of(context, ActorOf(context)), ids);
                }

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
        StoreSnapshot before = control.Committed.Current;
        (await control.SubmitAsync(
            ActorOf(context), requestId, StackCommands.RemoveRequest, tx => StackCommands.Remove(tx, id), context.CancellationToken)).OrThrow();
        IEnumerable<ServiceRecord> removed = before.GetStack(id) is { } stack ? StackMembers.ServicesOf(before, stack.Name) : [];
        return new RemoveStackResponse { Warnings = { Opening.OfRemoval(before, removed) } };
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
