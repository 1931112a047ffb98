namespace Cluster.Control.Orchestrator;

/// <summary>
/// Chooses the slots to remove when a service scales down, as Swarm does (swarmkit manager/orchestrator/replicated).
/// Unassigned tasks go first. Next come the nodes with the most tasks of the service, so that the rest stays spread.
/// Ties go to tasks that are not running, then to the highest slots.
/// </summary>
internal static class ScaleDownOrder
{
    /// <param name="taken">One task for each occupied slot.</param>
    /// <param name="count">The number of slots to return.</param>
    public static IReadOnlyList<int> SlotsToRemove(IReadOnlyList<TaskRecord> taken, int count)
    {
        // Rank the tasks on each node, best first; the highest ranks are removed.
        Dictionary<NodeId, int> ranks = [];
        List<(int Rank, bool Runs, int Slot)> order = new(taken.Count);
        foreach (TaskRecord task in taken.OrderBy(static t => !Runs(t)).ThenBy(static t => t.Slot))
        {
            if (task.NodeId.IsNone)
            {
                order.Add((int.MaxValue, false, task.Slot));
                continue;
            }

            int rank = ranks.GetValueOrDefault(task.NodeId);
            ranks[task.NodeId] = rank + 1;
            order.Add((rank, Runs(task), task.Slot));
        }

        return [.. order.OrderByDescending(static o => o.Rank).ThenBy(static o => o.Runs).ThenByDescending(static o => o.Slot).Take(count)
            .Select(static o => o.Slot)];
    }

    private static bool Runs(TaskRecord task) => task.IsCurrent() && task.Status.IsReady;
}
