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
    private static readonly TimeSpan PausePerSession = TimeSpan.FromMilliseconds(100);

    private readonly ControlScene _scene = new();
    private readonly AgentSessions _sessions = new(new CountingIds(), new Random(1), new AssignmentBatcher(PausePerSession));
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
    public void A_stall_without_ticks_does_not_count_as_time_without_a_leader()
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
    [InlineData(1, 100)]
    [InlineData(4, 400)]
    [InlineData(30, 1000)]
    public void Pause_after_a_batch_grows_with_its_sessions_up_to_a_second(int count, int milliseconds)
    {
        AgentSession[] sessions = [.. Enumerable.Range(0, count).Select(_ => Welcome(_scene.AddNode()))];
        PlaceOn([.. sessions.Select(static session => session.NodeId)]);
        Assert.Null(_sessions.SendAssignments(_now));
        Assert.All(sessions, static session => Assert.Equal(["welcome", "assignments"], SaidTo(session)));

        TimeSpan due = _now + TimeSpan.FromMilliseconds(milliseconds);
        PlaceOn(sessions[0].NodeId);
        Assert.Equal(due, _sessions.SendAssignments(_now));
        PlaceOn(sessions[0].NodeId);
        Assert.Equal(due, _sessions.SendAssignments(due - TimeSpan.FromTicks(1)));
        Assert.Equal(["welcome", "assignments"], SaidTo(sessions[0]));

        Assert.Null(_sessions.SendAssignments(due));
        Assert.Equal(["welcome", "assignments", "assignments"], SaidTo(sessions[0]));
        Assert.All(sessions[1..], static session => Assert.Equal(["welcome", "assignments"], SaidTo(session)));
    }

    [Fact]
    public void Nodes_of_other_managers_cause_no_pause()
    {
        AgentSession session = Welcome();
        PlaceOn(_scene.AddNode(), _scene.AddNode());
        _sessions.SendAssignments(_now);

        PlaceOn(_node);
        Assert.Null(_sessions.SendAssignments(_now));
        Assert.Equal(["welcome", "assignments"], SaidTo(session));
    }

    private void WelcomeMany(int sessions)
    {
        for (int i = 0; i < sessions; i++) Welcome(_scene.AddNode());
        Tick();
    }

    private AgentSession Welcome(NodeId node)
    {
        AgentSession session = _sessions.Open(node, default, new RecordedStream(), _scene.State, hasLeader: true, ControlScene.Start, _now).Session!;
        _sessions.Begin(session, _scene.State.Version, _scene.State);
        return session;
    }

    /// <summary>Publishes that each of the nodes gets a task.</summary>
    private void PlaceOn(params NodeId[] nodes)
    {
        ServiceId service = _scene.AddService($"s{_scene.State.Version}", 1);
        _scene.Settle();
        TaskRecord task = _scene.TasksOf(service)[0];
        _sessions.Committed(_scene.State, [.. nodes.Select(node => Change.Of(null, task with { NodeId = node }))]);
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
        if (_sessions.SendAssignments(_now) is { } due) _sessions.SendAssignments(_now = due);
    }

    private (int Silent, int Leaderless) Tick(bool hasLeader = true) => _sessions.Tick(_scene.State, hasLeader, _now);

    private SessionAnswer Try(AgentPosition agent, bool hasLeader = true) =>
        _sessions.Open(_node, agent, new RecordedStream(), _scene.State, hasLeader, ControlScene.Start, _now);

    private AgentSession Open() => Try(default).Session!;

    private AgentSession Welcome() => Welcome(_node);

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
