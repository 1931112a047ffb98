using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Control.Csi;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Csi;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Csi;

/// <summary>
/// Users, agents, drivers and faults take turns in an order that a seed gives. The storage never sees a forbidden step,
/// and when the faults end, every task that can run does, and everything can be removed without a trace.
/// </summary>
public sealed class CsiRandomTests
{
    /// <summary>The variable CSI_SEEDS asks for more seeds.</summary>
    [Fact]
    public void Leaves_nothing_half_attached_whatever_fails()
    {
        int seeds = int.TryParse(Environment.GetEnvironmentVariable("CSI_SEEDS"), out int wanted) ? wanted : 24;
        HashSet<CsiCallKind> seen = [];
        for (int seed = 0; seed < seeds; seed++)
        {
            World world = new(seed);
            for (int step = 0; step < 500; step++) world.Step();
            world.Heal();
            world.RemoveEverything();
            seen.UnionWith(world.Calls);
        }

        Assert.Equal(Enum.GetValues<CsiCallKind>(), seen.Order());
    }

    private sealed class World
    {
        private readonly int _seed;
        private readonly Random _random;
        private readonly CsiScene _csi;
        private ClusterAssignments _assignments;
        private StoreSnapshot _assigned;
        private int _names;

        public World(int seed)
        {
            (_seed, _random, _csi) = (seed, new(seed), new(seed, needsAttach: seed % 3 > 0));
            for (int i = 0; i < 3; i++) _csi.AddNode(NewName());
            (_assignments, _assigned) = (ClusterAssignments.Of(State), State);
        }

        public IEnumerable<CsiCallKind> Calls => _csi.Calls;

        private ControlScene Scene => _csi.Scene;

        private StoreSnapshot State => Scene.State;

        public void Step()
        {
            switch (_random.Next(100))
            {
                case < 38: With(State.CallingCsiVolumes, Call); break;
                case < 62: With(_csi.OpenTasks(), task => Scene.Report(task, ControlScene.AgentGoal(task))); break;
                case < 72: Scene.Advance(TimeSpan.FromSeconds(_random.Next(20))); break;
                case < 80: ChangeVolumes(); break;
                case < 88: ChangeServices(); break;
                case < 97: With(State.Nodes, ChangeNode); break;
                default: Scene.Loops.Rebuild(State); break;
            }

            if (_random.Next(4) > 0) Scene.Settle();
            Check();
        }

        public void Heal()
        {
            foreach (NodeRecord node in State.Nodes)
            {
                Scene.SetState(node.Id, NodeState.Ready);
                Scene.SetNode(node.Id, static one => one with { Spec = one.Spec with { Availability = NodeAvailability.Active } });
                _csi.StartDriver(node.Id);
            }

            foreach (CsiVolume volume in State.CsiVolumes.Where(static one => !one.Removing))
                Try(t => CsiVolumeCommands.Update(t, volume.Id, volume.SpecVersion, volume.Spec with { Availability = CsiAvailability.Active }));
            _csi.Run(TimeSpan.FromMinutes(6));
            Check();
            Assert.All(State.CsiVolumes, volume => Holds(
                volume is { Info: not null, Removing: false, MustGrow: false, FirstProblem: "" }
                    && volume.Snapshots.All(static one => one is { IsReady: true, Removing: false })
                    && volume.Attachments.All(static one => one.State == CsiAttachmentState.Mounted)
                    && volume.Users.Select(static user => user.NodeId).ToHashSet().SetEquals(volume.Attachments.Select(static one => one.NodeId)),
                $"{volume.Name} has not come to rest: {volume.Status}"));
            foreach (TaskRecord task in State.Tasks.Where(static one => one is { DesiredState: TaskState.Running, Status.State: TaskState.Pending }))
            {
                CsiPlacement placement = new(State.GetTemplate(task.Template)!.Container);
                Holds(State.Nodes.All(node => placement.FindObstacle(State, node) is not null), $"task {task.Id} waits for nothing");
            }

            Scene.Loops.Rebuild(State);
            Holds(!Scene.Pass(), "a new leader has found work that the old one had missed");
        }

        public void RemoveEverything()
        {
            foreach (ServiceRecord service in State.Services) Try(t => ServiceCommands.Remove(t, service.Id));
            _csi.Run();
            foreach (CsiVolume volume in State.CsiVolumes) _csi.Remove(volume.Name);
            _csi.Run();
            Check();
            Holds(!State.CsiVolumes.Any() && _csi.Storage.Disks.Count + _csi.Storage.Snapshots.Count == 0, "something is left");
        }

        /// <summary>A call succeeds, fails before, amid or after its effect, or its result is lost with the leader.</summary>
        private void Call(CsiVolume volume)
        {
            bool isThere = State.GetNode(volume.Call!.Runner) is { Status.State: NodeState.Ready, Description.CsiDrivers.Count: > 0 };
            int luck = isThere ? _random.Next(14) : 0;
            bool isNew = volume.Call.Kind == CsiCallKind.Create && !_csi.Storage.Disks.ContainsKey(volume.Id.ToString());
            if (luck == 0) _csi.Answer(volume, new() { Error = "before", IsRefused = isNew && _random.Next(2) == 0 });
            else if (_csi.Perform(volume, isHalf: luck == 1) is var result && luck <= 2) _csi.Answer(volume, CsiResult.Failed("after"));
            else if (luck == 3) Scene.Loops.Rebuild(State);
            else _csi.Answer(volume, result);
        }

        private void ChangeVolumes()
        {
            if (State.CsiVolumes.Count() < 2 + _random.Next(3))
            {
                string[] snapshots = [.. State.CsiVolumes.SelectMany(static one => one.Snapshots, static (one, its) => $"{one.Name}@{its.Name}"), ""];
                CsiVolumeSpec spec = CsiScene.Spec(NewName()) with
                {
                    IsMultiNode = _random.Next(2) == 0, Sharing = (CsiSharing)_random.Next(4), Group = "g", RequiredBytes = 10,
                    FromSnapshot = snapshots[_random.Next(snapshots.Length)],
                };
                Try(t => CsiVolumeCommands.Create(t, spec, Scene.Ids));
                return;
            }

            With(State.CsiVolumes, volume =>
            {
                (CsiVolumeId id, ulong version, CsiVolumeSpec spec) = (volume.Id, volume.SpecVersion, volume.Spec);
                CsiAvailability availability = spec.Availability == CsiAvailability.Active ? (CsiAvailability)_random.Next(3) : default;
                switch (_random.Next(6))
                {
                    case 0: Try(t => CsiVolumeCommands.Remove(t, id, force: false)); break;
                    case 1: Try(t => CsiVolumeCommands.CreateSnapshot(t, id, NewName())); break;
                    case 2: With(volume.Snapshots, one => Try(t => CsiVolumeCommands.RemoveSnapshot(t, id, one.Name))); break;
                    case 3: Try(t => CsiVolumeCommands.Update(t, id, version, spec with { RequiredBytes = spec.RequiredBytes + 10 })); break;
                    default: Try(t => CsiVolumeCommands.Update(t, id, version, spec with { Availability = availability })); break;
                }
            });
        }

        private void ChangeServices()
        {
            ServiceRecord[] services = [.. State.Services.Where(static service => !service.Removing)];
            if (services.Length < 3)
            {
                With(State.CsiVolumes, volume => _csi.AddService(
                    NewName(), 1 + _random.Next(3), _random.Next(3) == 0 ? "group:g" : volume.Name, isReadOnly: _random.Next(3) == 0));
                return;
            }

            ServiceId id = services[_random.Next(services.Length)].Id;
            switch (_random.Next(5))
            {
                case 0: Try(t => ServiceCommands.Remove(t, id)); break;
                case 1: Scene.Scale(id, _random.Next(4)); break;
                case 2: Scene.UpdateImage(id, $"lab/web:{NewName()}"); break;
                default: With(Scene.TasksOf(id).Where(IsRunning), task => Scene.Report(task, TaskState.Failed)); break;
            }
        }

        private void ChangeNode(NodeRecord node)
        {
            int choice = _random.Next(6);
            if (node.Status.State == NodeState.Down && choice == 0)
            {
                // The operator switches the machine off before removing it.
                _csi.Storage.Reboot(node.Name);
                Try(t => NodeCommands.Remove(t, node.Id, force: false));
                _csi.AddNode(NewName());
            }
            else if (node.Status.State == NodeState.Down) Scene.SetState(node.Id, NodeState.Ready);
            else if (node.Description.CsiDrivers.IsEmpty) _csi.StartDriver(node.Id);
            else if (node.Spec.Availability == NodeAvailability.Drain)
                Scene.SetNode(node.Id, static one => one with { Spec = one.Spec with { Availability = NodeAvailability.Active } });
            else if (choice == 0) Scene.SetState(node.Id, NodeState.Down);
            else if (choice == 1) _csi.StopDriver(node.Id);
            else if (choice == 2) Scene.Drain(node.Id);
            else if (choice == 3) _csi.Reboot(node.Id);
        }

        private void Check()
        {
            Holds(_csi.Storage.Breaches.Count == 0, string.Join("; ", _csi.Storage.Breaches));
            foreach ((string id, FakeStorage.Disk disk) in _csi.Storage.Disks)
            {
                CsiVolume? volume = State.GetCsiVolume(CsiVolumeId.Parse(id));
                Holds(volume is { Info: not null } or { MayExist: true }, $"disk {id} is not in the records");
                Holds(disk.Nodes.Keys.All(node => volume!.Attachments.Any(one => one.NodeHandle == node)), $"an attachment of {id} is not recorded");
            }

            foreach (CsiVolume volume in State.CsiVolumes) Check(volume);
            CheckAssignments();
        }

        private void Check(CsiVolume volume)
        {
            Holds(volume == volume.ToProto().ToModel(), "the record changes on the wire");
            ValueList<CsiUser> users = volume.Users;
            Holds(volume.Spec.IsMultiNode || users.DistinctBy(static user => user.NodeId).Count() <= 1, "a single-node volume is used on two nodes");
            Holds(volume.Spec.Sharing switch
            {
                CsiSharing.None => users.Count <= 1,
                CsiSharing.ReadOnly => !users.Any(static user => user.IsWriter),
                CsiSharing.OneWriter => users.Count(static user => user.IsWriter) <= 1,
                _ => true,
            }, $"{volume.Name} has too many users");
            foreach (CsiUser user in users.Where(user => State.GetTask(user.TaskId) is { } task && IsRunning(task)))
            {
                FakeStorage.Step step = _csi.Storage.StepOf(volume.Id.ToString(), State.GetNode(user.NodeId)!.Name);
                Holds(step == FakeStorage.Step.Published, $"a task runs with {volume.Name}, which is only {step}");
            }
        }

        /// <summary>Assignments that follow the changes of volumes equal those that are built anew.</summary>
        private void CheckAssignments()
        {
            List<Change> changes = [];
            foreach (Table table in StoreView.Tables)
            {
                Dictionary<UInt128, object> before = Keyed(_assigned, table), after = Keyed(State, table);
                changes.AddRange(before.Keys.Union(after.Keys)
                    .Select(key => new Change(table, before.GetValueOrDefault(key), after.GetValueOrDefault(key)))
                    .Where(static change => !ReferenceEquals(change.Before, change.After)));
            }

            ClusterAssignments next = _assignments.After(State, changes, new HashSet<NodeId>()), fresh = ClusterAssignments.Of(State);
            foreach (NodeRecord node in State.Nodes)
                Holds(next.Of(node.Id, _assignments.Of(node.Id)).Digest == fresh.Of(node.Id).Digest, $"{node.Name} has missed a change");
            (_assignments, _assigned) = (next, State);
        }

        private static Dictionary<UInt128, object> Keyed(StoreView view, Table table) => table switch
        {
            Table.Tasks => view.Tasks.ToDictionary(static row => row.Id.Value, static object (row) => row),
            Table.Nodes => view.Nodes.ToDictionary(static row => row.Id.Value, static object (row) => row),
            Table.Services => view.Services.ToDictionary(static row => row.Id.Value, static object (row) => row),
            Table.CsiVolumes => view.CsiVolumes.ToDictionary(static row => row.Id.Value, static object (row) => row),
            _ => [],
        };

        private bool IsRunning(TaskRecord task) =>
            task.Status.State == TaskState.Running && State.GetNode(task.NodeId) is { Status.State: NodeState.Ready };

        private void Try<T>(Func<WorkingTransaction, Result<T>> command) => Scene.Change(t => Holds(command(t).IsOk || t.IsEmpty, "a refusal wrote"));

        private void With<T>(IEnumerable<T> items, Action<T> act)
        {
            if (items.ToArray() is { Length: > 0 } all) act(all[_random.Next(all.Length)]);
        }

        private void Holds(bool condition, string breach) => Assert.True(condition, $"seed {_seed}: {breach}");

        private string NewName() => $"n{++_names}";
    }
}
