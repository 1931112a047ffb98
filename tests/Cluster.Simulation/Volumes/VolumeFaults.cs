using Cluster.Model.Ids;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// The faults that volumes need beside the usual ones: homes that stay away for longer than a lease, and faults at the
/// moment at which a move enters a phase.
/// </summary>
internal sealed class VolumeFaults(SimulationWorld world, Random random)
{
    /// <summary>False in a test that causes all faults itself.</summary>
    public bool DisturbsMoves { get; set; } = true;

    public void Start() => world.Queue.Schedule(random.Between(25, 70), () =>
    {
        if (world.IsCalm) return;
        VolumeRecord[] guarded = [.. world.History.Head.Volumes.Where(static volume => volume.IsGuarded)];
        if (guarded.Length > 0 && random.OneIn(3))
        {
            Partition(random.Pick(guarded));
        }
        else if (guarded.Length > 0)
        {
            VolumeRecord volume = random.Pick(guarded);
            Strike(volume.NodeId, random.Between(20, 110));

            // A holder that has missed some copies is back in time for the failover.
            if (volume.Holders.Count > 1 && random.OneIn(2))
                Strike(random.Pick(volume.Holders).NodeId, random.Between(5, 40));
        }

        Start();
    });

    public void Entered(VolumeRecord volume)
    {
        if (!DisturbsMoves || volume.Phase == VolumePhase.Settled || !random.OneIn(8)) return;
        NodeId node = volume.Move is { } move && random.OneIn(2) ? move.Target : volume.NodeId;
        world.Queue.Schedule(random.Between(0, 1), () =>
        {
            if (world.IsCalm) return;
            if (random.OneIn(4)) world.Leader?.CrashFor(random.Between(0.1, 10), "fault");
            else if (random.OneIn(3)) Fill(node);
            else Strike(node, random.Between(0.1, 70));
        });
    }

    /// <summary>
    /// The nodes of a volume lose the managers, and get them back at different times. Meanwhile a path between them may
    /// break in one direction, and one of them may restart.
    /// </summary>
    private void Partition(VolumeRecord volume)
    {
        AgentNode[] nodes = [.. world.Agents.Where(agent => agent.Id == volume.NodeId || volume.FindHolder(agent.Id) is not null)];
        foreach (AgentNode node in nodes)
        {
            TimeSpan time = node.Id == volume.NodeId ? random.Between(40, 130) : random.Between(20, 80);
            int directions = random.Next(3);
            foreach (Endpoint manager in world.Managers.Select(static manager => manager.Endpoint))
            {
                if (directions != 0) CutOneWay(node.Endpoint, manager, time);
                if (directions != 1) CutOneWay(manager, node.Endpoint, time);
            }

            world.Queue.Schedule(time * random.NextDouble(), () =>
            {
                if (world.IsCalm) return;
                if (random.OneIn(5)) CutOneWay(node.Endpoint, random.Pick(nodes).Endpoint, random.Between(2, 60));
                else if (random.OneIn(5)) Strike(node.Id, random.Between(0.1, 10));
            });
        }
    }

    private void CutOneWay(Endpoint from, Endpoint to, TimeSpan time)
    {
        world.Trace.Line("fault", $"{from} does not reach {to} for {time.TotalSeconds:0} s");
        world.Network.Cut(from, to);
        world.Queue.Schedule(time, () => world.Network.Heal(from, to));
    }

    private void Fill(NodeId id)
    {
        if (world.Agents.FirstOrDefault(agent => agent.Id == id)?.Disk is not { } disk) return;
        world.Trace.Line("fault", $"the disk of {Short.Of(id)} is full");
        disk.IsFull = true;
        world.Queue.Schedule(random.Between(2, 30), () => disk.IsFull = false);
    }

    private void Strike(NodeId id, TimeSpan time)
    {
        if (world.Agents.FirstOrDefault(agent => agent.Id == id) is not { IsRunning: true } node) return;
        int kind = random.Next(4);
        if (kind == 3)
        {
            node.Reboot(time);
            return;
        }

        if (kind == 0) node.LosePower();
        else if (kind == 1) node.Kill(losesState: random.OneIn(4));
        else Cut(node, time);
        if (kind < 2) world.Queue.Schedule(time, node.Start);
    }

    private void Cut(AgentNode node, TimeSpan time)
    {
        world.Trace.Line("fault", $"{node.Name} reaches no manager");
        foreach (Endpoint manager in world.Managers.Select(static manager => manager.Endpoint))
        {
            world.Network.CutBoth(node.Endpoint, manager);
            world.Queue.Schedule(time, () =>
            {
                world.Network.Heal(node.Endpoint, manager);
                world.Network.Heal(manager, node.Endpoint);
            });
        }
    }
}
