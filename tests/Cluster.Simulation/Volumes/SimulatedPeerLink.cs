using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes.Promises;
using Cluster.Model;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;

namespace Cluster.Simulation.Volumes;

/// <summary>Carries the datagrams of one node, and loses, delays and repeats them. The twin of PeerDatagrams.</summary>
internal sealed class SimulatedPeerLink(SimulationWorld world, AgentNode node, Random random)
{
    public bool IsListening { get; set; }

    public void Send(PeerDatagram datagram)
    {
        AgentNode? receiver = world.Agents.FirstOrDefault(agent => agent.Id == datagram.To.NodeId);
        if (receiver is null || random.Happens(world.Network.Loss))
        {
            return;
        }

        world.Network.Call(node.Endpoint, receiver.Endpoint, () => Deliver(receiver, datagram.Payload));
        if (random.Happens(world.Network.Loss))
        {
            world.Queue.Schedule(random.Between(0, 90), () => Deliver(receiver, datagram.Payload));
        }
    }

    private static void Deliver(AgentNode receiver, byte[] payload)
    {
        if (receiver is { Disk.Peers.IsListening: true, Description.FeatureLevel: >= FeatureLevels.Fourth })
        {
            receiver.Give(new AgentEvent.DatagramReceived(payload));
        }
    }
}
