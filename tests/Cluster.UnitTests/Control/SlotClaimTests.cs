using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Control.Scheduler;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>A replacement keeps what its slot had, although another service, with a lower id, waits for just that.</summary>
public sealed class SlotClaimTests
{
    private const long GiB = 1L << 30;

    private static readonly Dictionary<string, Func<ServiceSpec, ServiceSpec>> Needs = new(StringComparer.Ordinal)
    {
        ["memory"] = static spec => spec with { Resources = new() { Reservations = new(0, 10 * GiB) } },
        ["CPUs"] = static spec => spec with { Resources = new() { Reservations = new(5_000_000_000, 0) } },
        ["device"] = static spec => spec with { Resources = new() { Generic = [new("lab.example/gpu", 1)] } },
        ["host port"] = static spec => spec with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] },
        ["address"] = static spec =>
            spec with
            {
                Networks = [new("small", default, [])],
                EndpointMode = EndpointMode.Dnsrr,
            },
    };

    private ControlScene _scene = new();

    public static TheoryData<string, string, int> Cases
    {
        get
        {
            TheoryData<string, string, int> cases = [];
            foreach (string need in Needs.Keys)
            {
                foreach (string cause in (string[])["crash", "update", "start-first update", "new leader"])
                {
                    cases.Add(need, cause, 5);
                    cases.Add(need, cause, 0);
                }
            }

            return cases;
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Keeps_its_place_through_a_replacement(string need, string cause, int history)
    {
        // With one step in a pass, the loops see every state in between.
        _scene = new(options: new ControlLoopOptions { MaxRows = 1 });
        _scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster!.Spec with { TaskHistoryLimit = history } }));
        (ServiceId own, ServiceId other) = Compete(Needs[need]);
        TaskRecord first = _scene.CurrentOf(own).Single();

        if (cause.EndsWith("update", StringComparison.Ordinal))
        {
            UpdateOrder order = cause == "update" ? UpdateOrder.StopFirst : UpdateOrder.StartFirst;
            _scene.Update(own, spec => spec with { ForceUpdate = 1, Update = new() { Order = order } });
        }
        else
        {
            _scene.Report(first, TaskState.Failed);
        }

        if (cause == "new leader")
        {
            _scene.Loops.Rebuild(_scene.State);
        }

        Rest();
        TaskRecord second = _scene.CurrentOf(own).Single();
        Assert.NotEqual(first.Id, second.Id);
        Assert.Equal(TaskState.Running, second.Status.State);
        Assert.Contains(_scene.CurrentOf(other), static task => task.NodeId.IsNone);
        Assert.True(_scene.TasksOf(own).Count <= 1 + history, "the ended task is kept only while it is needed");
        ControlInvariants.Check(_scene.State);
    }

    [Fact]
    public void Gives_the_place_up_when_the_task_is_not_restarted()
    {
        RestartPolicy never = new() { Condition = RestartCondition.None };
        (ServiceId own, ServiceId other) = Compete(spec => Needs["memory"](spec) with { Restart = never });
        _scene.Report(_scene.CurrentOf(own).Single(), TaskState.Failed);
        Rest();
        Assert.Equal(1, CountRunning(other));
    }

    [Fact]
    public void Gives_the_place_up_when_the_service_is_scaled_down()
    {
        (ServiceId own, ServiceId other) = Compete(Needs["memory"]);
        _scene.Scale(own, 0);
        Rest();
        Assert.Equal(1, CountRunning(other));
    }

    [Fact]
    public void Keeps_the_place_from_an_added_slot_of_the_same_service()
    {
        _scene.AddNode();
        ServiceId own = _scene.AddService("own", 1, Needs["memory"]);
        Rest();
        _scene.Scale(own, 3);
        Rest();
        _scene.Report(_scene.CurrentOf(own)[0], TaskState.Failed);
        Rest();
        Assert.Equal(1, _scene.CurrentOf(own).Single(static task => !task.NodeId.IsNone).Slot);
    }

    [Fact]
    public void Explains_that_a_claimed_place_is_not_free()
    {
        (ServiceId own, ServiceId other) = Compete(Needs["memory"]);
        _scene.Report(_scene.CurrentOf(own).Single(), TaskState.Failed);
        NodeFit node = Assert.Single(PlacementReport.Of(_scene.State, _scene.State.GetService(other)!));
        Assert.Equal("each task needs 10GiB, but only 6GiB of 16GiB are free", Assert.Single(node.Reasons).Detail);
    }

    [Fact]
    public void Takes_addresses_back_from_tasks_that_fit_on_no_node()
    {
        AddNodeAndNetwork();
        Placement oneEach = new() { MaxReplicasPerNode = 1 };
        ServiceId many = _scene.AddService("many", 30, spec => Needs["address"](spec) with { Placement = oneEach });
        Rest();
        ServiceId late = _scene.AddService("late", 2, Needs["address"]);
        Rest();
        Assert.Equal((1, 2), (CountRunning(many), CountRunning(late)));
        Assert.Equal(30, _scene.CurrentOf(many).Count);
        ControlInvariants.Check(_scene.State);
    }

    [Fact]
    public void Comes_to_rest_when_two_services_fit_nowhere_and_want_all_addresses()
    {
        AddNodeAndNetwork();
        Placement nowhere = new() { Constraints = ["node.labels.none==1"] };
        _scene.AddService("one", 30, spec => Needs["address"](spec) with { Placement = nowhere });
        _scene.AddService("two", 30, spec => Needs["address"](spec) with { Placement = nowhere });
        Rest();
        Assert.False(_scene.Pass());
        ControlInvariants.Check(_scene.State);
    }

    private (ServiceId Own, ServiceId Other) Compete(Func<ServiceSpec, ServiceSpec> need)
    {
        AddNodeAndNetwork();
        ServiceId other = _scene.AddService("other", 0, need);
        ServiceId own = _scene.AddService("own", 1, need);
        Rest();
        _scene.Scale(other, 10);
        Rest();
        Assert.True(other.CompareTo(own) < 0 && CountRunning(other) < 10);
        return (own, other);
    }

    private void AddNodeAndNetwork()
    {
        GenericResource gpu = new("lab.example/gpu", 0, ["0"]);
        _scene.SetNode(_scene.AddNode(), node =>
            node with
            {
                Description = node.Description with { Devices = [gpu], FeatureLevel = 4 },
            }
        );
        NetworkSpec small = new() { Name = "small", Subnet = Subnet.Parse("10.9.0.0/29") };
        _scene.Do(t => NetworkCommands.Create(t, small, _scene.Ids));
    }

    private int CountRunning(ServiceId service) =>
        _scene.CurrentOf(service).Count(static task => task.Status.State == TaskState.Running);

    private void Rest()
    {
        for (int step = 0; step < 3; step++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(11));
        }
    }
}
