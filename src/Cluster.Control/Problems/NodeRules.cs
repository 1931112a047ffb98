using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds nodes that are down, cannot start tasks, are under pressure, or run out of disk space or CPU.</summary>
internal static class NodeRules
{
    /// <summary>A disk must be this many percentage points below a limit to count as below it again.</summary>
    private const int DiskMargin = 3;

    /// <summary>A node reports an obstacle while containerd starts.</summary>
    private static readonly TimeSpan ObstacleGrace = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan BusyAfter = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CalmAfter = TimeSpan.FromMinutes(2);

    public static IEnumerable<Symptom?> Find(Situation situation)
    {
        foreach (NodeRecord node in situation.View.Nodes.Where(static node => !node.Status.HasLeft))
        {
            yield return FindDown(situation, node);
            yield return FindFullDisk(situation, node);
            yield return FindObstacle(situation, node);
            yield return FindPressure(node);
            yield return FindHighCpu(situation, node);
        }
    }

    private static Symptom? FindDown(Situation situation, NodeRecord node)
    {
        if (node.Status.State != NodeState.Down)
        {
            return null;
        }

        bool isPlanned = situation.IsInMaintenance(node);
        string cause = isPlanned ? "it has not come back from maintenance" : "it sends no heartbeats";

        // A node cannot open a session through an MTU black hole.
        string advice = situation.Signals.Paths.FindLostSize(node.Id) is { } bytes
            ? PathRules.DescribeMtu(bytes)
            : "check its power, its network, and 'systemctl status clusterd' on it";
        return Symptom
            .Of(ProblemKinds.NodeDown, node)
            .Critical()
            .Says($"node {node.Name} is down", $"{cause}; {advice}", $"cluster node ps {node.Name}") with
        {
            Grace = isPlanned ? situation.Limits.MaintenanceTimeout : TimeSpan.Zero,
        };
    }

    private static Symptom? FindObstacle(Situation situation, NodeRecord node)
    {
        if (node.Status.State != NodeState.Ready)
        {
            return Symptom.Keep(situation.Known(ProblemKinds.NodeCannotStartTasks, node.Id));
        }

        if (!node.IsObstructed)
        {
            return null;
        }

        return Symptom
            .Of(ProblemKinds.NodeCannotStartTasks, node)
            .Critical()
            .Says(
                $"node {node.Name} cannot start tasks",
                node.Description.TaskObstacle,
                $"cluster doctor {node.Name}"
            ) with
        {
            Grace = situation.IsInMaintenance(node) ? situation.Limits.MaintenanceTimeout : ObstacleGrace,
        };
    }

    private static Symptom? FindFullDisk(Situation situation, NodeRecord node)
    {
        ProblemRecord? known = situation.Known(ProblemKinds.DiskFilling, node.Id);
        if (situation.Signals.Of(node.Id) is not { IsCurrent: true } usage)
        {
            return Symptom.Keep(known) ?? FindFullPool(node);
        }

        double percent = 100 * usage.DiskShare;
        int limit = situation.Limits.DiskPercent;
        if (percent < (known is null ? limit : limit - DiskMargin))
        {
            return FindFullPool(node);
        }

        double criticalLimit = (limit + 100) / 2.0;
        bool wasCritical = known?.Severity == ProblemSeverity.Critical;
        return Symptom
            .Of(ProblemKinds.DiskFilling, node)
            .Critical(percent >= (wasCritical ? criticalLimit - DiskMargin : criticalLimit))
            .Says(
                $"the disk of node {node.Name} is filling up",
                $"the file system of its state directory has reached the limit of {limit}%; "
                    + "'cluster system prune' on the node removes unused images and containers",
                "cluster volume ls"
            );
    }

    /// <summary>The node has its own hysteresis for this.</summary>
    private static Symptom? FindFullPool(NodeRecord node)
    {
        if (!node.Description.IsPoolNearlyFull)
        {
            return null;
        }

        return Symptom
            .Of(ProblemKinds.DiskFilling, node)
            .Critical()
            .Says(
                $"the volume pool of node {node.Name} is filling up",
                "less than 10% of it is free; remove snapshots, free disk space, or move a volume to another node",
                "cluster volume ls"
            );
    }

    /// <summary>The node decides when pressure begins and ends.</summary>
    private static Symptom? FindPressure(NodeRecord node)
    {
        ValueList<NodePressure> pressure = node.Description.Pressure;
        if (node.Status.State == NodeState.Down || pressure.IsEmpty)
        {
            return null;
        }

        string resources = string.Join(" and ", pressure.Select(static one => one.Resource));
        return Symptom
            .Of(ProblemKinds.NodePressure, node)
            .Says(
                $"node {node.Name} is under {resources} pressure",
                string.Join("; ", pressure.Select(static one => one.Cause)),
                "cluster top --no-stream"
            );
    }

    private static Symptom? FindHighCpu(Situation situation, NodeRecord node)
    {
        NodeUsageHistory? usage = node.Status.State == NodeState.Down ? null : situation.Signals.Of(node.Id);
        if (usage is not { IsCurrent: true } || situation.Now - usage.Since < (usage.IsBusy ? BusyAfter : CalmAfter))
        {
            return Symptom.Keep(situation.Known(ProblemKinds.HighCpu, node.Id));
        }

        if (!usage.IsBusy)
        {
            return null;
        }

        return Symptom
            .Of(ProblemKinds.HighCpu, node)
            .Says(
                $"node {node.Name} has high CPU usage",
                $"its CPUs have been about {100 * NodeUsageHistory.BusyShare}% busy, or more, "
                    + $"for over {BusyAfter.Minutes} minutes",
                "cluster top --no-stream"
            );
    }
}
