using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// Checks that each change of a node's assignments, endpoints included, reaches the node in time after one manager has
/// published it. A change is exempt if the session ends, the manager is paused, or the network is cut or slow.
/// </summary>
internal sealed class DeliveryChecks(SimulationWorld world, ManagerProcess manager)
{
    /// <summary>One second on a clock that runs 15 % slow, and the hand-overs between the manager's threads.</summary>
    public static readonly TimeSpan Bound = TimeSpan.FromSeconds(1.2);

    private readonly List<WatchedSession> _sessions = [];

    /// <summary>Begins to check a session whose agent has been sent its assignments. Ignores a known session.</summary>
    public void Watch(SimulatedConnection connection, NodeId node)
    {
        if (!_sessions.Exists(session => session.Connection == connection))
        {
            _sessions.Add(new WatchedSession(connection, node, manager.Sessions.Assignments.Of(node)));
        }
    }

    /// <summary>Sets a deadline for each session whose assignments differ in the newly published state.</summary>
    public void Published()
    {
        _sessions.RemoveAll(static session => !session.Connection.IsOpen);
        foreach (WatchedSession session in _sessions)
        {
            AssignmentSet before = session.Newest;
            session.Newest = manager.Sessions.Assignments.Of(session.Node, before);
            if (session.Newest.Digest == before.Digest)
            {
                continue;
            }

            ClusterTime publishedAt = world.Queue.Now;
            session.RecentDigests.Enqueue(session.Newest.Digest);
            world.Queue.Schedule(Bound + world.Plan.LongestAgentLatency, () => CheckOldest(session, publishedAt));
        }
    }

    /// <summary>The agent must hold the set whose deadline has come, or a later one.</summary>
    private void CheckOldest(WatchedSession session, ClusterTime publishedAt)
    {
        SimulatedConnection connection = session.Connection;
        bool wasDelayed = manager.PausedUntil >= publishedAt || connection.DelayedUntil >= publishedAt;
        if (connection.IsOpen && !wasDelayed)
        {
            AgentNode agent = world.Agents[connection.Agent.Number];
            world.Counts.Add("check: delivery in time");
            BreachException.Require(
                session.RecentDigests.Contains(agent.Hello().Digest),
                Breach.DeliveredLate,
                $"{agent.Name} lacks a change that {manager.Name} published {world.Queue.Now - publishedAt} ago"
            );
        }

        session.RecentDigests.Dequeue();
    }

    private sealed class WatchedSession(SimulatedConnection connection, NodeId node, AssignmentSet newest)
    {
        public SimulatedConnection Connection => connection;

        public NodeId Node => node;

        public AssignmentSet Newest { get; set; } = newest;

        /// <summary>The sets whose deadline has not passed, oldest first.</summary>
        public Queue<UInt128> RecentDigests { get; } = new();
    }
}
