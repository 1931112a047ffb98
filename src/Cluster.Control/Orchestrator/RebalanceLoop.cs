using Cluster.Control.Api;
using Cluster.Control.Scheduler;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Rebalances tasks automatically, a few at a time, if <see cref="ClusterSpec.AutoRebalance"/> is set. It waits until
/// no node has come or gone for a while, so that tasks do not chase a flapping node.
/// </summary>
internal sealed class RebalanceLoop : IControlLoop
{
    public static readonly TimeSpan Quiet = TimeSpan.FromMinutes(1);

    /// <summary>Each check scans all tasks.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(20);

    /// <summary>No check is needed before this time.</summary>
    private ClusterTime _nextLook;

    /// <summary>Whether anything has changed since the last check that found nothing to move.</summary>
    private bool _isUncertain;

    public void OnEvent(Change change, WorkQueue queue) =>
        _isUncertain |= change.Table is Table.Cluster or Table.Nodes or Table.Services or Table.Tasks;

    public void Reset() => _nextLook = default;

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (!_isUncertain || transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Second, Spec.AutoRebalance: > 0 and var most })
            return ReconcileResult.Done;
        if (_nextLook <= context.Now) _nextLook = transaction.Nodes.Select(static node => node.Status.Since + Quiet).DefaultIfEmpty().Max();
        if (_nextLook > context.Now) return ReconcileResult.Done with { NextWake = _nextLook };

        _nextLook = context.Now + Period;
        int going = transaction.Services.Sum(static service => service.Update is { IsGoingOn: true } update ? update.Moves.Count : 0);
        IReadOnlyList<TaskMove> moves = going < most ? RebalancePlan.Of(transaction, null, most - going, context.Now) : [];
        if (!context.HasRoom(moves.Count)) return ReconcileResult.Done with { NextWake = context.Now + Period };
        RebalanceCommands.Move(transaction, moves, context);
        _isUncertain = going > 0 || moves.Count > 0;
        return ReconcileResult.Done with { NextWake = _isUncertain ? context.Now + Period : null };
    }
}
