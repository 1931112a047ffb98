using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.Clones;
using Cluster.Control.StackOperations;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.StackOperations;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Clones;

/// <summary>The API for clones. Writes are commands of <see cref="CloneCommands"/>.</summary>
internal sealed class ClonesService(
    ManagerEventLoop control,
    Authorizer authorizer,
    StackOperationRunner operations,
    IIdSource ids
) : V1.Clones.ClonesBase
{
    public override Task<V1.CreateCloneResponse> CreateClone(
        V1.CreateCloneRequest request,
        ServerCallContext context
    ) =>
        Replies.Of(async () =>
        {
            CloneRequest clone = new(request.Source, request.Name)
            {
                Ttl = TimeSpan.FromTicks(request.TtlTicks),
                Allowances = request.Allowances?.ToModel() ?? new(),
                Routes = [.. request.Routes],
                Content = new(request.Saved?.ToModel(), request.Changed?.ToModel(), request.Prune),
            };
            if (request.CopyVolumes)
            {
                return await CopyAsync(clone, request, context);
            }

            ClonePlan plan = request.DryRun
                ? await PlanAsync(clone, context.CancellationToken)
                : await SubmitAsync(context, request.RequestId, CloneCommands.CreateRequest, tx =>
                    CloneCommands.Create(tx, clone, ids)
                );
            return Describe(plan);
        });

    public override Task<V1.Stack> StartClone(V1.StartCloneRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            StackId id = new(ControlService.ReadId(request.StackId, "stack_id"));
            CloneContent content = new(request.Saved?.ToModel(), request.Changed?.ToModel(), request.Prune);
            ClonePlan plan = await SubmitAsync(context, request.RequestId, CloneCommands.StartRequest, tx =>
                tx.GetStack(id) is { Lock: not null } copying
                    ? StackLocks.Refuse(copying)!
                    : CloneCommands.Start(tx, id, content, ids)
            );
            return plan.Stack.ToProto();
        });

    public override Task<V1.Stack> SetCloneTtl(V1.SetCloneTtlRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            StackId id = new(ControlService.ReadId(request.StackId, "stack_id"));
            TimeSpan ttl = TimeSpan.FromTicks(request.TtlTicks);
            Model.Objects.StackRecord stack = await SubmitAsync(
                context,
                request.RequestId,
                CloneCommands.TtlRequest,
                tx => CloneCommands.SetTtl(tx, id, ttl)
            );
            return stack.ToProto();
        });

    internal static V1.CreateCloneResponse Describe(ClonePlan plan) =>
        new()
        {
            Stack = plan.Stack.ToProto(),
            Notes = { plan.Notes },
            Services = { plan.Services.Select(static service => service.Name).Order(StringComparer.Ordinal) },
        };

    private async Task<V1.CreateCloneResponse> CopyAsync(
        CloneRequest clone,
        V1.CreateCloneRequest request,
        ServerCallContext context
    )
    {
        if (request.Saved is not null)
        {
            throw Replies.Refused(ErrorKind.Invalid, "saved and copy_volumes: give only one of them");
        }

        OperationCaller caller = OperationCaller.Of(context, authorizer.CallerOf(context).Actor);
        if (request.DryRun)
        {
            return await operations.Clones.PlanAsync(clone, caller, context.CancellationToken);
        }

        RequestId id = ControlService.ReadRequestId(request.RequestId);
        return await operations.AwaitAsync(
            caller,
            id,
            leading => operations.Clones.RunAsync(clone, id, caller, leading),
            context.CancellationToken
        ) ?? new() { InProgress = true };
    }

    private async Task<ClonePlan> PlanAsync(CloneRequest clone, CancellationToken ct)
    {
        StoreSnapshot view = await control.ReadForUserAsync(ct);
        return CloneCommands.Create(new WorkingTransaction(view, view.Time), clone, ids).OrThrow();
    }

    private async Task<T> SubmitAsync<T>(
        ServerCallContext context,
        string requestId,
        RequestKind<T> kind,
        Func<WorkingTransaction, Result<T>> command
    )
    {
        string actor = authorizer.CallerOf(context).Actor;
        RequestId id = ControlService.ReadRequestId(requestId);
        return (await control.SubmitAsync(actor, id, kind, command, context.CancellationToken)).OrThrow();
    }
}
