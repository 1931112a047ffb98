using Cluster.Agent.Session;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Sequencing;
using Cluster.Testing.Agent;
using TaskStatusUpdate = Cluster.Control.Dispatcher.ReportedTaskStatus;

namespace Cluster.Simulation.Managers;

/// <summary>
/// An agent's stream where it arrives: carries what the manager's turns say over the simulated network, and what the agent says to them, one message
/// after the other. In production that is a gRPC call with a reader and a writer.
/// </summary>
internal sealed partial class ServedAgent : IAgentStream
{
    private readonly SimulationWorld _world;
    private readonly ManagerProcess _process;
    private readonly SimulatedConnection _connection;
    private readonly NodeId _node;
    private readonly SessionHello _hello;
    private readonly AssignmentFeed _feed;
    private AgentMessage.Inventory? _inventory;
    private bool _isWritePlanned;
    private bool _hasBegun;

    /// <summary>The node is the certificate's.</summary>
    public ServedAgent(SimulationWorld world, ManagerProcess process, SimulatedConnection connection, NodeId node, SessionHello hello)
    {
        (_world, _process, _connection, _node, _hello, _feed) = (world, process, connection, node, hello, new AssignmentFeed(node));
        process.Connections.Add(connection);
        process.Control.Post(Open);
    }

    private ControlDriver Control => _process.Control;

    void IAgentStream.Welcome(AgentSession session, IEnumerable<string> managers, DesiredIdentity identity)
    {
        _world.Counts.Add(Control.IsLeading ? "session: on the leader" : "session: on a follower");
        _connection.SayToAgent(
            new SessionWelcome(session.Id, session.HeartbeatPeriod, identity.Incarnation, [.. managers], identity, session.FeatureLevel));
        PlanWrite();
    }

    void IAgentStream.ChangePeriod(TimeSpan heartbeatPeriod)
    {
        _world.Counts.Add("session: another heartbeat period");
        _connection.SayToAgent(new ManagerMessage.HeartbeatAcknowledgement(heartbeatPeriod));
    }

    void IAgentStream.ChangeManagers(IEnumerable<string> addresses) => _connection.SayToAgent(new ManagerMessage.ManagerList([.. addresses]));

    void IAgentStream.ChangeIdentity(DesiredIdentity identity) => _connection.SayToAgent(new ManagerMessage.RoleChange(identity));

    void IAgentStream.ChangeAssignments() => PlanWrite();

    public void End()
    {
        _connection.EndByManager();
        _process.Connections.Remove(_connection);
    }

    private void Open()
    {
        StoreSnapshot committed = Control.Published;
        if (committed.Cluster is not null && committed.GetNode(_node) is null)
        {
            // Nobody's turn: its certificate is refused before.
            Refuse(new SessionRefusal(IsFinal: true, "the node was removed"));
            return;
        }

        SessionAnswer answer = _process.Sessions.Open(
            _node, new AgentPosition(_hello.Incarnation, _hello.Version), this, committed, !Control.Leadership.Leader.IsNone, Control.Core.Now,
            Control.Core.Elapsed);
        bool isBehind = (committed.Incarnation, committed.Version).CompareTo((_hello.Incarnation, _hello.Version)) < 0;
        BreachException.Require(
            !isBehind || answer.Session is null,
            Breach.ServedBehind,
            $"{_process.Name} is at v{committed.Version} and serves {_connection.Agent}, which has seen v{_hello.Version}");
        _world.Counts.Add($"session: {answer.Decision}");
        if (answer.Session is not { } session)
        {
            Refuse(new SessionRefusal(IsFinal: false, answer.Message));
            return;
        }

        _connection.OnManagerEnd = () => Control.Post(() => _process.Sessions.End(session));
        _connection.OnManagerMessage = message =>
        {
            _incoming.Enqueue((AgentMessage)message);
            ReadNext(session);
        };
        SessionReport report = session.Report(Control.Core.Elapsed);
        Tell(session, (leader, tx) => leader.Supervisor.Welcome(tx, report, _hello.Description, _connection.Agent.Address), readyAt => Control.Post(
            () => _process.Sessions.Begin(session, readyAt, Control.Published)));
    }

    private void Refuse(SessionRefusal error)
    {
        _connection.SayToAgent(error);
        End();
    }

    private void PlanWrite()
    {
        if (_isWritePlanned) return;
        _isWritePlanned = true;
        _process.HandOver(Write);
    }

    private void Write()
    {
        _isWritePlanned = false;
        if (!_connection.IsOpenAtManager) return;
        ClusterAssignments newest = _process.Sessions.Assignments;
        AssignmentDelta? delta;
        if (!_hasBegun)
        {
            _hasBegun = true;
            delta = _feed.Begin(newest, _hello.Digest);
            if (delta is null) _connection.SayToAgent(ManagerMessage.InventoryRequest.Instance);
            _world.Counts.Add(
                delta is null ? "session: begun with an inventory" : delta.IsComplete ? "session: begun with everything" : "session: resumed");
        }
        else
        {
            delta = _inventory is { } inventory ? _feed.Answer(inventory.Items.Select(item => (item.Key, item.Digest)), newest) : _feed.Next(newest);
            _inventory = null;
        }

        if (delta is null) return;
        _connection.SayToAgent(delta.ToMessage());
        _process.Deliveries.Watch(_connection, _node);
    }
}
