using Cluster.Agent.Session;
using Cluster.Agent.Tasks;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;

namespace Cluster.Simulation.Agents;

/// <summary>
/// An agent's way to the managers over the simulated network: has one session after the other. Whom it calls when, and what it says of its node, the
/// product decides.
/// </summary>
internal sealed class AgentLink(SimulationWorld world, AgentNode node)
{
    /// <summary>All managers that it knew may have gone while it was away: then its operator names others.</summary>
    private static readonly TimeSpan HelpedAfter = TimeSpan.FromSeconds(60);

    private readonly ManagerRemotes _ring = new(world.ManagerAddresses, new Random(world.Random.Next()));
    private NodeStatusReporter _announcer = new();
    private SimulatedConnection? _connection;
    private long _attempt;
    private long _session;
    private long _lastSession;
    private TimeSpan _openedAt;
    private TimeSpan _lostAt;
    private bool _isRefused;
    private Endpoint? _served;
    private (ulong Incarnation, ulong Version) _position;

    public bool HasSession => _session != 0;

    /// <summary>The agent has started: begins to call.</summary>
    public void Start()
    {
        (_announcer, _lostAt) = (new(), world.Queue.Elapsed);
        CallAfter(TimeSpan.Zero);
    }

    /// <summary>The agent is gone, and its connections with it.</summary>
    public void Stop()
    {
        _attempt++;
        _session = 0;
        _connection?.EndByAgent();
        _connection = null;
    }

    public void Reset() => _connection?.Reset();

    public void Say(AgentMessage message)
    {
        if (HasSession) Say(_session, message);
    }

    public void Say(long session, AgentMessage message)
    {
        if (session == _session) _connection?.SayToManager(message);
    }

    /// <summary>The node may be another one than it said.</summary>
    public void Announce()
    {
        if (HasSession && _announcer.Next(node.Description) is { } news) _connection?.SayToManager(news);
    }

    public void Depart(bool isIdle)
    {
        if (_announcer.Depart(isIdle)) Announce();
    }

    /// <summary>The agent wants another session.</summary>
    public void Close(long session)
    {
        if (session != _session) return;
        world.Counts.Add("session: given up by agent");
        _connection?.EndByAgent();
        Lost(_attempt);
    }

    private void CallAfter(TimeSpan delay)
    {
        long attempt = ++_attempt;
        world.Queue.Schedule(delay, () =>
        {
            if (attempt == _attempt && node.IsRunning) Call(attempt);
        });
    }

    private void Call(long attempt)
    {
        if (world.Queue.Elapsed - _lostAt > HelpedAfter && _ring.Update(world.ManagerAddresses))
            world.Counts.Add("session: agent was told where the managers are");
        ManagerMachine manager = world.ManagerAt(_ring.Current);
        SessionHello hello = node.Hello();
        (_position, _isRefused) = ((hello.Incarnation, hello.Version), false);
        SimulatedConnection connection = _connection = new SimulatedConnection(world, node.Endpoint, manager.Endpoint);
        connection.OnAgentMessage = message => Hear(attempt, hello, message);
        connection.OnAgentEnd = () => Lost(attempt);
        connection.OnManagerMessage = message =>
        {
            // Nobody listens there: the machine itself says so.
            if (manager.Process is { } process) _ = new ServedAgent(world, process, connection, node.Id, (SessionHello)message);
            else connection.EndByManager();
        };
        connection.SayToManager(hello);
        world.Queue.Schedule(ManagerRemotes.WelcomeTimeout, () =>
        {
            if (attempt != _attempt || HasSession) return;
            connection.EndByAgent();
            Lost(attempt);
        });
    }

    private void Hear(long attempt, SessionHello hello, object message)
    {
        if (attempt != _attempt) return;
        switch (message)
        {
            case SessionWelcome welcome:
                Begin(hello, welcome);
                break;
            case SessionRefusal error:
                _isRefused = error.IsFinal;
                break;
            case SessionFarewell when _announcer.HasSaidFarewell:
                node.Left("has left the cluster");
                break;
            case ManagerMessage said:
                if (said is ManagerMessage.ManagerList list) _ring.Update(list.Addresses);
                if (said is ManagerMessage.Assignments assignments) CheckPosition(assignments);
                node.Give(new AgentEvent.Received(_session, said));
                break;
        }
    }

    private void Begin(SessionHello hello, SessionWelcome welcome)
    {
        _session = ++_lastSession;
        _openedAt = world.Queue.Elapsed;
        world.Trace.Line(node.Name, $"has a session with {_connection?.Manager}");
        if (_served is { } before && before != _connection?.Manager) world.Counts.Add("session: moved");
        _served = _connection?.Manager;
        _ring.Update(welcome.Managers);
        _announcer.Begin(hello.Description);
        node.Give(new AgentEvent.SessionOpened(_session, welcome));
        Announce();
    }

    /// <summary>Nobody tells an agent less than it knows.</summary>
    private void CheckPosition(ManagerMessage.Assignments assignments)
    {
        (ulong, ulong) position = (assignments.Incarnation, assignments.Version);
        BreachException.Require(
            position.CompareTo(_position) >= 0,
            Breach.ServedBehind,
            $"{node.Name} knows {_position} and is told of {position} by {_connection?.Manager}");
        _position = position;
    }

    private void Lost(long attempt)
    {
        if (attempt != _attempt) return;
        _connection = null;
        world.Trace.Line(node.Name, HasSession ? "has lost its session" : "got no session");
        long session = _session;
        _session = 0;
        if (session != 0) _lostAt = world.Queue.Elapsed;
        if ((session != 0 ? _ring.Ended(_lostAt - _openedAt) : _isRefused ? Refused() : _ring.Failed()) is not { } delay) return;
        CallAfter(delay);

        // Posted, as in production: the agent may be in the middle of an event.
        if (session != 0) world.Queue.Schedule(TimeSpan.Zero, () => node.Give(new AgentEvent.SessionClosed(session)));
    }

    /// <summary>
    /// Null: the agent is no more. Managers that lag do not know a new node yet, and where no manager is any more nobody refuses it: its
    /// operator looks before he does anything about it.
    /// </summary>
    private TimeSpan? Refused()
    {
        bool isKnown = world.History.Head.GetNode(node.Id) is not null;
        if (isKnown) world.Counts.Add("session: unknown to a manager that lags");
        if (_ring.Refused() is { } delay && world.Queue.Elapsed - _lostAt < HelpedAfter) return delay;
        if (isKnown) return _ring.Failed();
        node.Left("was removed from the cluster: leaves");
        return null;
    }
}
