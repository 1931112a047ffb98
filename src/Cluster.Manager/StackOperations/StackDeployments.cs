using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Control.StackOperations;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Model.StackSnapshots;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.StackOperations;

/// <summary>Deploys stacks, if wanted after saving the volumes that they write to.</summary>
internal sealed class StackDeployments(ManagerEventLoop control, NodeVolumeCalls nodes, IIdSource ids)
{
    public async Task<StackDeployment> DeployAsync(DeployOrder order, OperationCaller caller, CancellationToken ct) =>
        (
            await control.SubmitAsync(
                caller.Actor,
                order.Request,
                StackCommands.DeployRequest.For(order.Request),
                tx => order.Apply(tx, ids),
                ct
            )
        ).OrThrow();

    /// <summary>Checks the deployment, and asks the nodes what its snapshot would contain.</summary>
    /// <param name="isAsked">False for the snapshot that a production cluster takes before a migration.</param>
    public async Task<SnapshotPlan> PlanAsync(
        StoreSnapshot view,
        DeployOrder order,
        bool isAsked,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        string name = order.Spec.Name;
        WorkingTransaction trial = new(view, view.Time);
        if (order.Apply(trial, ids).OrThrow().Changes.Count == 0)
        {
            return SnapshotPlan.Unchanged;
        }

        if (Control.Teams.TeamQuotas.Check(trial) is { } excess)
        {
            throw excess.ToRpcException();
        }

        // The file of a clone names the volumes of its source. The trial has those that it really mounts.
        ServiceRecord[] planned = [.. StackMembers.ServicesOf(trial, name).Where(static service => !service.Removing)];
        StackVolumes found = StackVolumes.Of(view, await nodes.ListAsync(view, ct), name, planned);
        if (!isAsked && SnapshotPlan.BeforeMigration(found, name) is { } nothing)
        {
            return nothing;
        }

        SnapshotPlan plan = SnapshotPlan.Of(
            found,
            name,
            planned.Select(static one => one.Spec),
            view.FindStackByName(name)?.Revision.Number ?? 0
        );
        caller.RequireAccess(plan.Volumes);
        return plan;
    }

    /// <summary>Does both or neither.</summary>
    public async Task<(StackDeployment Deployment, SnapshotPlan Saved)> SaveAndDeployAsync(
        DeployOrder order,
        bool isAsked,
        OperationCaller caller,
        CancellationToken ct
    )
    {
        StoreSnapshot view = await control.ReadForOperationAsync("--snapshot cannot be used", ct);
        StackRecord? stack = view.FindStackByName(order.Spec.Name);
        if (ReleaseRequests.Find(view, stack, order.Request) is { } done)
        {
            StackSnapshot? taken = stack!.Snapshots.FirstOrDefault(one =>
                one.Revision == done.Stack.Revision.Number - 1
            );
            return (done, SnapshotPlan.None with { Snapshot = taken });
        }

        // A new stack has no record to lock. Its deployment is refused if another has created it meanwhile.
        SnapshotPlan plan = await PlanAsync(view, order, isAsked, caller, ct);
        StackRecord? locked =
            stack is null || plan.Volumes.Count == 0
                ? null
                : (
                    await control.SubmitAsync(
                        caller.Actor,
                        tx => StackLocks.TakeForSnapshot(tx, stack.Id, order.Request),
                        ct
                    )
                ).OrThrow();
        int revision = stack?.Revision.Number ?? 0;
        string name = SnapshotRetention.NewName(order.Spec.Name, revision, ids.Next());
        plan = plan with { Snapshot = plan.Snapshot is { } unnamed ? unnamed with { Name = name } : null };
        StackDeployment deployment;
        try
        {
            await (locked is null ? SaveAsync(ct) : control.WhileLockedAsync(locked, SaveAsync, ct));
            deployment = await DeployAsync(order with { Snapshot = plan.Snapshot }, caller, ct);
        }
        catch (RpcException e) when (e.IsRefusal())
        {
            await (locked is null ? Task.CompletedTask : control.GiveUpAsync(locked, e, ct));
            await NodeVolumeCalls.ForEachAsync(plan.Volumes, volume => nodes.TryRemoveAsync(volume, name, ct), ct);
            throw;
        }

        return (
            deployment,
            plan with
            {
                Warnings = [.. plan.Warnings, .. await RemoveExpiredAsync(deployment.Stack, plan, ct)],
            }
        );

        Task SaveAsync(CancellationToken token) => nodes.TakeAsync(plan.Volumes, name, token);
    }

    /// <summary>Only returns warnings, because the deployment has happened.</summary>
    private async Task<List<string>> RemoveExpiredAsync(StackRecord stack, SnapshotPlan plan, CancellationToken ct)
    {
        List<string> warnings = [];
        foreach (V1.NodeVolumes node in plan.Nodes)
        {
            foreach (
                V1.NodeSnapshot expired in node.Snapshots.Where(one => SnapshotRetention.IsExpired(stack, one.Name))
            )
            {
                if (await nodes.TryRemoveAsync(new(expired.Volume, node, [], []), expired.Name, ct) is { } warning)
                {
                    warnings.Add(warning);
                }
            }
        }

        return warnings;
    }
}
