using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Store;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Testing.Control;

/// <summary>
/// A control plane without consensus: a state, its control loops, a clock that the test moves, and words for what happens in tests. Every
/// transaction is sealed and noted as the sequencer would.
/// </summary>
public sealed class ControlScene
{
    public static readonly ClusterTime Start = new(new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).Ticks);

    /// <param name="featureLevel">Managers that come later have to say that they can read it.</param>
    public ControlScene(int seed = 1, ControlLoopOptions? options = null, int? featureLevel = null)
    {
        Loops = new ControlLoops(options);
        Random = new Random(seed);
        Change(t => t.Put(new ClusterRecord
        {
            Id = new(Ids.Next()),
            Root = new RootAuthority([], []),
            JoinSecrets = new JoinSecrets(11, 22),
            FeatureLevel = featureLevel ?? FeatureLevels.Supported,
        }));
    }

    /// <summary>Looks at each transaction before it is sealed, in all scenes.</summary>
    public static Action<WorkingTransaction>? Sealing { get; set; }

    public StoreSnapshot State { get; private set; } = StoreSnapshot.Empty;

    public ClusterTime Now { get; private set; } = Start;

    /// <summary>How far <see cref="Now"/> is ahead of the leader's wall clock.</summary>
    public TimeSpan ClockLead { get; set; }

    public ControlLoops Loops { get; }

    public CountingIds Ids { get; } = new();

    public Random Random { get; }

    /// <summary>The changes of the last pass that was not empty.</summary>
    public IReadOnlyList<Change> LastPass { get; private set; } = [];

    public ReconcileResult LastDecision { get; private set; }

    /// <summary>A transaction of somebody else.</summary>
    public void Change(Action<WorkingTransaction> body)
    {
        WorkingTransaction transaction = new(State, Now) { WallClock = Now + -ClockLead };
        body(transaction);
        Seal(transaction);
    }

    /// <summary>As when all managers can read what this feature level brings: scenes begin at the first.</summary>
    public void RaiseTo(int level) => Change(t => t.Put(t.Cluster! with { FeatureLevel = level }));

    /// <summary>A command; a refusal fails the test.</summary>
    public T Do<T>(Func<WorkingTransaction, Result<T>> command)
    {
        Result<T> result = default;
        Change(t => result = command(t));
        return result.Value;
    }

    /// <summary>A command that must be refused, without having written anything.</summary>
    public ClusterError Refuses<T>(Func<WorkingTransaction, Result<T>> command)
    {
        WorkingTransaction transaction = new(State, Now) { WallClock = Now + -ClockLead };
        ClusterError? error = command(transaction).Error;
        return error is not null && transaction.IsEmpty ? error : throw new InvalidOperationException(
            error is null ? "the command was carried out" : $"refused, but something was written: {error.Message}");
    }

    /// <summary>One pass; whether it wrote something.</summary>
    public bool Pass()
    {
        WorkingTransaction transaction = new(State, Now) { WallClock = Now + -ClockLead };
        LastDecision = Loops.Run(transaction, Ids, Random);
        if (transaction.IsEmpty) return false;
        LastPass = transaction.Changes;
        Seal(transaction);
        return true;
    }

    /// <summary>Passes until nothing is left to do now.</summary>
    public void Settle()
    {
        for (int i = 0; i < 1_000; i++)
        {
            if (!Pass() && !LastDecision.MoreWork) return;
        }

        throw new InvalidOperationException("the control loops do not come to rest");
    }

    /// <summary>Lets time pass while nobody leads.</summary>
    public void Sleep(TimeSpan span) => Now += span;

    /// <summary>Lets time pass, with a pass whenever the loops asked for one.</summary>
    public void Advance(TimeSpan span)
    {
        ClusterTime until = Now + span;
        Settle();
        while (LastDecision.NextWake is { } wake && wake <= until)
        {
            Now = wake > Now ? wake : Now;
            Settle();
            if (LastDecision.NextWake is { } next && next <= Now) Now += TimeSpan.FromMilliseconds(1);
        }

        Now = until;
        Settle();
    }

    /// <summary>Named as its host, or by the control loops when another node has the name.</summary>
    public NodeId AddNode(string hostname = "w", Resources? resources = null, Labels? labels = null, NodeRole role = NodeRole.Worker)
    {
        NodeId id = new(Ids.Next());
        Change(t => t.Put(new NodeRecord
        {
            Id = id,
            Spec = new NodeSpec { Name = t.FindNodeByName(hostname) is null ? hostname : "", Role = role, Labels = labels ?? Labels.Empty },
            Description = new NodeDescription
            {
                Hostname = hostname,
                Os = "linux",
                Architecture = "amd64",
                Resources = resources ?? new(8_000_000_000, 16L << 30),
                TunnelKeys = [new TunnelKey(0, id.Value, 4790)],
            },
            Status = new NodeStatus { State = NodeState.Ready, Since = Now },
            Certificate = new NodeCertificate([.. BitConverter.GetBytes((ulong)id.Value)], [], role),
        }));
        return id;
    }

    public ServiceId AddService(string name, int replicas, Func<ServiceSpec, ServiceSpec>? change = null)
    {
        ServiceSpec spec = new() { Name = name, Replicas = replicas, Container = new ContainerSpec { Image = "lab/web:1" } };
        return Do(t => ServiceCommands.Create(t, change is null ? spec : change(spec), Ids)).Id;
    }

    public void Scale(ServiceId service, int replicas) => Update(service, spec => spec with { Replicas = replicas });

    /// <summary>Another spec, made from the present one.</summary>
    public ServiceRecord Update(ServiceId service, Func<ServiceSpec, ServiceSpec> change)
    {
        ServiceRecord present = State.GetService(service)!;
        return Do(t => ServiceCommands.Update(t, service, present.Meta.Version, change(present.Spec)));
    }

    public ServiceRecord UpdateImage(ServiceId service, string image) =>
        Update(service, spec => spec with { Container = spec.Container with { Image = image } });

    public ServiceRecord Rollback(ServiceId service) => Do(t => ServiceCommands.Rollback(t, service, t.GetService(service)!.Meta.Version));

    public void SetNode(NodeId id, Func<NodeRecord, NodeRecord> change) => Change(t => t.Put(change(t.GetNode(id)!)));

    public void SetState(NodeId id, NodeState state) => SetNode(id, n => n with { Status = n.Status with { State = state, Since = Now } });

    public void Drain(NodeId id) => SetNode(id, n => n with { Spec = n.Spec with { Availability = NodeAvailability.Drain } });

    public void Report(TaskRecord task, TaskState state, string error = "") =>
        Change(t => TaskStatusUpdates.Apply(t, task.NodeId, [new(task.Id, new TaskStatus { State = state, Error = error })]));

    /// <summary>Every ready node's agent does what it is told, until nothing changes at the present time.</summary>
    public void AgentsObey()
    {
        for (int i = 0; i < 100; i++)
        {
            Settle();
            List<TaskRecord> open =
                [.. State.Tasks.Where(t => State.GetNode(t.NodeId) is { Status.State: NodeState.Ready } && AgentGoal(t) > t.Status.State)];
            if (open.Count == 0) return;
            foreach (TaskRecord task in open) Report(task, AgentGoal(task));
        }

        throw new InvalidOperationException("agents and control loops do not come to rest");
    }

    public IReadOnlyList<TaskRecord> TasksOf(ServiceId service) => [.. State.TasksOfService(service)];

    /// <summary>The current task of each slot, by slot.</summary>
    public IReadOnlyList<TaskRecord> CurrentOf(ServiceId service) =>
        [.. State.TasksOfService(service).Where(t => t.DesiredState <= TaskState.Running)];

    public TaskRecord Task(TaskId id) => State.GetTask(id)!;

    /// <summary>Where an agent brings a task that is left alone.</summary>
    public static TaskState AgentGoal(TaskRecord task)
    {
        if (task.Status.State < TaskState.Assigned || task.Status.State.IsTerminal()) return task.Status.State;
        return task.AssignedState switch
        {
            TaskState.Ready or TaskState.Complete => TaskState.Ready,
            TaskState.Running => TaskState.Running,
            _ => TaskState.Shutdown,
        };
    }

    private void Seal(WorkingTransaction transaction)
    {
        if (transaction.IsEmpty) return;
        Sealing?.Invoke(transaction);
        ulong previous = State.Version;
        State = transaction.Seal();
        Loops.OnEvent(previous, State.Version, transaction.Changes);
    }
}
