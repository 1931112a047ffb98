using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Members;

/// <summary>Four nodes and a network, with agents whose tasks need some seconds to become ready.</summary>
internal sealed class MemberScene
{
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(5);

    private readonly VolumeSupervisor _volumes = new();

    public MemberScene(int nodes = 4, int? featureLevel = null)
    {
        Control = new(featureLevel: featureLevel);
        foreach (int number in Enumerable.Range(1, nodes))
        {
            NodeId id = Control.AddNode($"w{number}");
            int level = featureLevel is null ? FeatureLevels.Supported : 0;
            Control.SetNode(id, node =>
                node with
                {
                    Description = node.Description with { CopiesVolumes = true, FeatureLevel = level },
                }
            );
        }

        Control.Do(tx => NetworkCommands.Create(tx, new() { Name = "net" }, Control.Ids));
    }

    public ControlScene Control { get; }

    /// <summary>Selects the tasks that fail their readiness check.</summary>
    public Predicate<TaskRecord> IsBroken { get; set; } = static _ => false;

    public Predicate<TaskRecord> IsPrimary { get; set; } = static _ => false;

    /// <summary>Selects the tasks whose image has not arrived yet.</summary>
    public Predicate<TaskRecord> IsPulling { get; set; } = static _ => false;

    /// <summary>The fewest ready tasks of all services at any moment since it was reset.</summary>
    public int FewestReady { get; set; } = int.MaxValue;

    /// <summary>The names of the tasks that were running and were stopped, in order.</summary>
    public List<string> Stopped { get; } = [];

    public static ServiceSpec WithHostNames(ServiceSpec spec) =>
        spec with
        {
            Container = spec.Container with { Hostname = spec.Name + "-{{.Task.Slot}}" },
            Networks = [new("net", default, [])],
        };

    public static ServiceSpec WithData(ServiceSpec spec)
    {
        Mount data = new()
        {
            Type = MountType.Volume,
            Source = spec.Name + "-{{.Task.Slot}}",
            Target = "/data",
        };
        return WithHostNames(spec with { Container = spec.Container with { Mounts = [data] } });
    }

    public static ServiceSpec WithPrimaryCheck(ServiceSpec spec) =>
        WithData(
            spec with
            {
                Container = spec.Container with { PrimaryCheck = new() { Test = ["HTTP", "8008/primary"] } },
            }
        );

    /// <summary>Creates a service, and lets it start.</summary>
    public ServiceId Start(string name, int replicas, Func<ServiceSpec, ServiceSpec> change)
    {
        ServiceId id = Control.AddService(name, replicas, change);
        Run(30);
        FewestReady = int.MaxValue;
        return id;
    }

    public ServiceRecord Service(ServiceId id) => Control.State.GetService(id)!;

    /// <summary>The oldest task of the slot that is meant to run.</summary>
    public TaskRecord Task(ServiceId service, int slot) =>
        Control.CurrentOf(service).Where(task => task.Slot == slot).MinBy(static task => task.Meta.CreatedVersion)!;

    public NetworkAddress[] AddressesOf(ServiceId service) =>
        [.. Control.CurrentOf(service).Select(static task => Assert.Single(task.Addresses).Address)];

    public string HoldOf(ServiceId service) => string.Concat(Control.TasksOf(service).Select(static task => task.Hold));

    public TaskEndpoint EndpointOf(TaskRecord task) => (TaskEndpoint)EndpointItems.Of(Control.State, task.Id)!.Content;

    public void Activate(NodeId node) =>
        Control.SetNode(node, static one =>
            one with
            {
                Spec = one.Spec with { Availability = NodeAvailability.Active },
            }
        );

    public void Run(int seconds)
    {
        for (int second = 0; second < seconds; second++)
        {
            Control.Advance(TimeSpan.FromSeconds(1));
            Observe();
            foreach (TaskRecord task in Control.State.Tasks.Where(IsHeard).ToArray())
            {
                Control.Change(tx => TaskStatusUpdates.Apply(tx, task.NodeId, [new(task.Id, NextStatus(task))]));
            }

            ReportVolumes();
            Control.Settle();
            Observe();
        }
    }

    private bool IsHeard(TaskRecord task) =>
        !task.Status.State.IsTerminal() && Control.State.GetNode(task.NodeId) is { Status.State: NodeState.Ready };

    private void Observe()
    {
        FewestReady = Math.Min(FewestReady, Control.State.Tasks.Count(task => task.IsReady && IsHeard(task)));
        AttachedAddress[] used =
        [
            .. Control
                .State.Tasks.Where(static task => !task.Status.State.IsTerminal())
                .SelectMany(static task => task.Addresses),
        ];
        Assert.Equal(used.Length, used.Distinct().Count());
    }

    private TaskStatus NextStatus(TaskRecord task)
    {
        TaskState goal = ControlScene.AgentGoal(task);
        if (goal == TaskState.Shutdown && task.Status.State == TaskState.Running)
        {
            Stopped.Add($"{Service(task.ServiceId).Spec.Name}.{task.Slot}");
        }

        if (goal <= TaskState.Running && task.Status.State <= TaskState.Preparing && IsPulling(task))
        {
            return new() { State = TaskState.Preparing };
        }

        if (goal != TaskState.Running)
        {
            return new() { State = goal };
        }

        bool hasStarted = task.Status.State == TaskState.Starting && Control.Now - task.Status.Since >= StartTime;
        bool runs = task.Status.State == TaskState.Running || (hasStarted && !IsBroken(task));
        return new()
        {
            State = runs ? TaskState.Running : TaskState.Starting,
            StatedCause = runs && !IsBroken(task) ? TaskCause.Healthy : TaskCause.NotReady,
            IsPrimary = runs && IsPrimary(task),
        };
    }

    private void ReportVolumes()
    {
        foreach (NodeRecord node in Control.State.Nodes.Where(static node => node.Status.State == NodeState.Ready))
        {
            VolumeStatus[] statuses =
            [
                .. Control
                    .State.Volumes.Select(volume => VolumeDuties.Of(volume, node.Id))
                    .OfType<VolumeAssignment>()
                    .Select(duty => new VolumeStatus(duty.Id, duty.Epoch, duty.Duty)
                    {
                        IsDone = true,
                        Copy = new(new(duty.Epoch, Control.Now.Ticks), Control.Now),
                    }),
            ];
            Control.Do(tx => _volumes.Take(tx, node.Id, statuses));
        }
    }
}
