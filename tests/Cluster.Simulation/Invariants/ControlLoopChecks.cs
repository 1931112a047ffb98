using Cluster.Control;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Testing.Control;

namespace Cluster.Simulation.Invariants;

/// <summary>The leader's control loops beside new ones that are built from the same state.</summary>
internal sealed class ControlLoopChecks(SimulationWorld world)
{
    // Their own, so that looking changes nothing.
    private readonly SeededIds _ids = new(new Random(1));
    private readonly Random _random = new(2);
    private (ControlDriver? Control, StoreSnapshot? Head, bool WasIdle) _seen;

    public void Check(ManagerMachine machine)
    {
        if (machine.Process?.Control is not { IsLeading: true } control) return;
        StoreSnapshot head = control.Core.Sequencer.Head;
        if (!control.Core.Loops.IsBuilt || control.Core.Loops.Version != head.Version) return;

        // The same state, and nothing more to ask of it than last time.
        if (_seen.Control == control && _seen.Head == head && (_seen.WasIdle || !control.Core.LoopsAreIdle)) return;
        _seen = (control, head, control.Core.LoopsAreIdle);
        ControlLoops fresh = new(world.Plan.Loops);
        fresh.Rebuild(head);
        world.Counts.Add("check: caches");
        BreachException.Require(
            fresh.CacheFingerprint() == control.Core.Loops.CacheFingerprint(),
            Breach.CachesDiffer,
            $"{machine.Address} at v{head.Version}: {Difference(control.Core.Loops.CacheFingerprint(), fresh.CacheFingerprint())}");
        if (control.Core.LoopsAreIdle) CheckIdle(machine, control, head, fresh);
    }

    private void CheckIdle(ManagerMachine machine, ControlDriver control, StoreSnapshot head, ControlLoops fresh)
    {
        world.Counts.Add("check: idle loops");
        WorkingTransaction again = new(head, head.Time);
        control.Core.Loops.Run(again, _ids, _random);
        BreachException.Require(
            again.IsEmpty,
            Breach.IdleLoopsWrite,
            $"{machine.Address} at v{head.Version}: a pass without any change writes {Describe(again.Changes)}");

        // All rows count as changed for a new one. What it explains better about waiting tasks is no decision.
        WorkingTransaction anew = new(head, head.Time);
        fresh.Run(anew, _ids, _random);
        Change[] decisions = [.. anew.Changes.Where(change => !IsExplanation(change))];
        BreachException.Require(
            decisions.Length == 0, Breach.IdleLoopsWrite,
            $"{machine.Address} at v{head.Version}: new loops find what the old ones have missed: {Describe(decisions)}");
    }

    private static bool IsExplanation(Change change) =>
        change is { Before: TaskRecord { Status.State: TaskState.New or TaskState.Pending } before, After: TaskRecord after }
        && after with { Status = before.Status, Meta = before.Meta } == before
        && after.Status.State == before.Status.State;

    private static string Describe(IEnumerable<Change> changes) => string.Join("; ", changes.Take(3));

    private static string Difference(string kept, string rebuilt)
    {
        string[] a = kept.Split('\n');
        string[] b = rebuilt.Split('\n');
        return $"kept [{string.Join("; ", a.Except(b, StringComparer.Ordinal).Take(3))}], "
            + $"rebuilt [{string.Join("; ", b.Except(a, StringComparer.Ordinal).Take(3))}]";
    }
}
