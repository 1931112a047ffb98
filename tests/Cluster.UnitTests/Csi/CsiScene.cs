using Cluster.Control.Csi;
using Cluster.Model.Csi;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;

namespace Cluster.UnitTests.Csi;

/// <summary>A control plane whose nodes have a driver, with calls that go straight to a <see cref="FakeStorage"/>.</summary>
internal sealed class CsiScene(int seed = 1, bool needsAttach = true)
{
    public const CsiFeatures Everything = CsiFeatures.Controller | CsiFeatures.Expand | CsiFeatures.ExpandInUse | CsiFeatures.Snapshots;

    public ControlScene Scene { get; } = new(seed);

    public FakeStorage Storage { get; } = new() { NeedsAttach = needsAttach };

    /// <summary>Returns the result of a call that is not to reach the storage, or null.</summary>
    public Func<CsiCall, CsiResult?> Fault { get; set; } = static _ => null;

    /// <summary>Whether a volume is reachable only from the node on which it was created.</summary>
    public bool HasLocalDisks { get; init; }

    public List<CsiCallKind> Calls { get; } = [];

    public CsiVolume this[string name] => Scene.State.FindCsiVolumeByName(name)!;

    public static CsiVolumeSpec Spec(string name) => new() { Name = name, Driver = TestDriver.Name };

    public static Mount MountOf(string source, bool isReadOnly = false) =>
        new() { Type = MountType.Cluster, Source = source, Target = "/data", ReadOnly = isReadOnly };

    public NodeId AddNode(string name, CsiFeatures features = Everything, long maxVolumes = 0)
    {
        NodeId id = Scene.AddNode(name);
        StartDriver(id, features, maxVolumes);
        return id;
    }

    public void StartDriver(NodeId id, CsiFeatures features = Everything, long maxVolumes = 0) => Describe(id, node => node.Description with
    {
        CsiDrivers =
        [
            new(TestDriver.Name, "1", features)
            {
                NodeHandle = node.Name, MaxVolumes = maxVolumes, Topology = HasLocalDisks ? Labels.Empty.With("node", node.Name) : Labels.Empty,
            },
        ],
    });

    public void StopDriver(NodeId id) => Describe(id, static node => node.Description with { CsiDrivers = [] });

    /// <summary>The node loses its mounts and its containers.</summary>
    public void Reboot(NodeId id)
    {
        Storage.Reboot(Scene.State.GetNode(id)!.Name);
        Describe(id, node => node.Description with { CsiBoot = $"boot{Scene.State.Version}" });
        foreach (TaskRecord task in Scene.State.TasksOfNode(id).Where(static task => task.Status.State is TaskState.Ready or TaskState.Running))
            Scene.Report(task, TaskState.Failed);
    }

    public CsiVolume Create(CsiVolumeSpec spec) => Scene.Do(t => CsiVolumeCommands.Create(t, spec, Scene.Ids));

    public void Update(string name, Func<CsiVolumeSpec, CsiVolumeSpec> change) =>
        Scene.Do(t => CsiVolumeCommands.Update(t, this[name].Id, this[name].SpecVersion, change(this[name].Spec)));

    public void Remove(string name, bool force = false) => Scene.Do(t => CsiVolumeCommands.Remove(t, this[name].Id, force));

    public ServiceId AddService(string name, int replicas, string source, bool isReadOnly = false) =>
        Scene.AddService(name, replicas, spec => spec with { Container = spec.Container with { Mounts = [MountOf(source, isReadOnly)] } });

    /// <summary>Agents and drivers do what they are told, until nothing changes at the present time.</summary>
    public void Run()
    {
        for (int round = 0; round < 500; round++)
        {
            Scene.Settle();
            if (OpenTasks().FirstOrDefault() is { } task) Scene.Report(task, ControlScene.AgentGoal(task));
            else if (Scene.State.CallingCsiVolumes.FirstOrDefault() is { } volume) Answer(volume, Fault(volume.Call!) ?? Perform(volume));
            else return;
        }

        throw new InvalidOperationException("volumes and tasks do not come to rest");
    }

    public void Run(TimeSpan span)
    {
        for (TimeSpan gone = default; gone < span; gone += TimeSpan.FromSeconds(5))
        {
            Run();
            Scene.Advance(TimeSpan.FromSeconds(5));
        }

        Run();
    }

    /// <summary>The tasks for which their agent has something to do. A task is prepared when its volumes are mounted.</summary>
    public IEnumerable<TaskRecord> OpenTasks() => Scene.State.Tasks.Where(task =>
        Scene.State.GetNode(task.NodeId) is { Status.State: NodeState.Ready } && ControlScene.AgentGoal(task) > task.Status.State
        && (task.Status.State >= TaskState.Ready || ControlScene.AgentGoal(task) == TaskState.Shutdown
            || CsiAssignments.Of(Scene.State, task).All(mount => mount.Obstacle.Length == 0 && !IsLost(mount, task.NodeId))));

    /// <summary>After a reboot the agent itself keeps tasks from a mount, until the managers have renewed it.</summary>
    private bool IsLost(CsiMount mount, NodeId node) =>
        Scene.State.GetCsiVolume(mount.VolumeId)!.AttachmentOn(node)!.Boot != Scene.State.GetNode(node)!.Description.CsiBoot;

    public void Answer(CsiVolume volume, CsiResult result) => Scene.Do(t => CsiOutcomes.Apply(t, volume.Id, volume.Call!, result));

    /// <param name="isHalf">A mount or an unmount stops after its first step.</param>
    public CsiResult Perform(CsiVolume volume, bool isHalf = false)
    {
        CsiCall call = volume.Call!;
        Calls.Add(call.Kind);
        string id = volume.Id.ToString(), node = volume.AttachmentOn(call.NodeId)?.NodeHandle ?? "";
        string snapshot = $"{id}-{volume.FindSnapshot(call.Snapshot)?.Number}";
        switch (call.Kind)
        {
            case CsiCallKind.Create:
                Storage.Create(id, call.Bytes, volume.Spec.IsExclusive, volume.SourceHandle);
                return new() { Handle = id, NeedsAttach = needsAttach, Accessible = HasLocalDisks ? [volume.ControllerTopology] : [] };
            case CsiCallKind.Expand:
                Storage.Get(id).Bytes = call.Bytes;
                return new() { Bytes = call.Bytes, NeedsNodeExpansion = true };
            case CsiCallKind.CreateSnapshot:
                // The first answer says that the snapshot is still being written.
                return new() { Handle = snapshot, IsReady = !Storage.Snapshots.TryAdd(snapshot, id) };
            case CsiCallKind.Mount:
                Storage.Stage(id, node);
                if (!isHalf) Storage.Publish(id, node);
                break;
            case CsiCallKind.Unmount:
                Storage.Unpublish(id, node);
                if (!isHalf) Storage.Unstage(id, node);
                break;
            case CsiCallKind.Delete: Storage.Delete(id); break;
            case CsiCallKind.Attach: Storage.Attach(id, node); break;
            case CsiCallKind.Detach: Storage.Detach(id, node); break;
            case CsiCallKind.ExpandOnNode: Storage.Get(id).NodeBytes = call.Bytes; break;
            default: Storage.Snapshots.Remove(snapshot); break;
        }

        return CsiResult.Done;
    }

    /// <summary>The nodes on which the service's tasks run.</summary>
    public string[] Running(ServiceId service) =>
    [
        .. Scene.CurrentOf(service).Where(static task => task.Status.State == TaskState.Running)
            .Select(task => Scene.State.GetNode(task.NodeId)!.Name).Order(StringComparer.Ordinal),
    ];

    /// <summary>Why the service's one waiting task has no node.</summary>
    public string Waiting(ServiceId service) => Scene.CurrentOf(service).Single(static task => task.NodeId.IsNone).Status.Error;

    private void Describe(NodeId id, Func<NodeRecord, NodeDescription> describe) =>
        Scene.SetNode(id, node => node with { Description = describe(node) });
}
