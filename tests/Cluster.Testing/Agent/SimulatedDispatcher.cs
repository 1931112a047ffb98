using Cluster.Agent.Session;
using Cluster.Agent.Tasks;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Testing.Agent;

/// <summary>
/// The managers as one <see cref="SimulatedAgent"/> sees them: holds what is assigned and what was reported, and checks that a reported
/// state never decreases. A task brings its template with it, and until it has ended its secrets and configs. Messages take a while; a session can be
/// cut at any time.
/// </summary>
public sealed class SimulatedDispatcher
{
    private readonly SimulatedAgent _agent;
    private readonly ISimulationScheduler _scheduler;
    private readonly SortedDictionary<TaskId, TaskAssignment> _assigned = [];
    private readonly SortedDictionary<TaskId, TaskStatus> _observed = [];
    private readonly SortedDictionary<SecretId, SecretRecord> _files = [];
    private readonly SortedDictionary<AssignmentKey, AssignmentItem> _others = [];
    private Dictionary<AssignmentKey, UInt128>? _held;
    private bool _isChanged;
    private ulong _version = 1;
    private long _session;
    private long _lastSession;

    public SimulatedDispatcher(SimulatedAgent agent, ISimulationScheduler scheduler)
    {
        (_agent, _scheduler) = (agent, scheduler);
        agent.Said += Hear;
        agent.Closed += (session, _) => Cut(session);
    }

    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(2);

    public TimeSpan HeartbeatPeriod { get; set; } = TimeSpan.FromSeconds(5);

    public ulong Incarnation { get; set; } = 1;

    /// <summary>What the next welcome states. Managers before level 4 state none.</summary>
    public int FeatureLevel { get; set; }

    /// <summary>Without one, it answers heartbeats, but stores no status.</summary>
    public bool HasLeader { get; set; } = true;

    /// <summary>Makes the next delta wrong, as a bug or a lost message would.</summary>
    public bool CorruptsNextDelta { get; set; }

    public bool IsConnected => _session != 0;

    public IReadOnlyDictionary<TaskId, TaskAssignment> Assigned => _assigned;

    public IReadOnlyDictionary<TaskId, TaskStatus> Observed => _observed;

    /// <summary>The secrets and configs that tasks may refer to; one that is not here yet is not sent.</summary>
    public IReadOnlyDictionary<SecretId, SecretRecord> Files => _files;

    public int Heartbeats { get; private set; }

    /// <summary>Connects the agent, if it runs and is not connected.</summary>
    public void Connect()
    {
        if (IsConnected || !_agent.IsRunning) return;
        SessionHello hello = _agent.Hello(new NodeDescription());
        long session = _session = ++_lastSession;
        (_held, _isChanged) = (null, false);
        Later(session, () =>
        {
            _agent.Give(new AgentEvent.SessionOpened(
                session, new SessionWelcome($"s{session}", HeartbeatPeriod, Incarnation, [], null, FeatureLevel)));
            SortedDictionary<AssignmentKey, AssignmentItem> wanted = Wanted();
            if (hello.Digest == UInt128.Zero) Tell(session, Bring([], isComplete: true));
            else if (hello.Digest == SentAssignments.DigestOf(wanted.Values)) Tell(session, Bring(DigestsOf(wanted)));
            else Tell(session, ManagerMessage.InventoryRequest.Instance); // changes wait until it was answered
        });
    }

    /// <summary>Cuts the present session; both sides know.</summary>
    public void Cut() => Cut(_session);

    /// <summary>The open session goes on in another period.</summary>
    public void ChangePeriod(TimeSpan period) => Tell(_session, new ManagerMessage.HeartbeatAcknowledgement(HeartbeatPeriod = period));

    /// <summary>The agent was killed: its session is gone.</summary>
    public void AgentKilled() => _session = 0;

    public void Assign(TaskAssignment assignment)
    {
        _assigned[assignment.TaskId] = assignment;
        Changed();
    }

    /// <summary>Assigns a task of which the managers know a state already, as to a node that has lost its memory.</summary>
    public void Pretend(TaskAssignment assignment, TaskState observed)
    {
        _observed[assignment.TaskId] = new TaskStatus { State = observed };
        Assign(assignment);
    }

    public void Desire(TaskId taskId, TaskState state)
    {
        if (_assigned.TryGetValue(taskId, out TaskAssignment? assignment)) Assign(assignment with { DesiredState = state });
    }

    public void Remove(TaskId taskId)
    {
        _assigned.Remove(taskId);
        _observed.Remove(taskId);
        Changed();
    }

    public void Put(SecretRecord file)
    {
        _files[file.Id] = file;
        Changed();
    }

    /// <summary>Something that the node is to hold beside its tasks, such as who is found on a network.</summary>
    public void Put(AssignmentItem item)
    {
        _others[item.Key] = item;
        Changed();
    }

    public void Remove(AssignmentKey key)
    {
        _others.Remove(key);
        Changed();
    }

    /// <summary>All that the node is to hold.</summary>
    public SortedDictionary<AssignmentKey, AssignmentItem> Wanted()
    {
        SortedDictionary<AssignmentKey, AssignmentItem> wanted = new(_others);
        foreach (AssignmentItem item in SentAssignments.ItemsOf(_assigned.Keys.Select(Sent))) wanted[item.Key] = item;
        foreach (TaskAssignment task in _assigned.Values.Where(task => !HasEnded(task.TaskId)))
        {
            foreach (SecretReference reference in task.Template.Container.Secrets)
            {
                if (_files.TryGetValue(reference.Id, out SecretRecord? file)) wanted[AssignmentKey.Of(file.Id)] = AssignmentItem.Of(file);
            }
        }

        return wanted;
    }

    private bool HasEnded(TaskId taskId) => _observed.TryGetValue(taskId, out TaskStatus? status) && status.State.IsTerminal();

    private void Changed()
    {
        _version++;
        if (!IsConnected || _held is null || _isChanged) return;
        _isChanged = true;
        Later(_session, () =>
        {
            if (_isChanged) Tell(_session, Bring(_held));
        });
    }

    private void Hear(long session, AgentMessage message) => Later(session, () =>
    {
        switch (message)
        {
            case AgentMessage.Heartbeat:
                Heartbeats++;
                Tell(session, ManagerMessage.HeartbeatAcknowledgement.Instance);
                break;
            case AgentMessage.Statuses statuses when HasLeader:
                foreach (TaskStatusUpdate update in statuses.Updates) Observe(update);
                Tell(session, new ManagerMessage.StatusAcknowledgement(statuses.Sequence));
                break;
            case AgentMessage.Inventory inventory:
                Tell(session, Bring(inventory.Items.ToDictionary(item => item.Key, item => item.Digest)));
                break;
        }
    });

    private void Observe(TaskStatusUpdate update)
    {
        if (!_assigned.TryGetValue(update.TaskId, out var assigned)) return;
        if (_observed.TryGetValue(update.TaskId, out TaskStatus? before))
        {
            if (before.State == TaskState.Orphaned) return; // given up: that stands
            Invariant.Check(update.Status.State >= before.State, $"task {update.TaskId} went from {before.State} back to {update.Status.State}");
            Invariant.Check(
                !before.State.IsTerminal() || update.Status.State == before.State,
                $"task {update.TaskId} ended as {before.State} and again as {update.Status.State}");
        }

        bool endsNow = update.Status.State.IsTerminal() && !HasEnded(update.TaskId);
        _observed[update.TaskId] = update.Status;
        if (endsNow && !assigned.Template.Container.Secrets.IsEmpty) Changed();
    }

    private ManagerMessage.Assignments Bring(Dictionary<AssignmentKey, UInt128> held, bool isComplete = false)
    {
        SortedDictionary<AssignmentKey, AssignmentItem> wanted = Wanted();
        UInt128 digest = SentAssignments.DigestOf(wanted.Values);
        if (CorruptsNextDelta && !isComplete)
        {
            digest ^= UInt128.One;
            CorruptsNextDelta = false;
        }

        AssignmentItem[] put = [.. wanted.Values.Where(item => !held.TryGetValue(item.Key, out UInt128 known) || known != item.Digest)];
        AssignmentKey[] removed = [.. held.Keys.Where(key => !wanted.ContainsKey(key)).Order()];
        (_held, _isChanged) = (DigestsOf(wanted), false);
        return SentAssignments.Message(Incarnation, _version, isComplete, put, removed, digest);
    }

    private static Dictionary<AssignmentKey, UInt128> DigestsOf(SortedDictionary<AssignmentKey, AssignmentItem> items) =>
        items.ToDictionary(item => item.Key, item => item.Value.Digest);

    private TaskAssignment Sent(TaskId taskId) =>
        _assigned[taskId] with { ObservedState = _observed.TryGetValue(taskId, out TaskStatus? s) ? s.State : TaskState.Assigned };

    private void Tell(long session, ManagerMessage message) => Later(session, () => _agent.Give(new AgentEvent.Received(session, message)));

    private void Cut(long session)
    {
        if (session == 0 || session != _session) return;
        _session = 0;
        _scheduler.Schedule(TimeSpan.Zero, () => _agent.Give(new AgentEvent.SessionClosed(session)));
    }

    private void Later(long session, Action action) => _scheduler.Schedule(Latency, () =>
    {
        if (session == _session) action();
    });
}
