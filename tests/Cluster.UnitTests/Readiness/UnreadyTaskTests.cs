using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Causes;
using Cluster.UnitTests.Releases;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Readiness;

/// <summary>What the leader does about tasks that fail a check.</summary>
public sealed class UnreadyTaskTests
{
    private const string ReadinessCheck = "x-cluster-readiness: {http: /up}";
    private const string Replicas = "deploy: {replicas: 3, update_config: {order: start-first}}, ";

    private readonly ReleaseScene _scene = new();

    private ControlScene Control => _scene.Control;

    private IReadOnlyList<TaskRecord> Tasks => Control.CurrentOf(_scene.Service("web").Id);

    private string Actions => string.Join(' ', Tasks.Select(static task => task.UnhealthyAction));

    private int Serving =>
        Tasks.Count(task =>
            EndpointItems.Of(Control.State, task.Id)?.Content is TaskEndpoint { TakesConnections: true }
        );

    [Theory]
    [InlineData(ReadinessCheck)]
    [InlineData("healthcheck: {x-cluster-tcp: 80}")]
    public void New_checks_need_upgraded_managers_and_an_upgraded_node(string check)
    {
        ControlScene older = new(featureLevel: FeatureLevels.Third);
        Assert.Equal(
            ErrorReasons.UpgradeNeeded,
            older.Refuses(tx => _scene.Order(Entry("web:1", check)).Apply(tx, older.Ids)).Reason
        );

        _scene.Deploy(Entry("web:1", Replicas + check));
        Assert.All(Tasks, static task =>
            Assert.Contains("too old for readiness, HTTP and TCP checks", task.Status.Error, StringComparison.Ordinal)
        );

        UpgradeLastNode();
        _scene.Run();
        Assert.Equal(3, Tasks.Count(task => task.NodeId == _scene.Problems.Nodes[^1]));
    }

    [Fact]
    public void A_task_that_is_not_ready_loses_its_traffic_and_is_not_replaced()
    {
        Start(ReadinessCheck);
        TaskRecord task = Tasks[0];
        Control.Report(task, TaskCause.NotReady);
        Control.Advance(TimeSpan.FromHours(1));
        Assert.Equal((2, "Wait Wait Wait"), (Serving, Actions));

        Control.Report(task, TaskCause.Healthy);
        Assert.Equal(3, Serving);
    }

    [Fact]
    public void An_update_waits_until_its_task_is_ready()
    {
        Start(ReadinessCheck);
        TaskRecord next = BeginUnready("web:2");
        Control.Advance(TimeSpan.FromMinutes(2));
        Assert.Single(Control.State.Tasks, task => task.Template == next.Template);
        Assert.Equal((3, ReleaseState.Deploying), (Serving, _scene.Release.State));

        Control.Report(next, TaskCause.Healthy);
        _scene.Run();
        Assert.Equal(ReleaseState.Succeeded, _scene.Release.State);
    }

    [Fact]
    public void Blue_green_tasks_that_are_ready_only_without_traffic_are_rolled_back()
    {
        const string Keys = "deploy: {update_config: {x-cluster-strategy: blue-green}}, " + ReadinessCheck;
        UpgradeLastNode();
        _scene.Deploy(Entry("web:1", Keys));
        _scene.Deploy(Entry("web:2", Keys));
        int switches = 0;
        for (; switches < 30 && _scene.Service("web").Update!.Trial is { Share: 100 }; switches++)
        {
            TaskRecord next = Tasks.Single(task => _scene.ImageOf(task) == "web:2");
            Control.Report(next, TaskCause.NotReady);
            Assert.Equal(1, Serving);
            Control.Report(next, TaskCause.Healthy);
            _scene.Run(60);
        }

        Assert.InRange(switches, 2, 12);
        Assert.Equal(("Succeeded Failed", "web:1"), (_scene.History, _scene.ImageOf(Assert.Single(Tasks))));
    }

    [Fact]
    public void A_first_release_fails_if_a_task_never_becomes_ready()
    {
        UpgradeLastNode();
        BeginUnready("web:1");
        Control.Advance(TimeSpan.FromHours(1));

        Assert.Equal(ReleaseState.Failed, _scene.Release.State);
    }

    [Fact]
    public void Replicas_that_fail_together_are_restarted_one_at_a_time()
    {
        Start();
        FailHealthChecks(3);
        _scene.Run(120);
        Assert.Equal((2, "Restart Serve Serve"), (Serving, Actions));

        Control.Report(Tasks[0], TaskCause.Unhealthy, TaskState.Failed);
        Assert.Equal("Wait Serve Serve", Actions);

        _scene.Run(10);
        Assert.Equal((1, "Wait Restart Wait"), (Serving, Actions));

        Control.Report(Tasks[2], TaskCause.Healthy);
        Assert.Equal(2, Serving);
    }

    [Fact]
    public void A_restart_that_does_not_help_delays_the_next_by_five_minutes()
    {
        Start(ReadinessCheck);
        FailHealthChecks(3);
        Control.Report(Tasks[0], TaskCause.Unhealthy, TaskState.Failed);
        Control.Advance(TimeSpan.FromSeconds(299));
        Assert.Equal((0, "Wait Wait Wait"), (Serving, Actions));

        Control.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("Wait Restart Wait", Actions);
    }

    [Fact]
    public void Replicas_do_not_wait_long_while_another_stays_ready()
    {
        Start();
        FailHealthChecks(2);
        Assert.Equal("Restart Wait Wait", Actions);

        Control.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("Restart Restart Wait", Actions);
    }

    private void UpgradeLastNode() =>
        Control.SetNode(_scene.Problems.Nodes[^1], static node =>
            node with
            {
                Description = node.Description with { FeatureLevel = FeatureLevels.Fourth },
            }
        );

    private void Start(string check = "healthcheck: {test: up}")
    {
        UpgradeLastNode();
        _scene.Deploy(Entry("web:1", Replicas + check));
    }

    private TaskRecord BeginUnready(string image)
    {
        _scene.Apply(_scene.Order(Entry(image, Replicas + ReadinessCheck)));
        Control.Settle();
        TaskRecord first = Control.State.Tasks.First(task => _scene.ImageOf(task) == image);
        Control.Report(first, TaskState.Ready);
        Control.Settle();
        Control.Report(first, TaskCause.NotReady, TaskState.Starting);
        return first;
    }

    private void FailHealthChecks(int replicas)
    {
        foreach (TaskRecord task in Tasks.Take(replicas))
        {
            Control.Report(task, TaskCause.AwaitingRestart);
        }
    }
}
