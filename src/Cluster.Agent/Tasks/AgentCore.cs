using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Volumes;
using Cluster.Api.Codec;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// The agent's decision logic, free of I/O, clocks and randomness: <see cref="Handle"/> takes one event and returns the
/// changes to store and the effects to carry out. One thread owns it. Invariants: a reported state never decreases; a
/// task has one operation at a time; a container without an assignment is removed only after this node has verified a
/// manager's assignment set by its digest.
/// </summary>
public sealed class AgentCore
{
    private readonly StepBuilder _step = new();
    private readonly StatusReporter _reporter = new();
    private readonly SessionTracker _session = new();
    private readonly SecretStore _secrets = new();
    private readonly NodeId _self;
    private readonly AssignmentStore _assignments;
    private readonly TaskStore _store;
    private readonly TaskController _machine;
    private readonly TaskAdopter _adopter;
    private readonly NetworkReconciler _networks;
    private readonly VolumeController _volumes;
    private IReadOnlyList<Model.Volumes.VolumeAssignment> _volumeAssignments = [];

    /// <param name="state">The stored state. If it was lost, it is empty, and the machine's containers are adopted as
    /// assignments arrive.</param>
    public AgentCore(AgentCoreOptions options, AgentState state)
    {
        _store = new TaskStore(_step, _reporter);
        _self = options.NodeId;
        _volumes = new VolumeController(options, _store, _step);
        _machine = new TaskController(options, _secrets, _store, _step) { Volumes = _volumes, Restarter = new(_store, _secrets, _volumes) };
        _assignments = new AssignmentStore(state);
        AssignVolumes();
        _volumes.RestorePromises(state);
        _adopter = new TaskAdopter(_store, _machine, state);
        _networks = new NetworkReconciler(_store, _machine, _step);
        foreach (StoredStatus stored in state.Statuses)
        {
            if (_assignments.Find(stored.TaskId) is not { } assignment) continue;

            // A stored assignment counts as accepted: the agent may have crashed before it stored that status.
            TaskStatus status =
                stored.Status.State < TaskState.Accepted ? stored.Status with { State = TaskState.Accepted, Message = "accepted" } : stored.Status;
            _store.Add(new StoredTask(stored.TaskId, assignment, status));
            _reporter.Add(stored.TaskId);
        }

        if (state.Version > 0) TellNetworks();
    }

    /// <summary>When <see cref="AgentEvent.TimeElapsed"/> is next due. Null if no timer is pending.</summary>
    public ClusterTime? NextWake => Earlier(
        Earlier(_machine.NextWake, _session.NextWake),
        Earlier(Earlier(_networks.NextWake, _volumes.NextWake), _session.IsOpen ? _reporter.NextSendAt : null));

    /// <summary>
    /// The tasks that may legitimately have resources on this machine: assigned ones, and those being removed.
    /// </summary>
    public IReadOnlyList<TaskId> Owned => [.. _store.All.Select(task => task.Id)];

    /// <summary>The last known assignments of the <see cref="Owned"/> tasks.</summary>
    public IReadOnlyList<TaskAssignment> Assigned => [.. _store.All.Select(task => task.Assignment).OfType<TaskAssignment>()];

    /// <summary>The <see cref="Assigned"/> tasks, each with its state on this node.</summary>
    public IEnumerable<(TaskAssignment Task, TaskStatus Status)> Statuses =>
        _store.All.Where(task => task.Assignment is not null).Select(task => (task.Assignment!, task.Status));

    /// <summary>The tasks that can take new connections. Null until the machine's containers are known.</summary>
    public IReadOnlyList<TaskId>? ReadyTasks =>
        _machine.IsAdopted ? [.. _store.All.Where(static task => task.Status.IsReady && !task.IsEnding).Select(static task => task.Id)] : null;

    /// <summary>The tasks that pass their primary check.</summary>
    public IReadOnlyList<TaskId> Primaries =>
        [.. _store.All.Where(static task => task.Status.IsPrimary && !task.IsEnding).Select(static task => task.Id)];

    /// <summary>
    /// Every task on this node is terminal, the managers have acknowledged that, and no volume is half moved.
    /// </summary>
    public bool IsIdle => _reporter.IsEmpty && _store.All.All(task => task.IsTerminal) && !_volumes.IsNeeded;

    /// <summary>Whether a volume has yet to move away from this node, provided that the node is drained.</summary>
    public bool IsMovingVolumes => _volumes.IsMovingOut;

    /// <summary>Whether a shutdown of the machine should begin with <see cref="AgentEvent.MachineStopping"/>.</summary>
    public bool NeedsFinalSync => _machine.IsAdopted && _volumes.HasPrimaries;

    /// <summary>The keys of all assignments, sorted.</summary>
    public IEnumerable<AssignmentKey> Held => _assignments.Keys;

    /// <summary>Whether a manager's digest has confirmed the assignments since this agent started.</summary>
    public bool IsVerified => _adopter.IsVerified;

    /// <summary>This node's duties for volumes. Null unless <see cref="IsVerified"/>.</summary>
    public IReadOnlyList<Model.Volumes.VolumeAssignment>? VolumeAssignments => IsVerified ? _volumeAssignments : null;

    /// <summary>Returns the hello for the next session.</summary>
    public SessionHello Hello(NodeDescription description) => new(
        WithAssignedEncryption(description), _assignments.Incarnation, _assignments.Version,
        _session.Mismatches >= MismatchLimit ? UInt128.Zero : _assignments.Digest);

    /// <summary>Lets managers that were restored from an older backup keep the traffic encrypted.</summary>
    private NodeDescription WithAssignedEncryption(NodeDescription description) =>
        description.Encryption is { } report && _assignments.EncryptsTraffic
            ? description with { Encryption = report with { EncryptingIncarnation = _assignments.Incarnation } }
            : description;

    /// <summary>
    /// Returns a task's last status, or null if the task is unknown. For tests and the local debug call.
    /// </summary>
    public TaskStatus? StatusOf(TaskId taskId) => _store.Find(taskId)?.Status;

    /// <param name="now">Must not be earlier than in any previous call.</param>
    public AgentStep Handle(AgentEvent happened, ClusterTime now)
    {
        _machine.FireTimers(now);
        switch (happened)
        {
            case AgentEvent.MachineListed listed:
                _adopter.MachineListed(listed.Tasks, _assignments, now);
                break;
            case AgentEvent.SessionOpened opened:
                if (_session.IsOpen) EndSession();
                if (_session.Open(opened.Session, opened.Welcome, now)) _reporter.SessionOpened();
                _machine.LeaderOrdersRestarts = opened.Welcome.FeatureLevel >= FeatureLevels.Fourth;
                break;
            case AgentEvent.SessionClosed closed when closed.Session == _session.Current:
                EndSession();
                break;
            case AgentEvent.Received received when received.Session == _session.Current && _session.IsOpen:
                _session.Heard(now);
                Receive(received.Message, now);
                break;
            case AgentEvent.OperationEnded ended when _store.Find(ended.TaskId) is { } task:
                _machine.OperationEnded(task, ended.OperationId, ended.Outcome, now);
                break;
            case AgentEvent.VolumeOperationEnded ended:
                _volumes.Ended(ended, now);
                break;
            case AgentEvent.VolumeProgressed progress:
                _volumes.Progressed(progress);
                break;
            case AgentEvent.DatagramReceived datagram:
                _volumes.Received(datagram.Payload, now);
                break;
            case AgentEvent.MachineStopping stopping:
                _volumes.BeginFinalSync(stopping, now);
                break;
            case AgentEvent.NetworksReconciled reconciled:
                _networks.Ended(reconciled.Error, now);
                break;
            case AgentEvent.NetworksDoubted:
                _networks.Doubt();
                break;
        }

        if (_secrets.TakeChanged()) _machine.SecretsChanged(now);
        _networks.Advance(_adopter, now);
        _machine.FollowVolumes(now);
        _machine.DrainGates(now);
        KeepSession(now);
        if (_volumes.TakeReport(_session.IsOpen && _machine.IsAdopted, now) is { } report) Send(report);
        return _step.Take();
    }

    private void AssignVolumes()
    {
        _volumeAssignments = _assignments.Volumes();
        _volumes.Assign(_volumeAssignments);
    }

    private void EndSession()
    {
        _session.Close();
        _reporter.SessionClosed();
        _volumes.SessionClosed();
    }

    private void GiveUpSession(string reason)
    {
        _step.Do(new AgentEffect.CloseSession(_session.Current, reason));
        EndSession();
    }

    private void Receive(ManagerMessage message, ClusterTime now)
    {
        switch (message)
        {
            case ManagerMessage.Assignments assignments:
                ReceiveAssignments(assignments, now);
                break;
            case ManagerMessage.StatusAcknowledgement acknowledgement:
                _reporter.Acknowledge(acknowledgement.Sequence);
                _machine.StatusesAcknowledged(now);
                break;
            case ManagerMessage.HeartbeatAcknowledgement { HeartbeatPeriod: { } period }:
                _session.ChangePeriod(period, now);
                break;
            case ManagerMessage.VolumeAnswer answer:
                _volumes.Answered(answer, now);
                break;
            case ManagerMessage.InventoryRequest:
                SendInventory();
                break;
        }
    }

    private void ReportAll()
    {
        foreach (StoredTask task in _store.All.Where(task => !task.IsLeaving)) _reporter.Add(task.Id);
    }

    private void KeepSession(ClusterTime now)
    {
        if (_session.IsSilent(now)) GiveUpSession("the manager sent nothing for three heartbeat periods");
        if (_volumes.TakeOverdue(now)) GiveUpSession("the manager has not renewed the leases of volumes in time");
        if (!_session.IsOpen) return;
        if (_session.TakeHeartbeat(now)) Send(AgentMessage.Heartbeat.Instance);
        while (_reporter.TakeBatch(now, ReportedStatusOf) is { } batch) Send(batch);
    }

    /// <summary>Returns null for a task that is no longer assigned, or whose end is reported after the reboot.</summary>
    private TaskStatus? ReportedStatusOf(TaskId taskId) =>
        _store.Find(taskId) is { IsLeaving: false } task && !TaskController.IsReportDeferred(task) ? task.Status : null;

    private void Send(AgentMessage message) => _step.Do(new AgentEffect.Send(_session.Current, message));

    internal static ClusterTime? Earlier(ClusterTime? a, ClusterTime? b) => a is null ? b : b is null ? a : a.Value < b.Value ? a : b;

    // Receives assignments from the managers and passes them to the other components.

    /// <summary>
    /// After this many consecutive changes that do not match the manager's digest, the complete set is requested.
    /// </summary>
    private const int MismatchLimit = 2;

    /// <summary>
    /// A longer inventory would exceed the manager's message limit, so the complete set is requested instead.
    /// </summary>
    private const int InventoryLimit = 50_000;

    private bool _areNetworksTold;

    private void ReceiveAssignments(ManagerMessage.Assignments message, ClusterTime now)
    {
        if ((message.Incarnation, message.Version).CompareTo((_assignments.Incarnation, _assignments.Version)) < 0)
        {
            GiveUpSession($"the manager sent assignments of version {message.Version} (incarnation {message.Incarnation}) to a node that has seen "
                + $"version {_assignments.Version} (incarnation {_assignments.Incarnation})");
            return;
        }

        bool isOtherHistory = message.Incarnation != _assignments.Incarnation;
        if (TryApply(message) is not { } change) return;
        _session.Mismatches = 0;
        if (change.IsMoved) _step.Persist(new AgentStateChange.Position(message.Incarnation, message.Version));
        foreach (AssignmentKey removed in change.Removed) _step.Persist(new AgentStateChange.RemoveItem(removed));
        foreach (PackedItem put in change.Put) _step.Persist(new AgentStateChange.PutItem(put));
        TakeSecrets(change);
        if (change.HasOtherVolumes) AssignVolumes();
        if (change.HasOtherNetworks || !_areNetworksTold) TellNetworks();
        foreach (AssignmentKey removed in change.Removed.Where(key => key.Kind == AssignmentKind.Task)) _adopter.Leave(new TaskId(removed.Id), now);
        if (change.Tasks.Any(task => _store.Find(task.TaskId)?.Assignment is { } held && held.IsFirewalled != task.IsFirewalled))
            _networks.Doubt();
        foreach (TaskAssignment task in change.Tasks) _adopter.Assign(task, _reporter, now);

        // A new incarnation's state may be older than what was acknowledged. Report only now: the manager ignored these
        // tasks' statuses until it had assigned them again.
        if (isOtherHistory) ReportAll();
        _adopter.Verified(_assignments, now);
    }

    /// <summary>Returns null if the message was not applied; the failure has then been handled.</summary>
    private AssignmentChange? TryApply(ManagerMessage.Assignments message)
    {
        try
        {
            if (_assignments.TryApply(message) is { } change) return change;
        }
        catch (CodecException e)
        {
            GiveUpSession($"the manager sent a malformed message: {e.Message}");
            return null;
        }

        if (++_session.Mismatches < MismatchLimit && !message.IsComplete)
        {
            SendInventory();
            return null;
        }

        _session.Mismatches = MismatchLimit;
        GiveUpSession("the manager's assignments do not match the digest that it sent");
        return null;
    }

    private void SendInventory()
    {
        if (_assignments.Count <= InventoryLimit)
        {
            Send(new AgentMessage.Inventory(_assignments.Inventory()));
            return;
        }

        _session.Mismatches = MismatchLimit;
        GiveUpSession("this node has too many assignments to compare them, and requests all of them again");
    }

    private void TakeSecrets(AssignmentChange change)
    {
        bool mayChangeSites =
            change.Secrets.Count > 0 || change.Removed.Any(static key => key.Kind == AssignmentKind.Secret);
        bool hadSites = mayChangeSites && _secrets.OfSites.Count > 0;
        bool areDropped = false;
        foreach (AssignmentKey removed in change.Removed.Where(key => key.Kind == AssignmentKind.Secret))
            areDropped |= _secrets.Remove(new SecretId(removed.Id));
        foreach (StoredSecret file in change.Secrets) areDropped |= _secrets.Put(file.Id, file.Content);
        if (mayChangeSites && _secrets.OfSites is var sites && (hadSites || sites.Count > 0))
            _step.Do(new AgentEffect.ApplySiteSecrets(sites));
        if (areDropped) _step.Do(AgentEffect.ForgetSecrets.Instance);
    }

    /// <summary>
    /// Call only after a manager has sent the networks, now or before the restart: an empty table would remove networks
    /// that containers use.
    /// </summary>
    private void TellNetworks()
    {
        _areNetworksTold = true;
        _step.Do(new AgentEffect.ApplyNetworks(_assignments.Networks(_self)));
    }
}

public sealed record AgentCoreOptions
{
    public required NodeId NodeId { get; init; }

    /// <summary>Used in templates, like the node id and the architecture.</summary>
    public string Os { get; init; } = "linux";

    public string Architecture { get; init; } = "";

    /// <summary>The privileges that this node allows containers, regardless of what the managers assign.</summary>
    public ValueList<string> Allowed { get; init; } = [];

    /// <summary>
    /// The maximum number of concurrent starts across all tasks, and of concurrent removals. Throughput stops growing
    /// at about twice the number of cores.
    /// </summary>
    public int ParallelStarts { get; init; } = 4;

    /// <summary>
    /// Much higher, because a preparation may wait indefinitely for its image and must not block the others.
    /// </summary>
    public int ParallelPreparations => 16 * ParallelStarts;

    /// <summary>The time that the agent waits after a number of failures in a row.</summary>
    internal static TimeSpan RetryDelay(int failures) =>
        BackOff.After(failures, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));
}

/// <summary>
/// The result of one event. <paramref name="Changes"/> must be durable before any of the <paramref name="Effects"/> is
/// carried out: anything reported to a manager must survive a crash of this machine.
/// </summary>
public sealed record AgentStep(IReadOnlyList<AgentStateChange> Changes, IReadOnlyList<AgentEffect> Effects);

/// <summary>Collects the changes and effects of the current event.</summary>
internal sealed class StepBuilder
{
    private readonly List<AgentStateChange> _changes = [];
    private readonly List<AgentEffect> _effects = [];

    public void Persist(AgentStateChange change) => _changes.Add(change);

    public void Do(AgentEffect effect) => _effects.Add(effect);

    public AgentStep Take()
    {
        AgentStep step = new([.. _changes], [.. _effects]);
        _changes.Clear();
        _effects.Clear();
        return step;
    }
}
