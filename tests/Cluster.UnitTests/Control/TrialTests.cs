using Cluster.Control.Api;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>
/// Canary and blue-green updates, rollbacks because of requests, and the commands that steer updates.
/// </summary>
public sealed class TrialTests : UpdateTests
{
    private const string Failures = "rolled back: the new tasks failed ";

    private static readonly UpdatePolicy Canary = new() { Strategy = UpdateStrategy.Canary },
        BlueGreen = new() { Strategy = UpdateStrategy.BlueGreen };

    private UpdateTrial Trial => Service.Update!.Trial!;

    [Fact]
    public void A_canary_takes_its_steps_and_keeps_the_old_tasks_until_the_last()
    {
        Begin(8, Canary);
        Assert.Equal((5, "oooooooon"), (Trial.Share, Serving()));
        Assert.Equal(5, Endpoints().Single(task => task.CanaryShare > 0).CanaryShare);
        Pass(280);
        Assert.Equal("canary step 1 of 3: new tasks get 5% of the requests for 5m0s", Service.Update!.Message);
        Pass(30);
        Assert.Equal((25, "oooooonn", 10), (Trial.Share, Serving(), Running()));
        Assert.Equal(2, Endpoints().Count(task => task.IsOnlyRouted));
        Pass(300);
        Finish();
        Assert.Equal((UpdateState.Completed, "nnnnnnnn", 8), (Service.Update!.State, Serving(), Running()));
    }

    [Fact]
    public void Blue_green_switches_once_when_all_new_tasks_work()
    {
        Begin(3, BlueGreen, seconds: 0);
        Scene.Settle();
        foreach (TaskRecord task in New().Skip(1)) Scene.Report(task, TaskState.Running);
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(("ooo", 5), (Serving(), Running()));
        Pass(6);
        Assert.Equal(("nnn", 6), (Serving(), Running()));
        Pass(310);
        Assert.Equal((UpdateState.Completed, "nnn", 3), (Service.Update!.State, Serving(), Running()));
    }

    [Fact]
    public void Blue_green_spreads_the_new_tasks_wherever_the_old_ones_are()
    {
        Start(4, BlueGreen);
        Scene.AddNode("empty");
        Scene.UpdateImage(Web, "lab/web:2");
        Pass(15);
        int even = (int)Math.Ceiling(4.0 / Scene.State.Nodes.Count());
        Assert.Equal(even, New().CountBy(task => task.NodeId).Max(node => node.Value));
    }

    [Theory]
    [InlineData(UpdateStrategy.Canary)]
    [InlineData(UpdateStrategy.BlueGreen)]
    public void An_abort_returns_the_traffic_at_once_and_starts_no_task(UpdateStrategy strategy)
    {
        Begin(3, new UpdatePolicy { Strategy = strategy });
        TaskId[] old = [.. Old().Select(task => task.Id)];
        Scene.Do(t => UpdateCommands.Abort(t, Web));
        Assert.Equal(old.Order(), Endpoints().Where(task => task.TakesConnections).Select(task => task.Id).Order());
        Assert.Contains(
            "already being rolled back", Scene.Refuses(t => UpdateCommands.Abort(t, Web)).Message, StringComparison.Ordinal);
        Finish();
        Assert.Equal(old, Scene.CurrentOf(Web).Select(task => task.Id));
        Assert.Equal("rolled back: aborted on request", Service.Update!.Message);
        Assert.Empty(Scene.State.RevisionsOf(Web.Value).Last().Outcome);
    }

    [Fact]
    public void A_paused_canary_keeps_its_share_and_continue_ends_a_wait()
    {
        Begin(3, Canary);
        Scene.Do(t => UpdateCommands.Pause(t, Web));
        Pass(60);
        Scene.Do(t => UpdateCommands.Continue(t, Web));
        Pass(10);
        Assert.Equal(5, Trial.Share);
        Scene.Do(t => UpdateCommands.Continue(t, Web));
        Pass(10);
        Scene.Do(t => UpdateCommands.Pause(t, Web));
        Pass(600);
        Assert.Equal((25, "ooon"), (Trial.Share, Serving()));
    }

    [Fact]
    public void A_rolling_update_pauses_and_continues_on_request()
    {
        Begin(3, new UpdatePolicy { Delay = TimeSpan.FromMinutes(1) });
        Scene.Do(t => UpdateCommands.Pause(t, Web));
        Pass(200);
        Assert.Equal("oon", Serving());
        Scene.Do(t => UpdateCommands.Continue(t, Web));
        Pass(200);
        Assert.Equal("nnn", Serving());
        Assert.Contains("has no update to abort", Scene.Refuses(t => UpdateCommands.Abort(t, Web)).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UpdateStrategy.Rolling)]
    [InlineData(UpdateStrategy.Canary)]
    [InlineData(UpdateStrategy.BlueGreen)]
    public void Goes_back_when_the_new_tasks_fail_every_tenth_request(UpdateStrategy strategy)
    {
        Begin(3, new UpdatePolicy { Strategy = strategy, Delay = TimeSpan.FromMinutes(1) }, seconds: 0);
        Visit(30, failing: 10);
        Assert.StartsWith(Failures, Service.Update!.Message, StringComparison.Ordinal);
        Assert.Equal("lab/web:1", Service.Spec.Container.Image);
        Assert.StartsWith(Failures, Scene.State.RevisionsOf(Web.Value).Last().Outcome, StringComparison.Ordinal);
    }

    [Fact]
    public void The_history_of_a_plain_service_has_no_reason_for_a_rollback()
    {
        Start(2, new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback });
        Scene.UpdateImage(Web, "lab/web:2");
        Refuse("lab/web:2");
        Assert.Equal(UpdateState.RollbackCompleted, Service.Update!.State);
        Assert.Equal(["", ""], Scene.State.RevisionsOf(Web.Value).Select(revision => revision.Outcome));
    }

    [Fact]
    public void Blue_green_goes_back_at_one_request_a_second()
    {
        Begin(1, BlueGreen, seconds: 0);
        Visit(45, (_, isNew) => new(1, isNew ? 1 : 0, [1]));
        Assert.StartsWith(Failures + "11 of 11", Service.Update!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_canary_is_not_blamed_for_trouble_of_both_sides_in_a_later_step()
    {
        Begin(1, Canary, seconds: 0);
        Visit(310, Divided(fails: false));
        Assert.Equal(25, Trial.Share);
        Visit(10, Divided(fails: true));
        Visit(10, Divided(fails: false));
        Assert.Equal(25, Trial.Share);

        Func<TaskEndpoint, bool, RequestCounts> Divided(bool fails) => (_, isNew) =>
        {
            int share = Service.Update!.Trial?.Share ?? 0, count = isNew ? share : 100 - share;
            return new(count, fails ? count : 0, [count]);
        };
    }

    [Fact]
    public void A_pause_on_request_holds_through_an_unchanged_spec_and_a_tolerated_failure()
    {
        Begin(3, Canary with { MaxFailureRatio = 0.5 });
        Scene.Do(t => UpdateCommands.Pause(t, Web));
        for (int round = 0; round < 2; round++)
        {
            Scene.Do(t => ServiceCommands.Update(t, Web, Service.Meta.Version, Service.Spec));
            Assert.True(Service.Update!.IsPausedOnRequest);
            if (round == 0) Fail(New()[0], "crashed");
            Pass(10);
        }

        Scene.Do(t => UpdateCommands.Continue(t, Web));
        Assert.True(Service.Update!.IsGoingOn);
    }

    [Fact]
    public void The_scaler_adds_old_tasks_to_a_canary_and_removes_none_while_it_is_paused()
    {
        ScalingPolicy policy = new() { Min = 0, Max = 9, Targets = new(0, 0, 100), IdleTime = TimeSpan.FromMinutes(1) };
        Begin(2, Canary, scaling: policy);
        Visit(10, (task, _) => new(task.CanaryShare > 0 ? 0 : 400 / Old().Count, 0, []));
        int count = Service.Spec.Replicas;
        Assert.InRange(count, 4, 9);
        Assert.Equal((5, count, 1), (Trial.Share, Old().Count, New().Count));
        Scene.Do(t => UpdateCommands.Pause(t, Web));
        Visit(120, (_, _) => default);
        Assert.Equal((5, count), (Trial.Share, Service.Spec.Replicas));
        Scene.Do(t => UpdateCommands.Abort(t, Web));
        Visit(120, (_, _) => default);
        Assert.Equal(("lab/web:1", 0), (Service.Spec.Container.Image, Service.Spec.Replicas));
    }

    [Fact]
    public void A_schedule_lowers_the_count_only_after_the_trial()
    {
        Begin(3, Canary);
        ScalingPolicy policy = new() { Min = 1, Max = 9, Schedule = [new("* * * * *", 1)] };
        Scene.Do(t => ServiceCommands.Update(t, Web, Service.Meta.Version, Service.Spec with { Scaling = policy }));
        Pass(70);
        Assert.Equal((5, 3), (Trial.Share, Service.Spec.Replicas));
        Pass(560);
        Assert.Equal(1, Service.Spec.Replicas);
    }

    [Fact]
    public void A_change_in_place_after_the_switch_keeps_the_way_back()
    {
        Begin(2, BlueGreen);
        Scene.Scale(Web, 3);
        Assert.Equal((100, "lab/web:1"), (Trial.Share, Service.PreviousSpec!.Container.Image));
    }

    [Theory]
    [InlineData(UpdateStrategy.Canary)]
    [InlineData(UpdateStrategy.BlueGreen)]
    public void A_new_leader_watches_before_it_goes_on(UpdateStrategy strategy)
    {
        Begin(3, new UpdatePolicy { Strategy = strategy }, seconds: 0);
        Visit(20, failing: 0);
        Scene.Sleep(TimeSpan.FromHours(1));
        Scene.Loops.Rebuild(Scene.State);
        Visit(20, failing: 10);
        Assert.StartsWith(Failures, Service.Update!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Goes_back_when_a_new_task_ends_long_after_its_start()
    {
        Begin(2, BlueGreen, seconds: 100);
        Fail(New()[0], "crashed");
        Scene.Settle();
        Assert.Equal("lab/web:1", Service.Spec.Container.Image);
        Assert.Equal("nn", Serving());
    }

    [Fact]
    public void Goes_back_when_the_new_tasks_find_no_room()
    {
        Start(2, BlueGreen, spec => spec with { Resources = Reserving(3) });
        Scene.UpdateImage(Web, "lab/web:2");
        Pass(630);
        Assert.Contains("did not start running within", Service.Update!.Message, StringComparison.Ordinal);
        Assert.Equal((UpdateState.RollbackCompleted, 2), (Service.Update.State, Running()));
    }

    [Fact]
    public void Scaling_during_a_canary_adds_old_tasks_and_keeps_the_share()
    {
        Begin(2, Canary);
        Scene.Scale(Web, 30);
        Pass(10);
        Assert.Equal((5, 30, 2), (Trial.Share, Old().Count, New().Count));
        Scene.Scale(Web, 0);
        Finish();
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
    }

    [Fact]
    public void An_update_after_the_switch_starts_from_the_tasks_that_have_the_traffic()
    {
        Begin(2, BlueGreen);
        TaskId[] green = [.. New().Select(task => task.Id).Order()];
        Scene.UpdateImage(Web, "lab/web:3");
        Assert.Equal(green, Endpoints().Where(task => task.TakesConnections).Select(task => task.Id).Order());
        Pass(20);
        Scene.Do(t => UpdateCommands.Abort(t, Web));
        Finish();
        Assert.Equal(green, Scene.CurrentOf(Web).Select(task => task.Id).Order());
    }

    [Fact]
    public void A_drained_node_does_not_end_a_trial()
    {
        Begin(1, Canary);
        Scene.AddNode("other");
        Scene.Drain(Old()[0].NodeId);
        Pass(20);
        Assert.Equal((5, "on"), (Trial.Share, Serving()));
    }

    [Theory]
    [InlineData("job", "a job has no rolling updates")]
    [InlineData("global", "it needs mode replicated")]
    [InlineData("port", "directly in mode host")]
    [InlineData("volume", "both write to volume data")]
    [InlineData("steps", "update steps 25%,5% are not allowed")]
    [InlineData("rolling", "an update pause needs")]
    [InlineData("rollback", "a rollback has no strategy")]
    public void Refuses_what_cannot_work(string kind, string message)
    {
        ServiceSpec spec = new() { Name = "web", Container = new ContainerSpec { Image = "web" }, Update = Canary };
        Mount volume = new() { Type = MountType.Volume, Source = "data", Target = "/data" };
        spec = kind switch
        {
            "job" => spec with { Mode = ServiceMode.ReplicatedJob },
            "global" => spec with { Mode = ServiceMode.Global },
            "port" => spec with { Ports = [new(PortProtocol.Tcp, 80, 80, PublishMode.Host)] },
            "volume" => spec with { Container = spec.Container with { Mounts = [volume] } },
            "steps" => spec with { Update = Canary with { Steps = [25, 5] } },
            "rolling" => spec with { Update = new() { Pause = TimeSpan.Zero } },
            _ => spec with { Rollback = Canary },
        };
        Assert.Contains(
            message, Scene.Refuses(t => ServiceCommands.Create(t, spec, Scene.Ids)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Needs_the_second_feature_level()
    {
        ControlScene old = new(featureLevel: Cluster.Model.FeatureLevels.First);
        ServiceSpec spec = new() { Name = "web", Container = new ContainerSpec { Image = "web" }, Update = BlueGreen };
        Assert.Contains("until all managers", old.Refuses(t => ServiceCommands.Create(t, spec, old.Ids)).Message,
            StringComparison.Ordinal);
    }

    private void Begin(int replicas, UpdatePolicy policy, int seconds = 15, ScalingPolicy? scaling = null)
    {
        Start(replicas, policy, spec => spec with { Routes = [new() { Host = "web.test" }], Scaling = scaling });
        Scene.UpdateImage(Web, "lab/web:2");
        Pass(seconds);
    }

    private void Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            Scene.AgentsObey();
            Scene.Advance(TimeSpan.FromSeconds(1));
            ControlInvariants.Check(Scene.State);
        }
    }

    /// <summary>
    /// Each second, a canary gets 20 requests and any other task 100. The new image fails a percentage.
    /// </summary>
    private void Visit(int seconds, int failing) => Visit(seconds, (task, isNew) =>
    {
        int count = task.CanaryShare > 0 ? 20 : 100;
        return new(count, isNew ? count * failing / 100 : 0, [count]);
    });

    private void Visit(int seconds, Func<TaskEndpoint, bool, RequestCounts> requests)
    {
        for (int i = 0; i < seconds; i++)
        {
            Pass(1);
            IEnumerable<TaskLoadReport> tasks =
                from task in Endpoints()
                where task.TakesConnections
                let isNew = Scene.State.GetTemplate(Scene.Task(task.Id).Template)!.Container.Image == "lab/web:2"
                select new TaskLoadReport(task.Id, null, requests(task, isNew), 0);
            LoadReport report = new([new(Web, TimeSpan.FromSeconds(1), 0, [.. tasks])]);
            Scene.Loops.TakeLoad(Scene.State, Scene.State.Nodes.First().Id, report, Scene.Now);
        }
    }

    private IEnumerable<TaskEndpoint> Endpoints() =>
        Scene.TasksOf(Web).Select(task => EndpointItems.Of(Scene.State, task.Id)?.Content).OfType<TaskEndpoint>();

    /// <summary>
    /// Returns a letter for each task that takes connections: n with the service's template, otherwise o.
    /// </summary>
    private string Serving() => string.Concat(Endpoints().Where(task => task.TakesConnections)
        .Select(task => Scene.Task(task.Id).Template == Service.Template ? 'n' : 'o').OrderDescending());
}
