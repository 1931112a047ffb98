using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Control.Scaling;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Releases;
using Xunit;

namespace Cluster.UnitTests.Scaling;

/// <summary>A service on two nodes, which report its load every two seconds.</summary>
public sealed class ScalingLoopTests
{
    private static readonly ScalingPolicy ByRequests = new() { Min = 1, Max = 20, Targets = new(0, 0, 100) };

    private readonly ControlScene _scene = new();
    private readonly List<NodeId> _reporting;
    private ServiceId _web;
    private int _open, _waiting;
    private Resources? _usage;

    public ScalingLoopTests() => _reporting = [_scene.AddNode("a"), _scene.AddNode("b")];

    private ServiceRecord Web => _scene.State.GetService(_web)!;

    private int Count => Web.Spec.Replicas;

    private ScalingExplanation Explained => _scene.Loops.ExplainScaling(_scene.State, Web, _scene.Now);

    [Fact]
    public void Follows_load_that_doubles_and_halves_within_30_seconds_and_in_one_direction()
    {
        Create(ByRequests);
        Run(30, rate: 400);
        for (int round = 0; round < 10; round++)
        {
            int[] up = Run(30, rate: 800), down = Run(30, rate: 400);
            Assert.Equal((8, 4), (up[^1], down[^1]));
            Assert.Equal(up.Order(), up);
            Assert.Equal(down.OrderDescending(), down);
        }

        Assert.Equal(4, _scene.CurrentOf(_web).Count);
        Assert.Equal(ScalingStatus.KeptSteps, Web.Scaling.Steps.Count);
    }

    [Theory]
    [InlineData(105)]
    [InlineData(210)]
    [InlineData(420)]
    [InlineData(1000)]
    public void An_hour_of_noise_around_a_threshold_turns_the_count_at_most_once(int mean)
    {
        Create(ByRequests);
        Run(30, rate: 2 * mean);
        Run(60, rate: mean);
        Random noise = new(mean);
        List<int> counts = [Count];
        for (int i = 0; i < 180; i++) counts.AddRange(Run(20, rate: mean * noise.Next(88, 113) / 100));
        int[] steps = [.. counts.Zip(counts.Skip(1), static (from, to) => to - from).Where(static step => step != 0)];
        Assert.InRange(steps.Zip(steps.Skip(1)).Count(static pair => pair.First * pair.Second < 0), 0, 1);
    }

    [Fact]
    public void A_small_drop_is_followed_after_five_minutes()
    {
        Create(ByRequests);
        Run(30, rate: 1000);
        Assert.All(Run(290, rate: 900), static count => Assert.Equal(10, count));
        Assert.Equal("scaling down if the load stays this low for 5m0s", Explained.Reason);
        Assert.Equal(9, Run(20, rate: 900)[^1]);
    }

    [Fact]
    public void Stays_in_the_range_and_says_so()
    {
        Create(ByRequests with { Min = 2, Max = 5 }, replicas: 2);
        Assert.Equal(5, Run(20, rate: 900)[^1]);
        Assert.Equal("the load needs 9 tasks, but 5 is the maximum", Explained.Reason);
        Assert.Equal(["900 requests per second, with a target of 100 for each task"], Explained.Figures);
        Assert.Equal(2, Run(30, rate: 0)[^1]);
    }

    [Fact]
    public void Missing_figures_add_tasks_but_remove_none()
    {
        Create(ByRequests, replicas: 4);
        NodeId silent = _reporting[1];
        _reporting.Remove(silent);
        Assert.Equal(6, Run(20, rate: 600)[^1]);
        Assert.Equal(6, Run(600, rate: 0)[^1]);
        Assert.EndsWith("the requests on b are not counted", Explained.Reason, StringComparison.Ordinal);
        _scene.SetState(silent, NodeState.Down);
        Assert.Equal(1, Run(30, rate: 0)[^1]);
    }

    [Fact]
    public void Neither_a_new_leader_nor_a_gap_in_the_reports_shortens_the_delay()
    {
        Create(ByRequests, replicas: 4);
        Run(12, rate: 0);
        _scene.Loops.Rebuild(_scene.State);
        Assert.Equal(4, Run(12, rate: 0)[^1]);
        _scene.Advance(TimeSpan.FromSeconds(60));
        Assert.Equal(4, Run(12, rate: 0)[^1]);
        Assert.Equal(1, Run(8, rate: 0)[^1]);
    }

    [Fact]
    public void Tasks_that_take_no_requests_are_not_taken_for_low_load()
    {
        Create(ByRequests, replicas: 4);
        foreach (TaskRecord task in _scene.CurrentOf(_web))
            _scene.Change(tx => tx.Put(
                task with { Status = task.Status with { Message = Cluster.Model.Objects.TaskStatus.Unhealthy } }));
        Assert.Equal(4, Run(60, rate: 0)[^1]);
    }

    [Theory]
    [InlineData(500, 0, 4)]
    [InlineData(0, 250, 7)]
    [InlineData(0, 0, 2)]
    public void Processor_use_is_a_share_of_the_limit_or_the_reservation_or_one_processor(
        int limit, int reservation, int expected)
    {
        ResourceRequirements resources =
            new() { Limits = new(limit * 1_000_000L, 0), Reservations = new(reservation * 1_000_000L, 0) };
        Create(ByRequests with { Targets = new(50, 0, 0) }, replicas: 2, resources);
        _usage = new(5_000_000_000, 0);
        Assert.Equal([2, 2], Run(4, rate: 0)); // a start does not count
        Assert.Equal(expected, Settled(new(900_000_000, 0)));
    }

    [Fact]
    public void The_figure_that_needs_the_most_tasks_decides()
    {
        Create(ByRequests with { Max = 3, Targets = new(0, 50, 100) }, resources: new() { Limits = new(0, 100 << 20) });
        _usage = new(0, 70 << 20);
        Assert.Equal(3, Run(30, rate: 10)[^1]);
        Assert.Equal("memory at 70% in 1 task, with a target of 50%", Web.Scaling.Steps[0].Reason);
    }

    [Fact]
    public void Goes_to_zero_when_idle_and_wakes_at_once()
    {
        Create(new() { Min = 0, Max = 5, IdleTime = TimeSpan.FromMinutes(1) });
        _open = 1;
        Assert.Equal(1, Run(200, rate: 0)[^1]);
        _open = 0;
        Assert.Equal(1, Run(58, rate: 0)[^1]);
        Assert.Equal(0, Run(4, rate: 0)[^1]);
        Assert.Empty(_scene.CurrentOf(_web));
        _waiting = 1;
        Report(rate: 0);
        Assert.Single(_scene.CurrentOf(_web));
        Assert.Equal(["no request for 1m0s", "a request is waiting"], Web.Scaling.Steps.Select(static step => step.Reason));
    }

    [Fact]
    public void Goes_to_zero_only_when_the_release_has_seen_a_task_run()
    {
        StackSpec file = ReleaseScene.FileOf(ReleaseScene.Entry("web:1", ReleaseScene.Nowhere));
        ServiceSpec web = Routed(file.Services[0]) with { Scaling = new() { Min = 0, Max = 5, IdleTime = TimeSpan.FromMinutes(1) } };
        _scene.Do(tx => new DeployOrder(file with { Services = [web] }, new(_scene.Ids.Next())).Apply(tx, _scene.Ids));
        _web = _scene.State.Services.Single().Id;
        Assert.Equal(1, Run(200, rate: 0)[^1]);
        Assert.Equal(ReleaseState.Deploying, _scene.State.Stacks.Single().Release!.State);

        _reporting.Add(_scene.AddNode("nowhere"));
        Assert.Equal(0, Run(200, rate: 0)[^1]);
        Assert.Equal(ReleaseState.Succeeded, _scene.State.Stacks.Single().Release!.State);
    }

    [Fact]
    public void Follows_the_clock_of_its_time_zone_and_keeps_a_users_count_until_the_next_time()
    {
        ScalingPolicy policy = new()
        {
            Min = 0, Max = 9, Schedule = [new("0 8 * * *", 5), new("0 20 * * *", 0)], TimeZone = "Europe/Berlin",
        };
        _web = _scene.AddService("web", 1, spec => spec with { Scaling = policy });
        Assert.False(ClusterLoad.IsWatched(Web));
        _scene.Advance(TimeSpan.FromHours(7) - TimeSpan.FromSeconds(1));
        Assert.Equal(0, Count);
        _scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(5, Count);
        _scene.Scale(_web, 3);
        _scene.Loops.Rebuild(_scene.State);
        _scene.Advance(TimeSpan.FromHours(11));
        Assert.Equal(3, Count);
        _scene.Sleep(TimeSpan.FromHours(3));
        _scene.Loops.Rebuild(_scene.State);
        _scene.Settle();
        Assert.Equal(0, Count);
    }

    [Fact]
    public void A_schedule_is_the_minimum_of_a_service_that_follows_its_load()
    {
        Create(ByRequests with { Schedule = [new("0 * * * *", 4), new("5 * * * *", 1)] });
        Assert.Equal(4, Run(60, rate: 0)[^1]);
        Assert.Equal(7, Run(30, rate: 700)[^1]);
        Assert.Equal(4, Run(200, rate: 0)[^1]);
        Assert.Equal(1, Run(20, rate: 0)[^1]);
    }

    [Fact]
    public void Steps_are_no_revisions_and_a_rollback_keeps_the_count()
    {
        Create(ByRequests);
        _scene.UpdateImage(_web, "lab/web:2");
        Run(30, rate: 600);
        _scene.Scale(_web, 7);
        Assert.Equal((2, "lab/web:1"), (Web.Revision.Number, Web.PreviousSpec!.Container.Image));
        ServiceRecord back = _scene.Rollback(_web);
        Assert.Equal((7, "lab/web:1"), (back.Spec.Replicas, back.Spec.Container.Image));

        _scene.Update(_web, static spec => spec with { Scaling = null, Replicas = 30 });
        Assert.Equal(
            20, _scene.Do(tx => ServiceCommands.Rollback(tx, _web, Web.Meta.Version, revision: 2)).Spec.Replicas);
    }

    [Fact]
    public void A_stack_that_is_deployed_again_keeps_the_count()
    {
        Labels labels = Labels.Empty.With(StackRecord.Label, "shop");
        ServiceSpec spec =
            Routed(new() { Name = "shop_web", Labels = labels, Container = new() { Image = "web", Labels = labels } });
        StackDeployment Deploy(ScalingPolicy policy) => _scene.Do(tx => StackCommands.Deploy(
            tx, new() { Name = "shop", Services = [spec with { Scaling = policy }] }, prune: false, _scene.Ids));
        Deploy(ByRequests);
        _web = _scene.State.FindServiceByName("shop_web")!.Id;
        Run(20, rate: 600);
        Assert.Empty(Deploy(ByRequests).Changes);
        Assert.Equal(6, Count);
        Deploy(ByRequests with { Max = 4 });
        Assert.Equal(4, Count);
    }

    [Fact]
    public void Refuses_a_count_outside_of_the_range_a_wrong_schedule_and_the_first_feature_level()
    {
        Create(ByRequests);
        Assert.Contains("within 1..20 replicas, so it cannot have 21", Refusal(Web.Spec with { Replicas = 21 }),
            StringComparison.Ordinal);
        Assert.Contains(
            "has 2 fields", Refusal(Web.Spec with { Scaling = ByRequests with { Schedule = [new("0 8", 2)] } }),
            StringComparison.Ordinal);
        ControlScene old = new(featureLevel: FeatureLevels.First);
        Assert.StartsWith(
            "a service cannot have a range of replicas",
            old.Refuses(tx => ServiceCommands.Create(tx, Web.Spec, old.Ids)).Message,
            StringComparison.Ordinal);

        string Refusal(ServiceSpec spec) =>
            _scene.Refuses(tx => ServiceCommands.Update(tx, _web, Web.Meta.Version, spec)).Message;
    }

    [Fact]
    public void Survives_a_node_that_repeats_the_largest_figures()
    {
        Create(new() { Min = 1, Max = 3, Targets = new(60, 0, 0) });
        TaskRecord task = _scene.CurrentOf(_web)[0];
        TaskLoadReport huge = new(task.Id, new(1L << 50, 1L << 50), default, 0);
        ServiceLoadReport service = new(_web, LoadReport.Period, 0, [.. Enumerable.Repeat(huge, 10_000)]);
        for (int i = 0; i < 4; i++)
        {
            _scene.Loops.TakeLoad(_scene.State, task.NodeId, new([service]), _scene.Now);
            _scene.Advance(LoadReport.Period);
        }

        Assert.Equal(3, Count);
        LoadReport decoded = new LoadReport([service, service]).ToProto().ToModel();
        Assert.Single(Assert.Single(decoded.Services).Tasks);
    }

    private static ServiceSpec Routed(ServiceSpec spec) => spec with { Routes = [new RouteSpec { Host = "a.org" }] };

    private void Create(ScalingPolicy policy, int replicas = 1, ResourceRequirements? resources = null)
    {
        _web = _scene.AddService(
            "web", replicas, spec => Routed(spec) with { Scaling = policy, Resources = resources ?? new() });
        _scene.AgentsObey();
    }

    /// <summary>Returns the count after a minute in which the tasks share this usage.</summary>
    private int Settled(Resources total)
    {
        for (int i = 0; i < 30; i++)
        {
            _usage = new(total.NanoCpus / Count, 0);
            Run(2, rate: 0);
        }

        return Count;
    }

    /// <summary>Returns the count after each report.</summary>
    private int[] Run(int seconds, int rate) => [.. Enumerable.Range(0, seconds / 2).Select(_ =>
    {
        _scene.Advance(LoadReport.Period);
        Report(rate);
        return Count;
    })];

    private void Report(int rate)
    {
        foreach (NodeId node in _reporting)
        {
            RequestCounts requests = new(2 * rate / _reporting.Count, 0, []);
            ValueList<TaskLoadReport> tasks = [.. _scene.CurrentOf(_web).Select((task, i) =>
                new TaskLoadReport(task.Id, _usage, i == 0 ? requests : default, _open) { Probe = 200 })];
            _scene.Loops.TakeLoad(_scene.State, node, new([new(_web, LoadReport.Period, _waiting, tasks)]), _scene.Now);
        }

        _scene.AgentsObey();
    }
}
