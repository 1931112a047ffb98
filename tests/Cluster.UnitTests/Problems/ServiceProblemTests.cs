using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Problems;

/// <summary>The problems of services, jobs and stacks.</summary>
public sealed class ServiceProblemTests
{
    private const int Minute = 60;
    private const string Exit = "task: non-zero exit (1)";
    private const string BadImage = "lab/web:bad";

    private readonly ProblemScene _scene = new();

    private ControlScene Control => _scene.Control;

    [Fact]
    public void Closed_routes_are_a_problem_until_they_open()
    {
        _scene.Control.AddService("web", 1, static spec =>
            spec with
            {
                Routes = [RouteSyntax.Parse("a.org,forward-auth=http://auth").Value],
            }
        );
        _scene.Run(60);
        _scene.AssertAlerts("+failing-requests web");
        _scene.Control.AddService("auth", 1);
        _scene.Run(120);
        _scene.AssertAlerts("-failing-requests web");
    }

    [Fact]
    public void Deploying_scaling_and_draining_write_nothing()
    {
        ServiceId web = Control.AddService("web", 3);
        Action[] steps =
        [
            static () => { },
            () => Control.UpdateImage(web, "lab/web:2"),
            () => Control.Rollback(web),
            () => Control.Scale(web, 12),
            () => Control.Drain(_scene.Nodes[0]),
            () => Control.Scale(web, 0),
            () => Control.Scale(web, 1),
            () => _scene.Remove(web),
        ];
        foreach (Action step in steps)
        {
            // The tasks are slow to start.
            step();
            _scene.AgentsObey = false;
            _scene.Run(3 * Minute);
            _scene.AgentsObey = true;
            _scene.Run(Minute);
        }

        _scene.AssertAlerts();
        Assert.Equal(0, _scene.Writes);
    }

    [Fact]
    public void A_pass_reads_only_the_tasks_of_services_that_have_changed()
    {
        Control.AddService("large", 50);
        ServiceId small = Control.AddService("small", 1);
        _scene.Run(2);
        Assert.Equal(0, _scene.Pass!.TasksRead);
        Control.Scale(small, 2);
        _scene.Run(1);
        Assert.Equal(2, _scene.Pass!.TasksRead);
    }

    [Fact]
    public void A_task_without_a_node_is_a_problem_after_a_grace_and_until_its_service_is_removed()
    {
        ServiceId web = Control.AddService("web", 2, static spec => InStack(ProblemScene.On(spec, "nowhere")));
        _scene.Run(25);
        Assert.True(_scene.Single(ProblemKinds.MissingReplicas).IsExpected);
        _scene.Run(10);
        ProblemRecord problem = _scene.Single(ProblemKinds.MissingReplicas);
        Assert.Equal(("service web runs 0 of 2 tasks", "shop"), (problem.Summary, problem.Stack));
        Assert.Contains("node.hostname==nowhere", problem.Reason, StringComparison.Ordinal);

        _scene.Remove(web);
        _scene.Run(1);
        _scene.AssertAlerts("+missing-replicas web", "-missing-replicas web");
    }

    [Fact]
    public void A_task_that_never_starts_is_a_problem_after_ten_minutes()
    {
        _scene.AgentsObey = false;
        Control.AddService("web", 1);
        _scene.Run(9 * Minute);
        _scene.AssertAlerts();
        _scene.Run(2 * Minute);
        _scene.AssertAlerts("+missing-replicas web");
    }

    [Fact]
    public void A_single_crash_is_no_problem_unless_the_task_is_not_restarted()
    {
        Control.AddService("web", 1);
        Control.AddService("once", 1, static spec =>
            spec with
            {
                Restart = new() { Condition = RestartCondition.None },
            }
        );
        _scene.Run(5);
        _scene.Crash = static _ => Exit;
        _scene.Run(1);
        _scene.Crash = static _ => null;
        _scene.Run(5 * Minute);
        _scene.AssertAlerts("+missing-replicas once");
    }

    [Theory]
    [InlineData(0, Exit)]
    [InlineData(150, Exit)]
    [InlineData(0, "")]
    public void A_crash_loop_is_one_problem_until_a_task_keeps_running(int lifetime, string error)
    {
        Control.AddService("web", 2);
        _scene.Crash = task => Control.Now - task.Status.Since >= TimeSpan.FromSeconds(lifetime) ? error : null;
        _scene.Run(15 * Minute);
        _scene.ChangeLeader();
        _scene.Run(5 * Minute);
        _scene.AssertAlerts("+crash-loop web");
        Assert.Equal(ProblemSeverity.Critical, _scene.Single(ProblemKinds.CrashLoop).Severity);

        _scene.Crash = static _ => null;
        _scene.Run(16 * Minute);
        _scene.AssertAlerts("-crash-loop web");
    }

    [Fact]
    public void A_crash_loop_beside_the_old_task_ends_with_the_rollback()
    {
        ServiceId web = Control.AddService("web", 2, static spec =>
            spec with
            {
                Update = spec.Update with { Order = UpdateOrder.StartFirst },
            }
        );
        TemplateId good = Control.State.GetService(web)!.Template;
        _scene.Run(5);
        _scene.Crash = task => task.Template == good ? null : Exit;
        Control.UpdateImage(web, "lab/web:2");
        _scene.Run(2 * Minute);
        _scene.Single(ProblemKinds.CrashLoop);

        Control.Rollback(web);
        _scene.Run(2 * Minute);

        Assert.Empty(Control.State.Problems);
        Assert.Empty(Control.State.HealthOf(Control.State.GetService(web)!).Faults);
    }

    [Fact]
    public void A_program_that_succeeds_and_is_restarted_now_and_then_is_no_problem()
    {
        Control.AddService("cron", 1, static spec => spec with { Restart = new() { Delay = TimeSpan.FromMinutes(3) } });
        _scene.Crash = static _ => "";
        _scene.Run(20 * Minute);
        _scene.AssertAlerts();
    }

    [Fact]
    public void A_memory_kill_is_the_cause_of_its_crash_loop_and_an_update_supersedes_it()
    {
        ServiceId web = Control.AddService("web", 1, static spec => WithMemory(spec, 32));
        TemplateId first = Control.State.GetService(web)!.Template;
        _scene.Crash = task => task.Template == first ? $"exit 137: {TaskStatus.OutOfMemory}" : null;
        _scene.Run(5 * Minute);
        ProblemRecord memory = _scene.Single(ProblemKinds.OutOfMemory);
        Assert.Equal("cluster service update --limit-memory 64MiB web", memory.NextCommand);
        Assert.Equal(memory.Id, _scene.Single(ProblemKinds.CrashLoop).CausedBy);

        Control.Update(web, static spec => WithMemory(spec, 64));
        _scene.Run(Minute);
        _scene.AssertAlerts("+out-of-memory web", "-out-of-memory web");
    }

    [Fact]
    public void One_memory_kill_is_a_problem_for_an_hour()
    {
        Control.AddService("web", 1);
        _scene.Run(5);
        _scene.Crash = static _ => TaskStatus.NodeOutOfMemory;
        _scene.Run(1);
        _scene.Crash = static _ => null;
        _scene.Run(59 * Minute);
        _scene.AssertAlerts("+out-of-memory web");
        _scene.Run(2 * Minute);
        _scene.AssertAlerts("-out-of-memory web");
    }

    [Theory]
    [InlineData(UpdateFailureAction.Pause, "has failed and is paused")]
    [InlineData(UpdateFailureAction.Rollback, "was rolled back")]
    public void A_failed_update_is_one_problem_until_the_next_one(UpdateFailureAction action, string summary)
    {
        ServiceId web = Control.AddService("web", 2, spec => spec with { Update = new() { FailureAction = action } });
        _scene.Crash = task => Control.State.GetTemplate(task.Template)!.Container.Image == BadImage ? Exit : null;
        _scene.Run(5);
        Control.UpdateImage(web, BadImage);
        _scene.Run(10 * Minute);
        _scene.AssertAlerts("+deploy-failed web");
        ProblemRecord problem = _scene.Single(ProblemKinds.DeployFailed);
        Assert.EndsWith(summary, problem.Summary, StringComparison.Ordinal);
        Assert.Contains(Exit, problem.Reason, StringComparison.Ordinal);

        Control.UpdateImage(web, "lab/web:3");
        _scene.Run(5 * Minute);
        _scene.AssertAlerts("-deploy-failed web");
    }

    [Fact]
    public void A_failed_migration_is_the_cause_of_the_deployment_that_waits_for_it()
    {
        ServiceId migrate = Control.AddService("migrate", 1, static spec => AsJob(spec, cron: null));
        Control.AddService("web", 1, static spec =>
            spec with
            {
                DependsOn = [new("migrate", DependencyCondition.Completed)],
            }
        );
        _scene.Crash = task => task.ServiceId == migrate ? Exit : null;
        _scene.Run(5 * Minute);
        _scene.AssertAlerts("+job-failed migrate");
        Assert.Equal(_scene.Single(ProblemKinds.JobFailed).Id, _scene.Single(ProblemKinds.DeployFailed).CausedBy);
    }

    [Theory]
    [InlineData(RestartCondition.None, false, "job-failed")]
    [InlineData(RestartCondition.OnFailure, false, "job-failed")]
    [InlineData(RestartCondition.None, true, "backup-failed")]
    public void A_failing_job_is_one_problem_until_a_run_succeeds(RestartCondition restart, bool isBackup, string kind)
    {
        _scene.SetLimits(new() { OverdueAfter = TimeSpan.FromMinutes(3) });
        Control.AddService("job", 1, spec =>
            AsJob(spec, "* * * * *", isBackup) with
            {
                Restart = new() { Condition = restart },
            }
        );
        _scene.Crash = static _ => Exit;
        _scene.Run(10 * Minute);
        _scene.AssertAlerts($"+{kind} job");

        _scene.Crash = static _ => "";
        _scene.Run(7 * Minute);
        _scene.AssertAlerts($"-{kind} job");
    }

    [Theory]
    [InlineData(false, "job-overdue")]
    [InlineData(true, "backup-overdue")]
    public void A_job_that_hangs_is_overdue(bool isBackup, string kind)
    {
        _scene.SetLimits(new() { OverdueAfter = TimeSpan.FromMinutes(3) });
        Control.AddService("job", 1, spec => AsJob(spec, "* * * * *", isBackup));
        _scene.Run(3 * Minute);
        _scene.AssertAlerts();
        _scene.Run(2 * Minute);
        _scene.Crash = static _ => "";
        _scene.Run(2 * Minute);
        _scene.AssertAlerts($"+{kind} job", $"-{kind} job");
    }

    [Theory]
    [InlineData(1000, 1000, 1, true)]
    [InlineData(1000, 60, 1, true)]
    [InlineData(1000, 30, 1, false)]
    [InlineData(1, 1, 18, true)]
    public void Requests_that_keep_failing_are_a_problem(int total, int failed, int everyRounds, bool isProblem)
    {
        AddSite();
        _scene.Requests = round => round % everyRounds == 0 ? new("web", total, failed) : null;
        _scene.Run(12 * Minute);
        _scene.AssertAlerts(isProblem ? ["+failing-requests web"] : []);
        Assert.Equal(isProblem ? 1 : 0, _scene.Writes);

        _scene.Requests = static _ => new("web", 5, 0);
        _scene.Run(2 * Minute);
        _scene.AssertAlerts(isProblem ? ["-failing-requests web"] : []);
    }

    [Fact]
    public void A_short_burst_of_failures_is_no_problem()
    {
        AddSite();
        _scene.Requests = static round => new("web", 100, round is 5 or 6 ? 100 : 0);
        _scene.Run(5 * Minute);
        _scene.AssertAlerts();
    }

    [Fact]
    public void Requests_that_fail_while_the_only_task_is_replaced_are_no_problem()
    {
        ServiceId web = AddSite();
        _scene.Requests = static _ => new("web", 1, 1);
        _scene.AgentsObey = false;
        Control.Update(web, static spec => spec with { Replicas = 0 });
        _scene.Run(Minute);
        Control.Scale(web, 1);
        _scene.Run(2 * Minute);
        _scene.AgentsObey = true;
        _scene.Requests = static _ => null;
        _scene.Run(5 * Minute);
        _scene.AssertAlerts();
    }

    [Fact]
    public void A_new_leader_waits_for_requests_before_it_resolves_a_quiet_site()
    {
        AddSite();
        _scene.Requests = static _ => new("web", 1, 1);
        _scene.Run(Minute);
        _scene.ChangeLeader();
        _scene.Requests = static _ => null;
        _scene.Run(20 * Minute);
        _scene.AssertAlerts("+failing-requests web");

        _scene.Requests = static _ => new("web", 2, 0);
        _scene.Run(2 * Minute);
        _scene.AssertAlerts("-failing-requests web");
    }

    [Fact]
    public void A_site_whose_database_is_on_a_dead_node_is_a_consequence()
    {
        AddSite();
        Control.AddService("db", 1, static spec => InStack(ProblemScene.On(spec, "n3")));
        _scene.Run(5);
        Control.SetState(_scene.Nodes[2], NodeState.Down);
        _scene.Requests = static _ => new("web", 10, 10);
        _scene.Run(10 * Minute);
        _scene.AssertAlerts("+node-down n3");
        Assert.Equal(_scene.Single(ProblemKinds.NodeDown).Id, _scene.Single(ProblemKinds.FailingRequests).CausedBy);
    }

    [Fact]
    public void A_task_that_stays_ejected_is_a_problem_although_no_request_fails()
    {
        TaskRecord task = Control.CurrentOf(AddSite()).Single();
        _scene.Requests = static _ => new("web", 100, 0);
        _scene.Ejected = [task.Id];
        _scene.Run(15);
        _scene.Ejected = [];
        _scene.Run(Minute);
        _scene.AssertAlerts();

        _scene.Ejected = [task.Id];
        _scene.Run(Minute);
        _scene.ChangeLeader();
        _scene.Run(Minute);
        _scene.AssertAlerts("+failing-task web");
        Assert.Equal("task web.1 fails requests", _scene.Single(ProblemKinds.FailingTask).Summary);

        _scene.Ejected = [];
        _scene.Run(Minute);
        _scene.AssertAlerts("-failing-task web");
    }

    [Fact]
    public void A_Git_server_may_be_away_for_five_minutes()
    {
        Control.AddService("web", 1, InStack);
        Control.Settle();
        Cluster.Model.Git.GitSync git = new()
        {
            Source = new() { Url = "https://git.test/shop.git", Files = ["stack.yml"] },
            PollError = "no route\nto \u001b[31mhost",
        };
        Control.Change(transaction => transaction.Put(transaction.FindStackByName("shop")! with { Git = git }));
        _scene.Run(4 * Minute);
        _scene.AssertAlerts();
        _scene.Run(2 * Minute);
        _scene.AssertAlerts("+git-sync-failed shop");
        Assert.Equal("no route to \uFFFD[31mhost", _scene.Single(ProblemKinds.GitSyncFailed).Reason);
    }

    private static ServiceSpec InStack(ServiceSpec spec) =>
        spec with
        {
            Labels = spec.Labels.With(StackRecord.Label, "shop"),
        };

    private static ServiceSpec WithMemory(ServiceSpec spec, long mebibytes) =>
        spec with
        {
            Resources = new() { Limits = new(0, mebibytes << 20) },
        };

    private static ServiceSpec AsJob(ServiceSpec spec, string? cron, bool isBackup = false) =>
        spec with
        {
            Mode = ServiceMode.ReplicatedJob,
            Restart = new() { Condition = RestartCondition.None },
            Schedule = cron is null ? null : new() { Cron = cron },
            Labels = isBackup ? Labels.Empty.With(BackupJob.ClusterLabel, "1") : Labels.Empty,
        };

    /// <summary>With the failure action Continue, it gets no test requests.</summary>
    private ServiceId AddSite()
    {
        ServiceId id = Control.AddService("web", 1, static spec =>
            InStack(ProblemScene.On(spec, "n1")) with
            {
                Routes = [new RouteSpec { Host = "web.test", Port = 80 }],
                Update = new() { FailureAction = UpdateFailureAction.Continue },
            }
        );
        _scene.Run(15);
        return id;
    }
}
