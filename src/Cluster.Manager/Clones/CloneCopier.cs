using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Clones;
using Cluster.Control.StackOperations;
using Cluster.Manager.EventLoop;
using Cluster.Manager.StackOperations;
using Cluster.Model.Clones;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Clones;

/// <summary>Creates a clone, has the nodes copy its volumes, and starts it. A clone that cannot be completed is removed.</summary>
internal sealed class CloneCopier(ManagerEventLoop control, NodeVolumeCalls nodes, IIdSource ids)
{
    private const string Refusal = "stacks cannot be cloned";

    public async Task<V1.CreateCloneResponse> PlanAsync(
        CloneRequest request,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        StoreSnapshot view = await control.ReadForOperationAsync(Refusal, ct);
        ClonePlan plan = CloneCommands.Create(new(view, view.Time), request, ids).OrThrow();
        return Describe(plan, await FindAsync(view, request, caller, ct));
    }

    /// <summary>A retry of the request continues the work of a former leader.</summary>
    public async Task<V1.CreateCloneResponse> RunAsync(
        CloneRequest request,
        RequestId id,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        await control.ReadForOperationAsync(Refusal, ct);
        ClonePlan plan = (
            await control.SubmitAsync(
                caller.Actor,
                id,
                CloneCommands.CreateRequest,
                tx => CloneCommands.CreateLocked(tx, request, id, ids),
                ct
            )
        ).OrThrow();
        StackRecord clone = plan.Stack;
        if (clone.CloneInfo!.IsStarted)
        {
            return new(ClonesService.Describe(plan)) { CopiesVolumes = true };
        }

        try
        {
            StackVolumes found = await FindAsync(await control.ReadForUserAsync(ct), request, caller, ct);
            await control.WhileLockedAsync(clone, token => nodes.CopyAsync(found.Volumes, clone, token), ct);
            Result<ClonePlan> started = await control.SubmitAsync(
                caller.Actor,
                tx => StackLocks.Check(tx, clone) ?? CloneCommands.Start(tx, clone.Id, request.Content, ids),
                ct
            );
            return Describe(started.OrThrow(), found);
        }
        catch (RpcException e) when (e.IsRefusal() && clone.Lock is not null)
        {
            await control.GiveUpAsync(clone, e, ct);
            throw;
        }
    }

    private static V1.CreateCloneResponse Describe(ClonePlan plan, StackVolumes found)
    {
        IEnumerable<string> slow = found
            .Volumes.Where(static volume => volume.NeedsFullCopy)
            .Select(static volume =>
                $"{volume} is outside the pool, so its clone is a full copy: see 'cluster volume snapshot prepare'"
            );
        IEnumerable<string> apart = found
            .Volumes.Where(static volume => !volume.Node.TakesGroups)
            .Where(_ => found.Volumes.Count > 1)
            .Select(static volume => volume.Node.NodeName)
            .Distinct()
            .Select(static node =>
                $"the volumes on {node} are not copied at the same instant until that node is upgraded"
            );
        return new(ClonesService.Describe(plan))
        {
            CopiesVolumes = true,
            Notes = { slow, apart },
            Volumes = { found.Volumes.Select(static volume => StackSnapshotCodec.ToProto(volume.ToSaved())) },
        };
    }

    private async Task<StackVolumes> FindAsync(
        StoreSnapshot view,
        CloneRequest request,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        StackVolumes found = StackVolumes.Of(view, await nodes.ListAsync(view, ct), request.Source);
        caller.RequireAccess(found.Volumes);
        found.RequireAvailable();
        return found;
    }
}
