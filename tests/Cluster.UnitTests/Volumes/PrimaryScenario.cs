using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Agent;
using Cluster.UnitTests.Agent;

namespace Cluster.UnitTests.Volumes;

/// <summary>
/// An agent that runs task 1 on a replicated volume, and task 2 without one. The scenario plays its disk, and a leader
/// with one replica.
/// </summary>
internal sealed class PrimaryScenario
{
    public const string Volume = "data";

    public static readonly VolumeAssignment Duty = new(new(7), Volume, Epoch: 1, VolumeDuty.Write)
    {
        IsLeased = true,
        Every = TimeSpan.FromHours(1),
    };

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(50);

    private readonly List<VolumeSnapshot> _snapshots = [];
    private CopyStamp _replicated;

    public PrimaryScenario(LeaseTerms terms = default)
    {
        Terms = terms;
        Node.Agent.Asked += Perform;
        Node.Agent.Said += Answer;
        Node.Manager.Put(AssignmentItem.Of(Duty));
        Node.Manager.Assign(new AssignmentBuilder(2).Slot(2).Build());
        Node.AssignAndRun(TaskWithVolume(1));
    }

    public AgentScenario Node { get; } = AgentScenario.Connected();

    public LeaseTerms Terms { get; set; }

    public bool LeaderAnswers { get; set; } = true;

    public bool ReplicaFetches { get; set; } = true;

    public bool IsReplicaDown { get; set; }

    public bool IsDiskFull { get; set; }

    /// <summary>The last report that the leader has answered.</summary>
    public VolumeStatus? Reported { get; private set; }

    /// <summary>The snapshots that were begun while task 1 had no process.</summary>
    public List<string> SnapshotsAfterStop { get; } = [];

    public IReadOnlyList<GuardedTask> Guarded { get; private set; } = [];

    public List<FinalSyncResult> Results { get; } = [];

    public static TaskAssignment TaskWithVolume(int number)
    {
        Mount mount = new()
        {
            Type = MountType.Volume,
            Source = Volume,
            Target = "/data",
        };
        return new AssignmentBuilder(number).With(container => container with { Mounts = [mount] }).Build();
    }

    public bool Runs(int task) => Node.ContainerState(task) == RuntimeTaskState.Running;

    public void ShutDown(params string[] standaloneVolumes) =>
        Node.Agent.Give(new AgentEvent.MachineStopping { StandaloneVolumes = [.. standaloneVolumes] });

    private void Perform(AgentEffect effect)
    {
        switch (effect)
        {
            case AgentEffect.StartVolumeOperation start:
                Start(start.Operation);
                break;
            case AgentEffect.GuardTasks guard:
                Guarded = guard.Tasks;
                break;
            case AgentEffect.FinalSyncEnded ended:
                Results.AddRange(ended.Results);
                break;
        }
    }

    private void Start(VolumeOperation operation)
    {
        string? error = IsDiskFull && operation.Action == VolumeAction.Take ? "no space left on device" : null;
        if (operation.Action == VolumeAction.Take && error is null)
        {
            _snapshots.Add(new(Volume, operation.Snapshot, Node.Queue.Now.ToUtc(), SizeBytes: 1));
            if (!Runs(1))
            {
                SnapshotsAfterStop.Add(operation.Snapshot);
            }
        }

        VolumeListing listing = new(Exists: true, CanSnapshot: true, [.. _snapshots]);
        Later(new AgentEvent.VolumeOperationEnded(Duty.Id, error, listing));
    }

    private void Answer(long session, AgentMessage message)
    {
        if (!LeaderAnswers || message is not AgentMessage.VolumeReport report)
        {
            return;
        }

        VolumeStatus status = report.Volumes.Single();
        Reported = status;
        VolumeAdvice advice = new(Duty.Id, status.Epoch)
        {
            RenewsLease = true,
            LeaseTerms = Terms,
            Newest = status.Newest,
            WantsSnapshot = status.Newest == _replicated,
            AreReplicasDown = IsReplicaDown,
        };
        if (ReplicaFetches && !IsReplicaDown)
        {
            _replicated = status.Newest;
        }

        Later(new AgentEvent.Received(session, new ManagerMessage.VolumeAnswer(report.Sequence, [advice])));
    }

    private void Later(AgentEvent happened) => Node.Queue.Schedule(Latency, () => Node.Agent.Give(happened));
}
