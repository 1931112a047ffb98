using Cluster.Control.Dispatcher;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class AgentSessionsTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly ControlScene _scene = new();
    private readonly AgentSessions _sessions = new(new CountingIds(), new Random(1));
    private readonly NodeId _node;
    private TimeSpan _now = TimeSpan.FromDays(1);

    public AgentSessionsTests() => _node = _scene.AddNode();

    [Fact]
    public void Newer_session_replaces_the_older_whose_end_does_not_matter_any_more()
    {
        AgentSession first = Open();
        AgentSession second = Open();
        Assert.True(second.Epoch > first.Epoch);
        Assert.Equal(["end"], SaidTo(first));
        _sessions.End(first);
        Assert.Equal(1, _sessions.Count);
        Assert.Empty(SaidTo(second));
    }

    [Fact]
    public void Session_expires_after_three_of_its_periods_without_a_sign_of_life()
    {
        AgentSession session = Open();
        Assert.InRange(session.HeartbeatPeriod, Period * 0.9, Period * 1.1);
        _now += session.HeartbeatPeriod * 2;
        _sessions.Heard(session, null, _now);
        _now += session.HeartbeatPeriod * 3 - TimeSpan.FromTicks(10);
        Assert.Equal((0, 0), Tick());
        _now += TimeSpan.FromTicks(10);
        Assert.Equal((1, 0), Tick());
        Assert.Equal(["end"], SaidTo(session));
        _sessions.Heard(session, null, _now);
        Assert.Equal(["end", "end"], SaidTo(session));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public void Session_goes_on_in_another_period_and_is_judged_by_the_longer_until_the_next_sign_of_life(double seconds)
    {
        AgentSession session = Welcome();
        TimeSpan before = session.HeartbeatPeriod, period = TimeSpan.FromSeconds(seconds);
        _scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { HeartbeatPeriod = period } }));
        Tick();
        Assert.InRange(session.HeartbeatPeriod, period * 0.9, period * 1.1);
        Assert.Equal(["welcome", $"period {session.HeartbeatPeriod}"], SaidTo(session));
        TimeSpan longer = session.HeartbeatPeriod > before ? session.HeartbeatPeriod : before;
        Assert.Equal(longer, session.Report(_now).HeartbeatPeriod);
        _sessions.Heard(session, null, _now);
        Assert.Equal(session.HeartbeatPeriod, session.Report(_now).HeartbeatPeriod);
    }

    [Theory]
    [InlineData(2, 1, SessionDecision.Behind)]
    [InlineData(3, -1, SessionDecision.Behind)]
    [InlineData(2, 0, SessionDecision.Granted)]
    [InlineData(1, 99, SessionDecision.Granted)]
    public void Serves_no_agent_that_has_seen_more(ulong incarnation, int ahead, SessionDecision result)
    {
        StoreSnapshot here = _scene.State.BeginIncarnation(2);
        AgentPosition agent = new(incarnation, (ulong)((long)here.Version + ahead));
        Assert.Equal(result, _sessions.Open(_node, agent, new RecordedStream(), here, hasLeader: true, ControlScene.Start, _now).Decision);
    }

    [Fact]
    public void Late_answer_of_the_leader_ends_no_session_that_has_begun_since()
    {
        Welcome();
        IReadOnlyList<SessionReport> told = _sessions.TakeReport(_now, term: 1);
        AgentSession newer = Welcome();
        _sessions.End(told, [_node]);
        Assert.Equal(["welcome"], SaidTo(newer));
        _sessions.End(_sessions.TakeReport(_now, term: 1), [_node]);
        Assert.Equal(["welcome", "end"], SaidTo(newer));
    }

    [Fact]
    public void Leader_hears_of_a_heartbeat_once_unless_the_report_is_lost_or_the_leader_new()
    {
        AgentSession session = Welcome();
        _sessions.Heard(session, TimeSpan.FromSeconds(-9), _now);
        Assert.Equal(TimeSpan.FromSeconds(-9), Assert.Single(_sessions.TakeReport(_now, term: 1)).ClockSkew);
        Assert.Empty(_sessions.TakeReport(_now, term: 1));

        _sessions.ReportLost();
        Assert.Null(Assert.Single(_sessions.TakeReport(_now, term: 1)).ClockSkew);
        Assert.Equal(Period, Assert.Single(_sessions.TakeReport(_now + Period, term: 2)).HeartbeatAge);
        _sessions.Heard(session, null, _now + Period);
        Assert.Equal(TimeSpan.Zero, Assert.Single(_sessions.TakeReport(_now + Period, term: 2)).HeartbeatAge);
    }

    [Fact]
    public void Limits_how_often_a_node_may_come()
    {
        for (int i = 0; i < 3; i++) Open();
        Assert.Equal(SessionDecision.Busy, Try(default).Decision);
        _now += TimeSpan.FromSeconds(8);
        Open();
    }

    [Fact]
    public void Without_a_leader_for_longer_than_an_election_nobody_is_served()
    {
        AgentSession session = Welcome();
        Tick();
        Tick(hasLeader: false);
        _now += TimeSpan.FromSeconds(2.9);
        Assert.Equal((0, 0), Tick(hasLeader: false));
        _now += TimeSpan.FromSeconds(0.1);
        Assert.Equal((0, 1), Tick(hasLeader: false));
        Assert.Equal(["welcome", "end"], SaidTo(session));
        Assert.Equal(SessionDecision.Busy, Try(default, hasLeader: false).Decision);
    }

    [Fact]
    public void A_rest_without_ticks_does_not_count_as_time_without_a_leader()
    {
        Welcome();
        Tick();
        _now += TimeSpan.FromSeconds(5);
        Assert.Equal((0, 0), Tick(hasLeader: false));
        _now += TimeSpan.FromSeconds(2);
        Assert.Equal((0, 1), Tick(hasLeader: false));
    }

    [Fact]
    public void Without_a_leader_many_sessions_end_in_the_course_of_a_period()
    {
        WelcomeMany(400);
        Tick(hasLeader: false);
        _now += TimeSpan.FromSeconds(3);
        Assert.Equal((0, 100), Tick(hasLeader: false));
        _now += Period / 4;
        Assert.Equal((0, 100), Tick(hasLeader: false));
        Assert.Equal((0, 0), Tick());
        Tick(hasLeader: false);
        _now += TimeSpan.FromSeconds(3) + Period;
        Assert.Equal((0, 200), Tick(hasLeader: false));
    }

    [Fact]
    public void Agent_is_welcome_when_its_manager_knows_what_the_leader_knows()
    {
        AgentSession session = Open();
        _sessions.Begin(session, _scene.State.Version + 1, _scene.State);
        Assert.Empty(_sessions.TakeReport(_now, term: 1));
        Commit(t => t.Put(t.GetNode(_node)! with { Status = new NodeStatus { State = NodeState.Ready } }));
        Assert.Equal(["welcome"], SaidTo(session));
        Assert.Equal(_node, Assert.Single(_sessions.TakeReport(_now, term: 1)).NodeId);
    }

    [Fact]
    public void Commits_tell_whom_they_concern()
    {
        AgentSession session = Welcome();
        NodeId other = _scene.AddNode();
        _sessions.Restored(_scene.State);
        Assert.Equal(["welcome", "assignments", "identity Worker 0"], SaidTo(session));
        Commit(t => t.Put(t.GetNode(other)! with { Manager = new ManagerInfo(7, "m7") }));
        Assert.Equal("managers m7", SaidTo(session)[^1]);
        Commit(t => t.Put(t.GetNode(_node)! with { Manager = new ManagerInfo(8, "m8") }));
        Assert.Contains("identity Manager 8", SaidTo(session));

        // Demoted and promoted at once, it has the same role before and after.
        Commit(t => t.Put(t.GetNode(_node)! with { Spec = new NodeSpec { Role = NodeRole.Manager } }));
        Commit(t => t.Put(t.GetNode(_node)! with { Manager = null }));
        Assert.Contains("identity Manager 0", SaidTo(session));
        Commit(t => t.DeleteNode(_node));
        Assert.Equal("end", SaidTo(session)[^1]);
        Assert.Equal(0, _sessions.Count);
    }

    [Theory]
    [InlineData(199, 4000)]
    [InlineData(200, 1999)]
    public void Few_sessions_or_few_tasks_are_told_at_once(int sessions, int tasks)
    {
        AgentSession session = WelcomeMany(sessions);
        Place(tasks);
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
    }

    [Fact]
    public void Many_sessions_hear_of_a_burst_of_tasks_when_it_is_over()
    {
        AgentSession session = WelcomeMany(200);
        Place(2000);
        Tick();
        Place(499);
        _now += TimeSpan.FromSeconds(0.5);
        Tick();
        Tick(); // they come in bunches on a busy manager
        Assert.Equal(["welcome"], SaidTo(session));
        _now += TimeSpan.FromSeconds(1);
        Tick();
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
        Place(1);
        Assert.Equal(["welcome", "assignments", "assignments"], SaidTo(session));
    }

    [Fact]
    public void Burst_that_goes_on_is_told_in_rounds()
    {
        AgentSession session = WelcomeMany(200);
        List<int> told = [];
        for (int tick = 0; tick < 12; tick++)
        {
            Place(2000);
            _now += TimeSpan.FromMilliseconds(200);
            Tick();
            told.Add(SaidTo(session).Count(said => said == "assignments"));
        }

        Assert.Equal([0, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2], told);
    }

    [Fact]
    public void First_round_begins_with_the_last_task_of_a_very_large_service()
    {
        AgentSession session = WelcomeMany(200);
        ServiceId service = _scene.AddService("large", 2001);
        _scene.Settle();
        Change[] placed = [.. _scene.State.TasksOfService(service).Select(task => Change.Of(null, task with { NodeId = _node }))];
        foreach (Change[] changes in placed.Chunk(2000))
        {
            Assert.Equal(["welcome"], SaidTo(session));
            _sessions.Committed(_scene.State, changes);
            _sessions.Published(_scene.State);
            Tick();
        }

        Assert.Equal(["welcome", "assignments"], SaidTo(session));
    }

    [Fact]
    public void Replacement_for_a_task_of_a_lost_node_passes_a_burst()
    {
        AgentSession session = WelcomeMany(200);
        Place(2000);
        _scene.AgentsObey();
        _scene.SetState(_scene.State.Tasks.First(task => task.NodeId != _node).NodeId, NodeState.Down);
        _scene.Pass();
        _sessions.Committed(_scene.State, [.. _scene.LastPass.Select(
            change => change is { Before: null, After: TaskRecord next } ? Change.Of(null, next with { NodeId = _node }) : change)]);
        _sessions.Published(_scene.State);
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(200, 1)]
    public void Some_tasks_of_small_services_and_restarts_pass_a_burst(int replicas, long startAfter)
    {
        AgentSession session = WelcomeMany(200);
        Place(2000);
        Place(200, replicas, new(startAfter));
        Place(1, replicas, new(startAfter));
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
        Tick();
        Place(1, replicas, new(startAfter));
        Assert.Equal(["welcome", "assignments", "assignments"], SaidTo(session));
    }

    [Theory]
    [InlineData(TaskState.Shutdown, TaskState.Running)]
    [InlineData(TaskState.Running, TaskState.Failed)]
    public void Burst_does_not_delay_the_news_that_a_task_takes_no_more_traffic(TaskState desired, TaskState state)
    {
        ServiceId web = _scene.AddService("web", 1, static s => s with { Ports = [new(PortProtocol.Tcp, 80, 80, PublishMode.Ingress)] });
        _scene.Settle();
        _scene.AgentsObey();
        _sessions.Restored(_scene.State);
        AgentSession session = WelcomeMany(200);
        Place(2000);
        Assert.Equal(["welcome"], SaidTo(session));

        TaskRecord task = _scene.TasksOf(web)[0];
        Commit(t => t.Put(task with { DesiredState = desired, Status = task.Status with { State = state } }));
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
        Place(2000);
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
    }

    /// <summary>Returns the session of the test's own node.</summary>
    private AgentSession WelcomeMany(int sessions)
    {
        for (int i = 1; i < sessions; i++)
            _sessions.Open(_scene.AddNode(), default, new RecordedStream(), _scene.State, hasLeader: true, ControlScene.Start, _now);
        Tick();
        return Welcome();
    }

    /// <summary>Commits that the test's own node gets so many tasks.</summary>
    private void Place(int tasks, int replicas = 200, Cluster.Model.Time.ClusterTime startAfter = default)
    {
        ServiceId service = _scene.AddService($"s{_scene.State.Version}", replicas);
        _scene.Settle();
        TaskRecord task = _scene.TasksOf(service)[0] with { NodeId = _node, StartAfter = startAfter };
        _sessions.Committed(_scene.State, [.. Enumerable.Repeat(new Change(Table.Tasks, null, task), tasks)]);
        _sessions.Published(_scene.State);
    }

    private void Commit(Action<WorkingTransaction> command)
    {
        IReadOnlyList<Change> changes = [];
        _scene.Change(t =>
        {
            command(t);
            changes = [.. t.Changes];
        });
        _sessions.Committed(_scene.State, changes);
        _sessions.Published(_scene.State);
    }

    private (int Silent, int Leaderless) Tick(bool hasLeader = true) => _sessions.Tick(_scene.State, hasLeader, _now);

    private SessionAnswer Try(AgentPosition agent, bool hasLeader = true) =>
        _sessions.Open(_node, agent, new RecordedStream(), _scene.State, hasLeader, ControlScene.Start, _now);

    private AgentSession Open() => Try(default).Session!;

    private AgentSession Welcome()
    {
        AgentSession session = Open();
        _sessions.Begin(session, _scene.State.Version, _scene.State);
        return session;
    }

    private static List<string> SaidTo(AgentSession session) => ((RecordedStream)session.Stream).Said;

    private sealed class RecordedStream : IAgentStream
    {
        public List<string> Said { get; } = [];

        public void Welcome(AgentSession session, IEnumerable<string> managers, DesiredIdentity identity) => Said.Add("welcome");

        public void ChangePeriod(TimeSpan heartbeatPeriod) => Said.Add($"period {heartbeatPeriod}");

        public void ChangeManagers(IEnumerable<string> addresses) => Said.Add($"managers {string.Join(' ', addresses)}");

        public void ChangeIdentity(DesiredIdentity identity) => Said.Add($"identity {identity.Role} {identity.RaftMemberId}");

        public void ChangeAssignments() => Said.Add("assignments");

        public void End() => Said.Add("end");
    }
}
