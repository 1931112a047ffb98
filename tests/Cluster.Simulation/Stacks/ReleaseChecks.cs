using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Stacks;

/// <summary>Checks the verdicts of releases at each commit, without any of the product's code that judges them.</summary>
internal sealed class ReleaseChecks(SimulationWorld world, StackPrograms programs)
{
    private readonly Dictionary<RevisionKey, StackRelease> _verdicts = [];

    /// <summary>The services that each release answers for, as they were when it took them on.</summary>
    private readonly Dictionary<RevisionKey, SortedDictionary<ServiceId, ServiceRecord>> _targets = [];

    public void Check(StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (change.After is StackRecord stack)
            {
                RevisionKey key = new(stack.Id.Value, stack.Revision.Number);
                NoteTargets(before, state, key, stack);
                CheckVerdict(before, state, key, stack.Release);
            }
            else if (change.After is Revision revision)
            {
                CheckVerdict(before, state, revision.Key, revision.Release);
            }
        }
    }

    private void NoteTargets(StoreSnapshot before, StoreSnapshot state, RevisionKey key, StackRecord stack)
    {
        if (stack.Release is not { } release)
        {
            return;
        }

        if (release.Origin == ReleaseOrigin.Recovery)
        {
            _targets[key] = _targets[key with { Number = key.Number - 1 }];
            return;
        }

        bool isNew = _targets.TryAdd(key, []);
        StackRelease? former = isNew ? null : before.GetStack(stack.Id)!.Release;
        foreach (ReleaseTarget target in release.Targets.Except(former?.Targets ?? []))
        {
            _targets[key][target.ServiceId] = state.GetService(target.ServiceId)!;
        }

        // A changed service counts even if the product has left it out of the targets.
        foreach (
            ServiceRecord service in state.Services.Where(one => one.Spec.Labels.Get(StackRecord.Label) == stack.Name)
        )
        {
            if (isNew && before.GetService(service.Id)?.Spec.Container.Image != service.Spec.Container.Image)
            {
                _targets[key][service.Id] = service;
            }
        }
    }

    private void CheckVerdict(StoreSnapshot before, StoreSnapshot state, RevisionKey key, StackRelease? release)
    {
        string name = $"v{state.Version}: release {key.Number} of {state.GetStack(new(key.Owner))?.Name}";
        if (_verdicts.TryGetValue(key, out StackRelease? first))
        {
            bool isSame = release?.State == first.State && release.Reason == first.Reason;
            BreachException.Require(
                isSame,
                Breach.VerdictChanged,
                $"{name} was {first.State} ({first.Reason}), and is {release?.State} ({release?.Reason})"
            );
            return;
        }

        if (release is null or { State: ReleaseState.Deploying })
        {
            return;
        }

        _verdicts[key] = release;
        world.Counts.Add($"verdict: {KindOf(release)} {release.State}");
        world.Trace.Line("release", $"{name} ({KindOf(release)}) is {release.State} {release.Reason}");
        if (release.State != ReleaseState.Succeeded)
        {
            return;
        }

        foreach (ServiceRecord target in _targets[key].Values)
        {
            // The commit that closes a release may also begin the next one.
            bool hasRun = Runs(before, target) || Runs(state, target);
            BreachException.Require(
                hasRun,
                Breach.SucceededUnrun,
                $"{name} has succeeded, but {target.Spec.Name} does not run {target.Spec.Container.Image}"
            );
        }
    }

    private bool Runs(StoreSnapshot state, ServiceRecord target)
    {
        // Rollbacks and clones do not repeat a job whose result is in the data.
        if (target.IsRunSkipped)
        {
            return true;
        }

        TaskState wanted = target.Job is null ? TaskState.Running : TaskState.Complete;
        int slots = state
            .TasksOfService(target.Id)
            .Where(task => task.Status.State == wanted)
            .Where(task => programs.HasWorked(task.Id, target.Spec.Container.Image))
            .DistinctBy(static task => task.Slot)
            .Count();
        return slots >= target.Spec.Replicas;
    }

    private static string KindOf(StackRelease release) =>
        release switch
        {
            { Origin: not ReleaseOrigin.Deployment } => release.Origin.ToString(),
            { RestoresData: true } => "Data rollback",
            { RestoredRevision: > 0 } => "Rollback",
            { Commit.Length: > 0 } => "Git",
            _ => "Deployment",
        };
}
