using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Control.Volumes;

namespace Cluster.Control.Api;

/// <summary>
/// Moves tasks to the nodes that the scheduler would choose now, through service updates that change nothing else.
/// </summary>
public static class RebalanceCommands
{
    /// <summary>The limit for one request; a further request continues from there.</summary>
    public const int MostMoves = 500;

    public static readonly ClusterError TooOld = FeatureLevels.TooLow("tasks cannot be moved");

    /// <summary>A retry just reports success.</summary>
    public static readonly RequestKind<ClusterId> Request = new("service.rebalance", static id => id.Value, static (_, id) => new ClusterId(id));

    /// <param name="transaction">Receives the change.</param>
    /// <param name="services">The services to rebalance, or null for all.</param>
    public static Result<ClusterId> Begin(WorkingTransaction transaction, IReadOnlySet<ServiceId>? services)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (cluster.FeatureLevel < FeatureLevels.Second) return TooOld;
        IReadOnlyList<TaskMove> moves =
            RebalancePlan.Of(transaction, services, MostMoves, transaction.Now, withData: true);
        TransactionWriter writer = new(transaction);
        Move(transaction, [.. moves.Where(static move => move.Volumes.IsEmpty)], writer);
        foreach (TaskMove move in moves.Where(static move => !move.Volumes.IsEmpty))
            VolumeCommands.Want(transaction, Volumes.VolumeGroup.Of(transaction, move.From.Id, move.Volumes[0]),
                move.To.Id, writer);
        return cluster.Id;
    }

    internal static void Move(WorkingTransaction transaction, IReadOnlyList<TaskMove> moves, IRowWriter writer)
    {
        foreach (IGrouping<ServiceId, TaskMove> ofService in moves.GroupBy(static move => move.Task.ServiceId))
        {
            ServiceRecord service = transaction.GetService(ofService.Key)!;
            writer.Put(service, ServiceRevisions.Rebalance(transaction, service, ofService.Select(static move => move.Task.Id).ToValueList()));
        }
    }
}
