using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>A stack whose service waits for a migration: no new code starts before it, and its failure ends the deployment.</summary>
public sealed class MigrationGateTests
{
    private const string Error = "task: non-zero exit (1)";

    private ControlScene _scene = new();
    private Func<ServiceSpec, ServiceSpec> _web = static spec => spec;
    private Func<ServiceSpec, ServiceSpec> _migration = static spec => spec;
    private bool _hasWorker;

    private ServiceRecord Web => _scene.State.FindServiceByName("app_web")!;

    private ServiceRecord Migration => _scene.State.FindServiceByName("app_migrate")!;

    private StackRecord Stack => _scene.State.FindStackByName("app")!;

    [Fact]
    public void Prunes_a_service_only_when_the_release_has_succeeded()
    {
        _hasWorker = true;
        Release(1);
        _hasWorker = false;
        Deploy(2);
        EndMigration(TaskState.Failed);
        Assert.Equal("1", Running(_scene.State.FindServiceByName("app_worker")!));

        Release(3);
        Assert.Equal(ReleaseState.Succeeded, Stack.Release!.State);
        Assert.Null(_scene.State.FindServiceByName("app_worker"));
    }

    [Fact]
    public void Prunes_at_once_a_service_whose_port_another_takes_over()
    {
        ValueList<PortSpec> port = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)];
        _web = spec => spec with { Ports = port };
        Release(1);
        _web = spec => spec with { Name = "app_front", Ports = port };
        Deploy(2);
        Assert.Null(_scene.State.FindServiceByName("app_web"));
        Assert.Equal(8080, Assert.Single(_scene.State.FindServiceByName("app_front")!.PublishedPorts).PublishedPort);
    }

    [Fact]
    public void Prunes_at_once_if_no_migration_runs()
    {
        _hasWorker = true;
        Release(1);
        _hasWorker = false;
        Deploy(1);
        Assert.Null(_scene.State.FindServiceByName("app_worker"));
    }

    [Theory]
    [InlineData(FeatureLevels.Second)]
    [InlineData(FeatureLevels.Third)]
    public void Added_replicas_get_the_old_version_until_the_migration_has_completed(int level)
    {
        _scene = new ControlScene(featureLevel: level);
        Release(1);
        Deploy(2, replicas: 2);
        Assert.Equal("11", Running(Web));
        _scene.Scale(Web.Id, 3);
        Pass(5);
        Assert.Equal("111", Running(Web));

        EndMigration(TaskState.Complete);
        Assert.Equal("222", Running(Web));
        Assert.Null(Web.Gate);
    }

    [Theory]
    [InlineData(ServiceMode.ReplicatedJob)]
    [InlineData(ServiceMode.Replicated)]
    public void A_failed_migration_fails_the_release_and_an_unchanged_deployment_runs_it_again(ServiceMode mode)
    {
        _migration = spec => spec with { Mode = mode };
        Release(1);
        Deploy(2, replicas: 2);
        EndMigration(TaskState.Failed);
        Assert.Equal($"paused: its dependency app_migrate failed: {Error}", Web.Update!.Message);
        Assert.Equal(ReleaseState.Failed, Stack.Release!.State);
        Assert.Equal("11", Running(Web));
        Assert.Equal("previous version: app_migrate failed", ServiceSummary.Of(Web).UpdateNote);
        Assert.Equal("app:1", ServiceSummary.Of(Web).RunningImage);

        // The response to the deployment must not show the old failure.
        Submit(2, replicas: 2);
        Assert.False(Web.Gate!.HasFailed);
        Assert.Equal(UpdateState.Updating, Web.Update!.State);
        Pass(2);
        EndMigration(TaskState.Complete);
        Assert.Equal("22", Running(Web));
        Assert.Equal(ReleaseState.Succeeded, Stack.Release!.State);
    }

    [Fact]
    public void A_first_deployment_fails_with_its_migration_and_starts_nothing()
    {
        _scene.AddNode();
        Deploy(1);
        EndMigration(TaskState.Failed);
        _scene.Scale(Web.Id, 2);
        Pass(5);
        Assert.Equal(Error, Web.Gate!.Failure);
        Assert.Equal(ReleaseState.Failed, Stack.Release!.State);
        Assert.Empty(Running(Web));

        // Release 1 never ran, so it is no old version for added tasks.
        Deploy(2, replicas: 3);
        Assert.Empty(Running(Web));
        EndMigration(TaskState.Complete);
        Assert.Equal("222", Running(Web));
        Assert.DoesNotContain(_scene.TasksOf(Web.Id), task => VersionOf(task) == '1' && !task.NodeId.IsNone);
    }

    [Fact]
    public void A_migration_that_is_retried_holds_the_update_without_failing_it()
    {
        _migration = static spec => spec with { Restart = new RestartPolicy() };
        Release(1);
        Deploy(2);
        EndMigration(TaskState.Failed);
        Assert.Equal(UpdateState.Updating, Web.Update!.State);
        Assert.Equal("app_migrate", Web.Gate!.Dependency);
        EndMigration(TaskState.Complete);
        Assert.Equal("2", Running(Web));
    }

    [Fact]
    public void Restarts_drains_lost_nodes_and_a_new_leader_keep_the_old_version()
    {
        Release(1);
        Deploy(2, replicas: 2);
        EndMigration(TaskState.Failed);
        _scene.Loops.Rebuild(_scene.State);
        _scene.Report(_scene.CurrentOf(Web.Id)[0], TaskState.Failed);
        Pass(10);
        NodeId first = _scene.State.Nodes.Single().Id;
        NodeId second = _scene.AddNode("second");
        _scene.Drain(first);
        Pass(10);
        _scene.AddNode("third");
        _scene.SetState(second, NodeState.Down);
        Pass(10);
        Assert.Equal("11", Running(Web));
        Assert.DoesNotContain(_scene.TasksOf(Web.Id), task => VersionOf(task) == '2');
    }

    [Fact]
    public void A_new_node_gets_the_old_version_of_a_global_service()
    {
        _web = static spec => spec with { Mode = ServiceMode.Global };
        Release(1);
        Deploy(2);
        _scene.AddNode("second");
        Pass(5);
        Assert.Equal("11", Running(Web));
        EndMigration(TaskState.Complete);
        Assert.Equal("22", Running(Web));
    }

    [Fact]
    public void A_scheduled_job_keeps_running_its_old_version()
    {
        _web = static spec =>
            spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Schedule = new JobSchedule { Cron = "* * * * *", Overlap = OverlapPolicy.Replace },
            };
        Release(1);
        Deploy(2);
        EndMigration(TaskState.Failed);
        ulong earlierRun = Web.Job!.Run;
        Pass(60);
        Assert.NotEqual(earlierRun, Web.Job!.Run);
        Assert.Equal("1", Running(Web));

        Deploy(2);
        EndMigration(TaskState.Complete);
        Pass(60);
        Assert.Equal("2", Running(Web));
    }

    [Fact]
    public void A_waiting_run_does_not_start_with_the_version_whose_migration_failed()
    {
        _web = static spec =>
            spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Schedule = new JobSchedule { Cron = "1 0 * * *" },
            };
        _scene.AddNode();
        Deploy(1);
        EndMigration(TaskState.Failed);
        Pass(60);
        Assert.True(_scene.CurrentOf(Web.Id).Single().WaitsForOthers);

        Deploy(2);
        EndMigration(TaskState.Complete);
        Assert.Equal("2", Running(Web));
    }

    [Fact]
    public void A_request_wakes_the_old_version_although_no_task_of_it_is_left()
    {
        _web = static spec =>
            spec with
            {
                Routes = [new RouteSpec { Host = "app.test" }],
                Scaling = new ScalingPolicy { Min = 0, Max = 2 },
            };
        Release(1, replicas: 0);
        Deploy(2, replicas: 0);
        EndMigration(TaskState.Failed);
        Assert.Empty(_scene.TasksOf(Web.Id));

        LoadReport waiting = new([new ServiceLoadReport(Web.Id, LoadReport.Period, Waiting: 1, [])]);
        _scene.Loops.TakeLoad(_scene.State, _scene.State.Nodes.Single().Id, waiting, _scene.Now);
        Pass(2);
        Assert.Equal("1", Running(Web));
    }

    [Fact]
    public void A_service_that_waits_by_way_of_another_is_held_back_too()
    {
        _hasWorker = true;
        Release(1);
        Deploy(2);
        EndMigration(TaskState.Failed);
        ServiceRecord worker = _scene.State.FindServiceByName("app_worker")!;
        Assert.Equal("1", Running(worker));
        Assert.Equal("app_migrate", DependencyGate.FindFailed(worker));
    }

    [Fact]
    public void The_failure_action_rollback_restores_the_spec()
    {
        _web = static spec => spec with { Update = new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback } };
        Release(1);
        Deploy(2);
        EndMigration(TaskState.Failed);
        Assert.Equal(UpdateState.RollbackCompleted, Web.Update!.State);
        Assert.Equal("app:1", Web.Spec.Container.Image);
        Assert.Equal("app_migrate", DependencyGate.FindFailed(Web));
        Assert.Contains(Error, _scene.State.RevisionsOf(Web.Id.Value).Last().Outcome, StringComparison.Ordinal);
    }

    [Fact]
    public void The_old_migration_of_an_automatic_rollback_admits_no_new_code()
    {
        UpdatePolicy policy = new() { FailureAction = UpdateFailureAction.Rollback };
        _migration = spec => spec with { Mode = ServiceMode.Replicated, Update = policy };
        Release(1);
        Deploy(2);
        EndMigration(TaskState.Failed);
        EndMigration(TaskState.Complete);
        Assert.Equal("1", Running(Web));
        Assert.True(Web.Gate!.HasFailed);
    }

    [Theory]
    [InlineData(ServiceMode.ReplicatedJob, TaskState.Complete)]
    [InlineData(ServiceMode.ReplicatedJob, TaskState.Failed)]
    [InlineData(ServiceMode.ReplicatedJob, TaskState.Running)]
    [InlineData(ServiceMode.Replicated, TaskState.Complete)]
    [InlineData(ServiceMode.Replicated, TaskState.Failed)]
    public void A_stack_rollback_does_not_run_the_old_migration(ServiceMode mode, TaskState end)
    {
        _migration = spec => spec with { Mode = mode };
        Release(1);
        Deploy(2);
        EndMigration(end);

        _scene.Do(t => StackCommands.Rollback(t, Stack.Id, 0, _scene.Ids));
        Pass(30);
        Assert.Empty(_scene.CurrentOf(Migration.Id));
        Assert.Equal("app:1", Migration.Spec.Container.Image);
        Assert.Equal("1", Running(Web));
        Assert.Equal(ReleaseState.Succeeded, Stack.Release!.State);

        Deploy(2);
        Assert.Equal("2", Running(Migration));
        Assert.Equal("1", Running(Web));
        EndMigration(TaskState.Complete);
        Assert.Equal("2", Running(Web));
    }

    [Fact]
    public void Restoring_a_failed_release_runs_its_migration_first()
    {
        Release(1);
        Deploy(2);
        EndMigration(TaskState.Failed);
        _scene.Do(t => StackCommands.Rollback(t, Stack.Id, 0, _scene.Ids));
        Pass(10);

        _scene.Do(t => StackCommands.Rollback(t, Stack.Id, 2, _scene.Ids));
        Pass(10);
        Assert.Equal("2", Running(Migration));
        Assert.Equal("1", Running(Web));
    }

    private void Release(int version, int replicas = 1)
    {
        _scene.AddNode();
        Deploy(version, replicas);
        EndMigration(TaskState.Complete);
        Assert.Null(Web.Gate);
    }

    private void Deploy(int version, int replicas = 1)
    {
        Submit(version, replicas);
        Pass(2);
    }

    private void Submit(int version, int replicas)
    {
        ServiceSpec plain = new()
        {
            Name = "app_web",
            Labels = Labels.Empty.With(StackRecord.Label, "app"),
            Container = new ContainerSpec { Image = $"app:{version}" },
        };
        ServiceSpec migration = plain with
        {
            Name = "app_migrate",
            Mode = ServiceMode.ReplicatedJob,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
        };
        ServiceSpec web = plain with
        {
            Replicas = replicas,
            DependsOn = [new ServiceDependency(migration.Name, DependencyCondition.Completed)],
        };
        List<ServiceSpec> services = [_web(web), _migration(migration)];
        if (_hasWorker)
        {
            ServiceDependency onWeb = new(web.Name, DependencyCondition.Started);
            services.Add(plain with { Name = "app_worker", DependsOn = [onWeb] });
        }

        StackSpec stack = new() { Name = "app", Services = [.. services] };
        _scene.Do(t => StackCommands.Deploy(t, stack, prune: true, _scene.Ids));
    }

    private void EndMigration(TaskState end)
    {
        _scene.Report(_scene.CurrentOf(Migration.Id).Single(), end, end == TaskState.Failed ? Error : "");
        Pass(30);
    }

    private void Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(1));
            ControlInvariants.Check(_scene.State);
        }

        _scene.AgentsObey();
    }

    /// <summary>Returns the version of each task that runs.</summary>
    private string Running(ServiceRecord service) =>
        string.Concat(
            _scene.CurrentOf(service.Id).Where(static task => task.Status.State == TaskState.Running).Select(VersionOf)
        );

    private char VersionOf(TaskRecord task) => _scene.State.GetTemplate(task.Template)!.Container.Image[^1];
}
