using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Releases;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Cluster.UnitTests.Clones;

namespace Cluster.UnitTests.Volumes.Inventory;

/// <summary>A control plane whose nodes have separate disks. Their agents start tasks, and report their inventory.</summary>
internal sealed class DataScene(int seed = 1)
{
    /// <summary>An image with <c>VOLUME /image</c>.</summary>
    public const string ImageWithVolume = "postgres:15";

    /// <summary>An image whose program writes much outside its mounts.</summary>
    public const string ImageWithLayer = "search:1";

    private readonly Dictionary<TaskId, Dictionary<string, string>> _mounts = [];
    private readonly Dictionary<(NodeId, string), VolumeIdentity> _identities = [];

    public ControlScene Control { get; } = new(seed);

    /// <summary>The content of each volume, path and layer on each node.</summary>
    public Dictionary<(NodeId Node, string Place), string> Disks { get; } = [];

    public IEnumerable<NodeRecord> ReadyNodes =>
        Control.State.Nodes.Where(node => node.Status.State == NodeState.Ready);

    public NodeId AddNode(string name)
    {
        NodeId node = Control.AddNode(name);
        Report(node);
        return node;
    }

    /// <returns>The warnings of the deployment, and of its verdict.</returns>
    public IReadOnlyList<string> Deploy(string file, string stack = "prod")
    {
        StackSpec spec = CloneScene.Read(file, stack);
        StackDeployment deployment = Control.Do(tx => StackCommands.Deploy(tx, spec, prune: true, Control.Ids));
        IReadOnlyList<string> before = DeployRemarks.Of(Control.State, spec, deployment, seesAll: true).Warnings;
        Settle();
        return [.. before.Union(ReleaseJudge.WarningsOfSuccess(Control.State, Control.State.FindStackByName(stack)!))];
    }

    public TaskRecord[] Running(string service) =>
        [.. Current(service).Where(task => task.Status.State == TaskState.Running)];

    public IReadOnlyList<TaskRecord> Current(string service) =>
        Control.CurrentOf(Control.State.FindServiceByName(service)!.Id);

    /// <summary>Returns the place that a task has at each of its targets.</summary>
    public IReadOnlyDictionary<string, string> PlacesOf(TaskRecord task) => _mounts[task.Id];

    public string Read(TaskRecord task, string target) => Disks[(task.NodeId, _mounts[task.Id][target])];

    public void Write(TaskRecord task, string target, string content)
    {
        Disks[(task.NodeId, _mounts[task.Id][target])] = content;
        Report(task.NodeId);
    }

    /// <summary>Gives a node a place of another node, as a restore does.</summary>
    public void Put(NodeId node, string place, string content, VolumeIdentity identity = default)
    {
        Disks[(node, place)] = content;
        if (!identity.IsNone)
        {
            _identities[(node, place)] = identity;
        }

        Report(node);
    }

    public void Settle()
    {
        for (int round = 0; round < 6; round++)
        {
            while (StartTasks()) { }

            ReadyNodes.ToList().ForEach(node => Report(node.Id));
            Control.Advance(TimeSpan.FromSeconds(20));
        }
    }

    public void Report(NodeId node)
    {
        string[] places = [.. Disks.Keys.Where(key => key.Node == node).Select(key => key.Place)];
        NodeInventory inventory = new()
        {
            Volumes = [.. places.Where(IsNamed).Select(name => new HeldVolume(name, IdentityOf(node, name)))],
            TaskData =
            [
                .. Control.State.TasksOfNode(node).Where(task => _mounts.ContainsKey(task.Id)).SelectMany(TaskDataOf),
            ],
            Paths = [.. PathClaims.Watched(Control.State).Select(path => Probe(node, path)).OfType<HostPath>()],
        };
        NodeDescription description = Control.State.GetNode(node)!.Description with
        {
            IdentifiesVolumes = true,
            FeatureLevel = FeatureLevels.Supported,
            Inventory = inventory,
        };
        Control.Do(tx => NodeStatusUpdates.MarkReady(tx, node, description, "10.0.0.1"));
    }

    private static bool IsNamed(string place) =>
        !HostPaths.IsPath(place) && !place.StartsWith("task-", StringComparison.Ordinal);

    private VolumeIdentity IdentityOf(NodeId node, string name)
    {
        _identities.TryAdd((node, name), new VolumeIdentity(Control.Ids.Next(), 1));
        return _identities[(node, name)];
    }

    private HostPath? Probe(NodeId node, WatchedPath watched)
    {
        if (Disks.TryGetValue((node, watched.Path), out string? content))
        {
            return new HostPath(watched.Path, content.Length > 0 ? HostPathState.Filled : HostPathState.Empty);
        }

        return watched.Homes.Contains(node) ? new HostPath(watched.Path, HostPathState.Missing) : null;
    }

    private IEnumerable<TaskData> TaskDataOf(TaskRecord task)
    {
        ServiceSpec? service = Control.State.GetService(task.ServiceId)?.Spec;
        int slot = service?.Mode.IsGlobal() == true ? 0 : task.Slot;
        return _mounts[task.Id]
            .Where(mount => service is not null && mount.Value.StartsWith("task-", StringComparison.Ordinal))
            .Where(mount => DataInventory.MountAt(service!, mount.Key) is not { Data: DataUse.Scratch })
            .Select(mount =>
                mount.Key == "/"
                    ? new TaskData(TaskDataKind.Layer, task.Id, service!.Name, slot, "/", "")
                    : new TaskData(TaskDataKind.Volume, task.Id, service!.Name, slot, mount.Key, mount.Value)
            );
    }

    /// <summary>Lets each agent take one step with each task.</summary>
    private bool StartTasks()
    {
        Control.Settle();
        TaskRecord[] open =
        [
            .. ReadyNodes
                .SelectMany(node => Control.State.TasksOfNode(node.Id))
                .Where(task => ControlScene.AgentGoal(task) > task.Status.State),
        ];
        foreach (TaskRecord task in open)
        {
            TaskState goal = ControlScene.AgentGoal(task);
            if (
                goal == TaskState.Running
                && task.Volumes.FirstOrDefault(one => !Disks.ContainsKey((task.NodeId, one.Name))) is { } missing
            )
            {
                Control.Report(task, TaskState.Rejected, $"{missing.Name} is missing");
                continue;
            }

            if (goal == TaskState.Running)
            {
                Mount(task);
                Report(task.NodeId);
            }

            Control.Report(task, goal);
        }

        return open.Length > 0;
    }

    /// <summary>Creates what is missing, as the runtime does.</summary>
    private void Mount(TaskRecord task)
    {
        ServiceRecord service = Control.State.GetService(task.ServiceId)!;
        ContainerSpec container = Control.State.GetTemplate(task.Template)!.Container;
        Dictionary<string, string> places = container.Mounts.ToDictionary(
            mount => mount.Target,
            mount => DataInventory.SourceOf(mount, service, task.Slot, Control.State.GetNode(task.NodeId)!)!
        );
        if (container.Image is ImageWithVolume or ImageWithLayer)
        {
            places.TryAdd(container.Image == ImageWithVolume ? "/image" : "/", "");
        }

        foreach (string target in places.Keys.ToArray())
        {
            string seed = RestoredVolumes.NameOf(
                service.Spec.Name,
                service.Spec.Mode.IsGlobal() ? 0 : task.Slot,
                target
            );
            bool isOwn = places[target].Length == 0;
            places[target] = isOwn ? $"task-{task.Id}{target}" : places[target];
            Disks.TryAdd((task.NodeId, places[target]), isOwn ? Disks.GetValueOrDefault((task.NodeId, seed), "") : "");
        }

        _mounts[task.Id] = places;
    }
}
