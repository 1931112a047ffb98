using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.StackOperations;
using Cluster.Control.StackSnapshots;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.StackSnapshots;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.StackOperations;

/// <summary>Checks and begins rollbacks with data, and has the nodes do the work that <see cref="DataRollbackSteps"/> names.</summary>
internal sealed class DataRollbacks(ManagerEventLoop control, NodeVolumeCalls nodes, IIdSource ids, TimeProvider time)
{
    private static readonly TimeSpan StopPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(3);

    /// <summary>Each attempt restores all volumes again.</summary>
    private static readonly TimeSpan SlowRetryDelay = TimeSpan.FromSeconds(30);

    /// <summary>Checks the last step against scopes and quotas beforehand. Refusing it then would leave the stack stopped.</summary>
    /// <returns>The stack with the planned rollback, or null if there was nothing to check.</returns>
    public static StackRecord? TryOut(
        StoreSnapshot view,
        StackId id,
        V1.RollbackStackDataRequest request,
        OperationCaller caller,
        IIdSource ids
    )
    {
        if (view.GetStack(id) is not { } stack || stack.Revision.Number != request.CurrentRevision)
        {
            return null;
        }

        if (caller.SeesAll && !view.Teams.Any(team => team.Quota != default && team.Scope.Covers(stack.Name)))
        {
            return null;
        }

        StackRecord planned = new DataRollbackCommands(new(view, view.Time), stack, "", ids)
            .Plan(request.Revision)
            .OrThrow()
            .Stack;
        WorkingTransaction trial = new(view, view.Time);
        new DataRollbackCommands(trial, stack, "", ids).RestoreSpecs(planned.DataRollback!.Target).OrThrow();
        caller.RequireAccess(trial);
        return planned;
    }

    public async Task<V1.RollbackStackDataResponse> AnswerAsync(
        V1.RollbackStackDataRequest request,
        StackId id,
        RequestId requestId,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        StoreSnapshot view = await control.ReadForOperationAsync("--with-data cannot be used", ct);
        StackRecord stack = Find(view).OrThrow();
        bool aborts = request.Step == V1.DataRollbackStep.RunAbort;
        if (request.Step == V1.DataRollbackStep.Check)
        {
            return await CheckAsync(view, Plan(), caller, ct);
        }

        StackRecord? planned = aborts ? null : TryOut(view, id, request, caller, ids);
        if (planned is not null && !caller.SeesAll)
        {
            caller.RequireAccess((await LocateAsync(view, planned, ct)).All);
        }

        Result<StackDeployment> begun = await control.SubmitAsync(
            caller.Actor,
            requestId,
            DataRollbackCommands.Request,
            tx => Find(tx).Error ?? Begin(tx, Find(tx).Value),
            ct
        );
        return new() { Stack = begun.OrThrow().Stack.ToProto() };

        Result<StackRecord> Find(StoreView state) => Lookup.Stack(state, id.ToString());

        StackDeployment Plan() =>
            new DataRollbackCommands(new(view, view.Time), stack, "", ids).Plan(request.Revision).OrThrow();

        Result<StackDeployment> Begin(WorkingTransaction tx, StackRecord now) =>
            aborts
                ? DataRollbackSteps.Abort(tx, now, requestId, ids)
                : DataRollbackSteps.Run(tx, now, request.Revision, request.CurrentRevision, requestId, ids);
    }

    /// <summary>Returns when the rollback has ended, or has another owner.</summary>
    public async Task FinishAsync(StackRecord locked, CancellationToken ct)
    {
        long? failingSince = null;
        while (StackLocks.Check(control.Committed.Current, locked) is null)
        {
            try
            {
                await TakeStepAsync(locked, ct);
                failingSince = null;
            }
            catch (RpcException e)
            {
                failingSince ??= time.GetTimestamp();
                bool isStuck = time.GetElapsedTime(failingSince.Value) >= DataRollbackSteps.Patience;
                await (isStuck ? control.GiveUpAsync(locked, e, ct) : Task.CompletedTask);
                await Task.WhenAny(
                    control.WhileLockedAsync(
                        locked,
                        token => Task.Delay(isStuck ? SlowRetryDelay : RetryDelay, time, token),
                        ct
                    )
                );
                ct.ThrowIfCancellationRequested();
            }
        }
    }

    private async Task<V1.RollbackStackDataResponse> CheckAsync(
        StoreSnapshot view,
        StackDeployment plan,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        RollbackVolumes volumes = await LocateAsync(view, plan.Stack, ct);
        caller.RequireAccess(volumes.All);
        volumes.RequireSnapshots();
        foreach (StackVolume volume in volumes.All)
        {
            await nodes.RequireReplaceableAsync(volume, ct);
            await nodes.RequireSoundAsync(volume, plan.Stack.DataRollback!.Target.Name, ct);
        }

        IEnumerable<string> lines = DataRollbackPlan.Describe(
            plan,
            RevisionHistory.Of(view, plan.Stack),
            volumes,
            time
        );
        return new()
        {
            Stack = plan.Stack.ToProto(),
            Plan = { lines },
            Warnings = { DataRollbackPlan.WarningsOf(plan) },
        };
    }

    private async Task TakeStepAsync(StackRecord locked, CancellationToken ct)
    {
        StoreSnapshot view = await ConfirmAsync(locked, ct);
        StackRecord stack = view.GetStack(locked.Id)!;
        RollbackWork work = DataRollbackSteps.Next(view, stack).OrThrow();
        if (work == RollbackWork.Wait)
        {
            await Task.Delay(StopPeriod, time, ct);
            return;
        }

        RollbackVolumes volumes = await LocateAsync(view, stack, ct);
        if (work == RollbackWork.Save)
        {
            await WhileConfirmedAsync(token => SaveAsync(volumes, stack, token));
        }
        else
        {
            string snapshot = work == RollbackWork.Undo ? stack.DataRollback!.KeepAs : stack.DataRollback!.Target.Name;
            foreach (StackVolume volume in volumes.All)
            {
                await WhileConfirmedAsync(token => nodes.RestoreAsync(volume, snapshot, token));
            }
        }

        (
            await control.SubmitAsync(locked.Lock!.Owner, tx => DataRollbackSteps.Complete(tx, locked, work, ids), ct)
        ).OrThrow();

        async Task WhileConfirmedAsync(Func<CancellationToken, Task> call)
        {
            await ConfirmAsync(locked, ct);
            await control.WhileLockedAsync(locked, call, ct);
        }
    }

    private async Task SaveAsync(RollbackVolumes volumes, StackRecord stack, CancellationToken ct)
    {
        // Until the first volume is replaced, a failure lets the stack start again as it was.
        DataRollback rollback = stack.DataRollback!;
        if (stack.Lock!.Operation != StackOperation.AbortDataRollback)
        {
            volumes.RequireSnapshots();
        }

        // These snapshots will be all that is left of the current data.
        foreach (
            string snapshot in new[] { rollback.SetAsideAs, rollback.KeepAs }.Where(static name => name.Length > 0)
        )
        {
            await nodes.TakeAsync(volumes.All.Where(volume => volume.Find(snapshot) is null), snapshot, ct);
            foreach (StackVolume volume in volumes.All)
            {
                await nodes.RequireSoundAsync(volume, snapshot, ct);
            }
        }
    }

    /// <summary>Asks the quorum, because a leader that was suspended must not touch a stack that another has started since.</summary>
    private async Task<StoreSnapshot> ConfirmAsync(StackRecord locked, CancellationToken ct)
    {
        StoreSnapshot view = await control.ReadForUserAsync(ct);
        return StackLocks.Check(view, locked) is { } lost ? throw lost.ToRpcException() : view;
    }

    private async Task<RollbackVolumes> LocateAsync(StoreSnapshot view, StackRecord stack, CancellationToken ct) =>
        new(StackVolumes.Of(view, await nodes.ListAsync(view, ct), stack.Name), stack.DataRollback!.Target);
}
