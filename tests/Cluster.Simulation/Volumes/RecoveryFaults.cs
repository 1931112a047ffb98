using Cluster.Model.Ids;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Faults;
using Cluster.Simulation.World;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// The faults after which the managers and the disks disagree: the cluster goes back to an older state, a disk is lost
/// or returns with older data, and a machine rejoins as a new node. Each seed has its own mix, and some have none.
/// </summary>
internal sealed class RecoveryFaults(SimulationWorld world, Random random)
{
    /// <summary>A backup is at most this many versions old, which is a few minutes.</summary>
    private const int BackupReach = 900;

    private readonly ClusterRecovery _recovery = new(world, new Random(random.Next()));

    public void Start()
    {
        SometimesRepeat(Recover, shortestPause: 70, longestPause: 260);
        SometimesRepeat(DamageDisk, shortestPause: 30, longestPause: 150);
        SometimesRepeat(Rejoin, shortestPause: 40, longestPause: 180);
    }

    private void SometimesRepeat(Action fault, double shortestPause, double longestPause)
    {
        if (!random.OneIn(3))
        {
            Repeat(fault, shortestPause, longestPause);
        }
    }

    private void Repeat(Action fault, double shortestPause, double longestPause) =>
        Later(random.Between(shortestPause, longestPause), () =>
        {
            fault();
            Repeat(fault, shortestPause, longestPause);
        });

    private void Recover()
    {
        if (random.OneIn(4))
        {
            _recovery.ForceNewCluster();
        }
        else
        {
            _recovery.RestoreBackup(BackupReach);
        }

        // The order in which the nodes report must not matter.
        if (random.OneIn(2) && PickNode() is { IsRunning: true } late)
        {
            late.Kill(losesState: false);
            world.Queue.Schedule(random.Between(5, 70), late.Start);
        }
    }

    private void DamageDisk()
    {
        if (PickNode() is not { } node)
        {
            return;
        }

        if (random.OneIn(2))
        {
            ReplaceDisk(node, new DiskContents(), "a disk is lost");
            return;
        }

        DiskContents image = node.Contents.Copy(world.Queue.Now);
        Later(random.Between(10, 150), () => ReplaceDisk(node, image.Copy(world.Queue.Now), "a disk is rolled back"));
    }

    private void ReplaceDisk(AgentNode node, DiskContents contents, string what)
    {
        world.Trace.Line("fault", $"{node.Name}: {what}");
        world.Counts.Add($"data: {what}");
        node.ReplaceDisk(contents);
        world.Queue.Schedule(random.Between(1, random.OneIn(2) ? 15 : 80), node.Start);
    }

    /// <summary>The machine leaves by force while it is cut off, so the managers keep its former node.</summary>
    private void Rejoin()
    {
        AgentNode? node = PickNode();
        if (node is null || node.Endpoint.Number < world.Managers.Length)
        {
            return;
        }

        NodeId id = node.Id;
        node.LosePower();
        world.Queue.Schedule(random.Between(1, 90), () =>
        {
            if (node.Id == id && !world.IsCalm)
            {
                node.Left("leaves by force");
            }
        });
    }

    /// <summary>Prefers the nodes that have claimed data. An agent without identities promises nothing about it.</summary>
    private AgentNode? PickNode()
    {
        AgentNode[] nodes = [.. world.Agents.Where(static node => node.IsMember && node.Description.IdentifiesVolumes)];
        VolumeClaim[] claims = [.. world.History.Head.VolumeClaims];
        if (claims.Length > 0 && !random.OneIn(4))
        {
            VolumeClaim claim = random.Pick(claims);
            return Array.Find(nodes, node => node.Id == claim.NodeId);
        }

        return nodes.Length == 0 ? null : random.Pick(nodes);
    }

    private void Later(TimeSpan delay, Action fault) => world.Queue.Schedule(delay, () =>
        {
            if (!world.IsCalm)
            {
                fault();
            }
        });
}
