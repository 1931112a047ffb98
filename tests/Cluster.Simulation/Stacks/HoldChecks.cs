using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Stacks;

/// <summary>No stack stays locked or stopped unless the leader works on it, or has reported why it cannot go on.</summary>
internal sealed class HoldChecks(SimulationWorld world)
{
    /// <summary>Twice what a leader waits for a client. Each new leader waits again.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromSeconds(90);

    /// <summary>Once all faults are repaired, neither work nor a report excuses a hold for longer.</summary>
    private static readonly TimeSpan MaxCalm = TimeSpan.FromMinutes(3);

    private readonly Dictionary<StackId, TimeSpan> _excusedAt = [];
    private StackLeader? _leader;
    private TimeSpan _calmSince;

    public static bool IsHeld(StoreSnapshot state, StackRecord stack) =>
        stack switch
        {
            { Removing: true } => false,
            { Lock: not null } or { DataRollback: not null } or { CloneInfo.IsStarted: false } => true,
            _ => state.Services.Any(service =>
                service.IsHeld && service.Spec.Labels.Get(StackRecord.Label) == stack.Name
            ),
        };

    public void Check(StoreSnapshot state, StackLeader? leader)
    {
        TimeSpan now = world.Queue.Elapsed;
        if (!world.IsCalm)
        {
            _calmSince = now;
        }

        if (leader is null || leader != _leader)
        {
            _excusedAt.Clear();
            _leader = leader;
            return;
        }

        foreach (StackRecord stack in state.Stacks)
        {
            if (!IsHeld(state, stack))
            {
                _excusedAt[stack.Id] = now;
                continue;
            }

            // Any other failure must free the stack.
            bool isReported = stack is { DataRollback.IsRestoring: true, OperationFailure.Length: > 0 };
            _excusedAt.TryAdd(stack.Id, now);
            if (isReported || leader.WorksOn(stack))
            {
                _excusedAt[stack.Id] = now;
            }

            BreachException.Require(
                now - _excusedAt[stack.Id] < MaxIdle,
                Breach.StackLeftHeld,
                $"stack {stack.Name} is held without an operation or a reported failure"
            );
            BreachException.Require(
                now - _calmSince < MaxCalm,
                Breach.StackLeftHeld,
                $"stack {stack.Name} is held long after the last fault: {stack.OperationFailure}"
            );
        }
    }
}
