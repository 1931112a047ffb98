using Cluster.Model;
using Cluster.Simulation.World;
using Cluster.Simulation.Workload;
using Cluster.Store;
using Cluster.Store.Sequencing;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// What managers have answered to clients, and whether it is true. That it stays true is the history's part: it is one
/// chain, and every manager is on it.
/// </summary>
internal sealed class Acknowledgements(SimulationWorld world)
{
    public void Committed(Operation operation, SubmitOutcome outcome, UInt128 id)
    {
        if (operation.Request.IsNone)
        {
            bool isIn = operation.IsIn(world.History.Head, id);
            BreachException.Require(isIn, Breach.AcknowledgedLost, $"'{operation.What}' was acknowledged, but the state does not show it");
            return;
        }

        if (world.History.AfterRequest(operation.Request) is not { } after)
        {
            CheckUnchanged(operation, outcome, id);
            return;
        }

        BreachException.Require(
            operation.IsIn(after, id), Breach.AcknowledgedLost, $"'{operation.What}' was acknowledged, but v{after.Version} does not do it");
        BreachException.Require(
            (after.Incarnation, after.Version).CompareTo(operation.IssuedAt) > 0, Breach.AcknowledgedLost,
            $"'{operation.What}' is in v{after.Version}, older than v{operation.IssuedAt.Version}, which was there before it was asked");
    }

    /// <summary>What was to be done was so already, in a state as new as when it was asked for: that is no entry, and kept for no retry.</summary>
    private void CheckUnchanged(Operation operation, SubmitOutcome outcome, UInt128 id)
    {
        StoreSnapshot? state = outcome.Request is null || outcome.Repeated ? world.History.At(outcome.Version) : null;
        BreachException.Require(state is not null, Breach.AcknowledgedLost, $"'{operation.What}' was acknowledged, but is not committed");
        BreachException.Require(
            (state!.Incarnation, state.Version).CompareTo(operation.IssuedAt) >= 0, Breach.NotLinearizable,
            $"'{operation.What}' goes by v{state.Version}, when v{operation.IssuedAt.Version} was there before it was asked");

        // The first answer was true then.
        if (outcome.Repeated) return;
        BreachException.Require(
            operation.IsIn(state, id), Breach.AcknowledgedLost, $"'{operation.What}' was acknowledged, but v{state.Version} is not so");
        world.Counts.Add($"unchanged: {operation.Name}");
    }

    /// <summary>
    /// A refusal goes by a state that has all that was committed when it was asked for, and says that nothing was done:
    /// also when an earlier attempt had no answer.
    /// </summary>
    public void Refused(Operation operation, SubmitOutcome outcome)
    {
        ClusterError error = outcome.Error!;
        if (error.Kind is ErrorKind.Busy or ErrorKind.LimitExceeded) return;
        BreachException.Require(
            outcome.Version >= operation.IssuedAt.Version, Breach.NotLinearizable, $"'{operation.What}' was refused ({error.Message}) as of "
                + $"v{outcome.Version}, when v{operation.IssuedAt.Version} was there before it was asked");
        if (operation.Request.IsNone || error.Kind == ErrorKind.NotFound) return;
        BreachException.Require(
            world.History.AfterRequest(operation.Request) is null, Breach.AcknowledgedLost,
            $"'{operation.What}' was refused ({error.Message}), although an earlier attempt was committed");
    }
}
