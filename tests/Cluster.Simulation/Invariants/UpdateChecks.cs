using Cluster.Control.Production;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>What must hold of the updates of services, at each committed change.</summary>
internal sealed class UpdateChecks(SimulationWorld world)
{
    /// <summary>Nobody has asked for this change of the spec, but for the policy that is in it.</summary>
    public bool IsRollback(ServiceRecord? before, ServiceRecord after, StoreSnapshot state)
    {
        bool goesBackOnFailure = before is { Update.State: UpdateState.Updating }
            && UpdatePolicyOf(state, before.Spec).FailureAction == UpdateFailureAction.Rollback;
        bool mayGoBack = goesBackOnFailure || before is { Update.Trial: not null } || TrialChecks.IsForRequests(after);
        bool isRollback = mayGoBack && before?.PreviousSpec is { } previous
            && after.Update is { State: UpdateState.RollbackStarted or UpdateState.RollbackPaused or UpdateState.RollbackCompleted }
            && after.Spec == WithRecreatedObjects(previous, state) && after.PreviousSpec is null;
        if (isRollback) world.Histories.RolledBack(after);
        return isRollback;
    }

    /// <summary>
    /// A network, secret or config of an earlier spec may have been removed and created again. Only then may a rollback
    /// refer to another id: that of the object that has the name now.
    /// </summary>
    private static ServiceSpec WithRecreatedObjects(ServiceSpec spec, StoreSnapshot state)
    {
        IEnumerable<NetworkAttachment> networks = spec.Networks.Select(network =>
            state.GetNetwork(network.Id) is null && state.FindNetworkByName(network.Name) is { } recreated
                ? network with { Id = recreated.Id }
                : network);
        IEnumerable<SecretReference> files = spec.Container.Secrets.Select(file =>
            state.GetSecret(file.Id) is null && state.FindSecretByName(file.Kind, file.Name) is { } recreated
                ? file with { Id = recreated.Id }
                : file);
        return spec with { Networks = [.. networks], Container = spec.Container with { Secrets = [.. files] } };
    }

    /// <summary>That of the update, or of the rollback, whichever goes on.</summary>
    public static UpdatePolicy PolicyOf(StoreSnapshot state, ServiceRecord service)
    {
        if (service.Update is { State: UpdateState.RollbackStarted or UpdateState.RollbackPaused }) return RollbackPolicyOf(state, service.Spec);
        UpdatePolicy policy = UpdatePolicyOf(state, service.Spec);
        bool isRolling = service is { Spec.Update.Strategy: UpdateStrategy.Rolling, Update: null or { Trial: null } };
        return isRolling ? policy : policy with { Order = UpdateOrder.StartFirst };
    }

    /// <summary>Outside production only the spec counts, so that a default which the product applies there is a breach.</summary>
    private static UpdatePolicy UpdatePolicyOf(StoreSnapshot state, ServiceSpec spec) =>
        state.Cluster is { Spec.Production: true } ? ProductionDefaults.UpdatePolicyOf(state, spec) : spec.Update;

    private static UpdatePolicy RollbackPolicyOf(StoreSnapshot state, ServiceSpec spec) =>
        state.Cluster is { Spec.Production: true } ? ProductionDefaults.RollbackPolicyOf(state, spec) : spec.Rollback;

    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        if (world.HasReleases) new TrialChecks(world).Check(before, batch, state);
        SortedSet<ServiceId> services = [];
        foreach (Change change in batch.Changes)
        {
            switch (change)
            {
                case { Before: ServiceRecord was, After: ServiceRecord now } when was.Update?.State != now.Update?.State:
                    world.Counts.Add($"update: {was.Update?.State.ToString() ?? "none"} to {now.Update?.State.ToString() ?? "none"}");
                    world.Trace.Line("update", $"v{batch.Version} {now.Spec.Name}: {now.Update?.State.ToString() ?? "none"}, {now.Update?.Message}");
                    break;
                case { Before: null, After: TaskRecord { DesiredState: TaskState.Ready } made }:
                    services.Add(made.ServiceId);
                    break;
            }
        }

        foreach (ServiceId id in services)
        {
            if (state.GetService(id) is { Removing: false, Update: { IsGoingOn: true, Trial: null } } service)
                CheckWidth(before, state, service);
        }
    }

    private static bool Runs(StoreSnapshot state, TaskRecord task) => task.DesiredState == TaskState.Running && HasCome(state, task);

    /// <summary>Whether a task that had been given up with its node is wanted again.</summary>
    private static bool IsTakenBack(StoreSnapshot state, TaskRecord task) =>
        task.DesiredState == TaskState.Shutdown && state.GetTask(task.Id) is { } now && Runs(state, now);

    /// <summary>Also a task that is not to run yet: a backup that was restored may not know that it had been told to.</summary>
    private static bool HasCome(StoreSnapshot state, TaskRecord task) =>
        task.Status.State == TaskState.Running && state.GetNode(task.NodeId) is { Status.State: not NodeState.Down };

    /// <summary>
    /// The slots whose running task gets a successor, and those whose new task had not come to run before, are no more than the policy's
    /// parallelism; but where nothing ran, everything may be exchanged.
    /// </summary>
    private void CheckWidth(StoreSnapshot before, StoreSnapshot state, ServiceRecord service)
    {
        int parallelism = PolicyOf(state, service).Parallelism;
        var slots = before.TasksOfService(service.Id).GroupBy(task => task.Slot).ToArray();
        if (parallelism == 0 || !slots.Any(slot => slot.Any(task => Runs(before, task)))) return;
        int open = 0;
        int taken = 0;
        foreach (var slot in slots)
        {
            // Scaled away in the same moment, or its new task is gone with its node and the restart policy wants no other.
            if (!HasNew(state, service, slot.Key)) continue;
            TaskRecord? renewed = slot.FirstOrDefault(task => task.DesiredState <= TaskState.Running && task.Template == service.Template);

            // A successor is called off when the drain of its predecessor's node ends: the slot had come to run before.
            if (renewed is not null && state.GetTask(renewed.Id) is not { DesiredState: <= TaskState.Running }
                && slot.Any(task => task.Template == service.Template && (Runs(before, task) || IsTakenBack(state, task)))) continue;
            if (renewed is not null) open += IsAwaited(before, state, service, renewed) ? 1 : 0;
            else if (slot.Any(task => Runs(before, task) && MayStay(state, service, task))) taken++;
        }

        if (taken == 0) return;
        world.Counts.Add("update: checked for its width");
        BreachException.Require(
            open + taken <= parallelism, Breach.UpdateTooWide, $"v{state.Version}: the update of {service.Spec.Name} exchanges {taken} tasks while "
                + $"{open} others have not come to run, with a parallelism of {parallelism}");
    }

    /// <summary>The first new task of its slot, as long as it may take; in a global service not on a node that is away or unsuited.</summary>
    private bool IsAwaited(StoreSnapshot before, StoreSnapshot state, ServiceRecord service, TaskRecord task)
    {
        var since = task.Meta.CreatedAt > service.Update!.StartedAt ? task.Meta.CreatedAt : service.Update.StartedAt;
        bool isAway = !task.SlotNode.IsNone && !(GlobalChecks.IsAvailable(state, task.SlotNode) && Suits(state.GetNode(task.SlotNode)!, service));
        return !isAway && task.StartAfter.IsNone && !task.Status.State.IsTerminal() && !HasCome(before, task)
            && state.Time < since + world.Plan.Loops.UpdateTimeout;
    }

    /// <summary>A task has to go anyway if its node is drained or no longer suits it, or if its volume moves.</summary>
    private static bool MayStay(StoreSnapshot state, ServiceRecord service, TaskRecord task) =>
        state.GetNode(task.NodeId) is { Spec.Availability: not NodeAvailability.Drain } node
        && state.GetTask(task.Id) is not { WasPreempted: true }
        && !state.VolumeClaimsOfService(service.Spec.Name).Any(claim =>
            claim.Key.Slot == task.Slot && state.FindVolume(claim.NodeId, claim.Key.Volume) is { IsClosed: true })
        && Suits(node, service);

    public static bool Suits(NodeRecord node, ServiceRecord service) => service.Spec.Placement.Constraints.All(
        text => ConstraintExpression.TryParse(text, out ConstraintExpression? constraint) && constraint.Matches(node));

    private static bool HasNew(StoreSnapshot state, ServiceRecord service, int slot) =>
        state.TasksOfSlot(service.Id, slot).Any(task => task.DesiredState <= TaskState.Running && task.Template == service.Template);
}
