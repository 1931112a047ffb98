using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>Services whose tasks are to end.</summary>
public sealed class JobCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Services.Add(Job());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 1, Completed = 3 });
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Is_created_with_its_limit_and_schedule()
    {
        await _daemon.OkAsync(
            "service", "create", "-d", "--name", "backup", "--mode", "replicated-job", "--replicas", "5", "--max-concurrent", "2",
            "--schedule", "0 3 * * *", "--timezone", "Europe/Berlin", "--overlap", "replace", "--missed", "skip", "lab/web:1");
        ServiceSpec spec = Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec;
        Assert.Equal((ServiceMode.ReplicatedJob, 5, 2), (spec.Mode, spec.Replicas, spec.MaxConcurrent));
        Assert.Equal(new JobSchedule { Cron = "0 3 * * *", TimeZone = "Europe/Berlin", Replaces = true, SkipsMissed = true }, spec.Schedule);
    }

    [Theory]
    [InlineData("--timezone requires --schedule", "--mode", "global-job", "--timezone", "UTC")]
    [InlineData("max concurrent is for mode replicated-job, not for replicated", "--max-concurrent", "2")]
    [InlineData("a schedule is only for jobs", "--schedule", "@daily")]
    [InlineData("leave out the update and rollback policies", "--mode", "replicated-job", "--update-parallelism", "2")]
    public async Task Refuses_what_makes_no_sense(string error, params string[] flags) =>
        Assert.Contains(error, await _daemon.FailAsync(["service", "create", "--name", "x", .. flags, "lab/web:1"]), StringComparison.Ordinal);

    [Theory]
    [InlineData("off")]
    [InlineData("")]
    public async Task Ends_its_schedule(string value)
    {
        await _daemon.OkAsync("service", "update", "-d", "--schedule", value, "web");
        Assert.Null(Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Schedule);
    }

    [Fact]
    public async Task Global_job_completes_no_more_than_its_total_when_a_node_is_lost()
    {
        _daemon.Control.Services[0].Spec.Mode = ServiceMode.GlobalJob;
        _daemon.Control.Counts[0].Running = 0;
        Assert.Equal("0/2 (3/3 completed)\n", await _daemon.OkAsync("service", "ls", "--format", "{{.Replicas}}"));
    }

    [Fact]
    public async Task Says_how_much_is_done_and_when_it_runs_next()
    {
        Assert.Equal(
            "replicated job 1/2 (3/5 completed)\n",
            await _daemon.OkAsync("service", "ls", "--filter", "mode=replicated-job", "--format", "{{.Mode}} {{.Replicas}}"));
        string text = await _daemon.OkAsync("service", "inspect", "--pretty", "web");
        Assert.Contains(" Total Completions:\t5\n Max Concurrent:\t2\n Schedule:\t0 3 * * *\n", text, StringComparison.Ordinal);
        Assert.Contains(" Next Run:\t2026-01-02 03:00 UTC\n", text, StringComparison.Ordinal);
        Assert.Equal("2 5\n", await _daemon.OkAsync(
            "service", "inspect", "web", "--format", "{{.Spec.Mode.ReplicatedJob.MaxConcurrent}} {{.Spec.Mode.ReplicatedJob.TotalCompletions}}"));
    }

    [Fact]
    public async Task Says_what_became_of_its_runs()
    {
        long due = new DateTime(2026, 1, 1, 3, 0, 0, DateTimeKind.Utc).Ticks;
        _daemon.Control.Services[0].Job.Runs.AddRange(
        [
            new JobRun
            {
                Run = 4, DueAtTicks = due, StartedAtTicks = due, EndedAtTicks = due + TimeSpan.FromSeconds(90).Ticks, State = JobRunState.Failed,
                Succeeded = 1, Failed = 1, Message = "task: non-zero exit (3)",
            },
            new JobRun { DueAtTicks = due, EndedAtTicks = due, State = JobRunState.Skipped, Message = "no manager started it in time" },
            new JobRun { Run = 9, StartedAtTicks = Records.Ago(TimeSpan.FromHours(1)), State = JobRunState.Running },
        ]);
        Assert.Equal(
            "running  3 0 \nskipped 2026-01-01T03:00:00Z 0 0 no manager started it in time\n"
                + "failed 2026-01-01T03:00:00Z 1 1 task: non-zero exit (3)\n",
            await _daemon.OkAsync("service", "runs", "web", "--format", "{{.State}} {{.DueAt}} {{.Succeeded}} {{.Failed}} {{.Message}}"));
        string[] lines = (await _daemon.OkAsync("service", "runs", "web")).Split('\n');
        Assert.Matches("^DUE +STARTED +TOOK +STATE +SUCCEEDED +FAILED +MESSAGE", lines[0]);
        Assert.Matches("^2026-01-01T03:00:00Z +2026-01-01T03:00:00Z +1m30s +failed +1 +1 +task: non-zero exit", lines[3]);
        Assert.Matches(@"^\S+Z\n2026-01-01T03:00:00Z\n$", await _daemon.OkAsync("service", "runs", "-q", "web"));
    }

    [Fact]
    public async Task Has_runs_and_other_services_have_not()
    {
        _daemon.Control.Services[0] = Records.Web();
        Assert.Contains("service web is not a job", await _daemon.FailAsync("service", "runs", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public void Is_complete_when_each_slot_of_the_present_run_has_succeeded()
    {
        Service job = Job();
        (job.Spec.Replicas, job.Job.Run) = (2, 5);
        ServiceProgress progress = new(
            job.ToModel(),
            [
                Records.Task(3, 1, TaskState.Failed, TaskState.Shutdown).ToModel(), // of the run before
                Records.Task(5, 1, TaskState.Complete, TaskState.Shutdown).ToModel(),
                Records.Task(6, 2, TaskState.Running).ToModel(),
            ],
            []);
        Assert.Equal((1, false, false), (progress.Rollout.Done, progress.IsConverged(), progress.GivenUp() is not null));
        progress.Apply(new() { Task = Records.Task(6, 2, TaskState.Running), Deleted = true });
        progress.Apply(new() { Task = Records.Task(7, 2, TaskState.Complete, TaskState.Shutdown) });
        Assert.Equal((2, true), (progress.Rollout.Done, progress.IsConverged()));
        progress.Apply(new() { Task = Records.Task(8, 2, TaskState.Failed, TaskState.Shutdown) });
        Assert.NotNull(progress.GivenUp());
    }

    private static Service Job()
    {
        Service service = Records.Web(5);
        (service.Spec.Mode, service.Spec.MaxConcurrent) = (ServiceMode.ReplicatedJob, 2);
        service.Spec.Schedule = new JobSchedule { Cron = "0 3 * * *" };
        service.Job = new JobStatus { Run = 1, NextAtTicks = new DateTime(2026, 1, 2, 3, 0, 0, DateTimeKind.Utc).Ticks };
        return service;
    }
}
