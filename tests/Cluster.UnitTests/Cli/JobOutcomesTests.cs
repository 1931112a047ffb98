using Cluster.Api.Codec;
using Cluster.Cli.Explanations;
using Cluster.DockerFormat.Events;
using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Metrics;
using Xunit;

namespace Cluster.UnitTests.Cli;

/// <summary>How users learn that an hourly backup job succeeds, fails or hangs.</summary>
public sealed class JobOutcomesTests
{
    private const int SecondsPerHour = 3600;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly long Midnight = new DateTimeOffset(ControlScene.Start.ToUtc()).ToUnixTimeSeconds();

    private readonly ControlScene _scene = new();
    private readonly ServiceId _job;

    public JobOutcomesTests()
    {
        _scene.AddNode();
        _job = _scene.AddService("backup", 1, static spec => spec with { Mode = ServiceMode.ReplicatedJob, Restart =
                    new RestartPolicy { Condition = RestartCondition.None }, Schedule = new JobSchedule
                {
                    Cron = "0 * * * *",
                }, Labels = Labels.Empty.With(VolumeSnapshotNames.BackupLabel, "data") });
        _scene.Settle();
    }

    private ServiceRecord Job => _scene.State.GetService(_job)!;

    [Fact]
    public async Task A_job_that_is_not_due_yet_is_neither_failing_nor_overdue()
    {
        Assert.Equal(0, Metric("last_success_timestamp_seconds"));
        Assert.Equal(0, Metric("failing"));
        Assert.Equal(0, Metric("overdue_seconds"));
        Assert.Equal(Midnight + SecondsPerHour, Metric("next_run_timestamp_seconds"));
        Assert.Contains(
            "0/1 (0/1 completed) (not due yet)",
            await CommandAsync("service", "ls"),
            StringComparison.Ordinal
        );
        Assert.Equal("it is not due yet; first run: 2026-01-01 01:00 UTC", Explanation());
    }

    [Fact]
    public async Task A_job_that_has_never_succeeded_is_failing_and_overdue()
    {
        Run(TaskState.Failed, times: 30);
        Assert.Equal(0, Metric("last_success_timestamp_seconds"));
        Assert.Equal(1, Metric("failing"));
        Assert.Equal(29 * SecondsPerHour, Metric("overdue_seconds"));
        Assert.Contains(
            "0/1 (0/1 completed) (last run failed)",
            await CommandAsync("service", "ls"),
            StringComparison.Ordinal
        );
        Assert.Equal(
            "0/1 (0/1 completed)|failed\n",
            await CommandAsync("service", "ls", "--format", "{{.Replicas}}|{{.LastRun}}")
        );
        Assert.Matches(
            "its last finished run failed .*: exit 3\n  last successful run: none;",
            await CommandAsync("explain", "backup")
        );
    }

    [Fact]
    public void The_last_success_outlasts_any_number_of_failures()
    {
        Run(TaskState.Complete, times: 2);
        Run(TaskState.Failed, times: 50);
        Assert.Equal(20, Job.Job!.Runs.Count);
        Assert.Equal(Midnight + (2 * SecondsPerHour), Metric("last_success_timestamp_seconds"));
        Assert.Equal(Midnight + (52 * SecondsPerHour), Metric("last_failure_timestamp_seconds"));
        Assert.Equal(49 * SecondsPerHour, Metric("overdue_seconds"));

        Run(TaskState.Complete, times: 30);
        Assert.Equal(Midnight + (52 * SecondsPerHour), Metric("last_failure_timestamp_seconds"));
        Assert.Equal(0, Metric("failing"));
        Assert.Equal(0, Metric("overdue_seconds"));
        Assert.Equal(JobOutcomes.Completed, JobOutcomes.Summary(Job));
    }

    [Fact]
    public async Task A_run_that_hangs_is_overdue_until_it_succeeds()
    {
        Hang(hours: 30);
        Assert.Equal(30 * SecondsPerHour, Metric("overdue_seconds"));
        Assert.Contains("(later runs skipped)", await CommandAsync("service", "ls"), StringComparison.Ordinal);
        Assert.Contains("has not ended, so later runs are skipped", Explanation(), StringComparison.Ordinal);
        Assert.Contains("'cluster service update --force backup'", Explanation(), StringComparison.Ordinal);

        _scene.Advance(TimeSpan.FromMinutes(1));
        End(TaskState.Complete);
        Assert.Equal(0, Metric("overdue_seconds"));
        Assert.Equal(JobOutcomes.Completed, JobOutcomes.Summary(Job));
    }

    [Theory]
    [InlineData(0, TaskState.Complete, "run.new=completed")]
    [InlineData(0, TaskState.Failed, "run.new=failed reason=exit 3")]
    [InlineData(3, TaskState.Failed, "run.new=failed reason=exit 3")]
    public void The_end_of_a_run_is_an_event_also_after_skipped_runs(int hours, TaskState end, string outcome)
    {
        Hang(hours);
        ServiceRecord before = Job;
        End(end);
        Cluster.Api.V1.WatchEvent change = new() { Service = Job.ToProto(), PreviousService = before.ToProto() };
        ClusterEvent read = Assert.Single(new EventReader([], []).Read(new() { Events = { change } }));
        Assert.Equal(
            $"name=backup run.old=running {outcome} backup=volume volume=data",
            string.Join(' ', read.Attributes.Select(static pair => $"{pair.Key}={pair.Value}"))
        );
    }

    private void Run(TaskState end, int times)
    {
        for (int run = 0; run < times; run++)
        {
            Hang(hours: 0);
            End(end);
        }
    }

    /// <summary>Starts the next run, and lets time pass while it is active.</summary>
    private void Hang(int hours)
    {
        _scene.Advance(Hour);
        _scene.AgentsObey();
        _scene.Advance(hours * Hour);
    }

    private void End(TaskState state)
    {
        _scene.Report(_scene.CurrentOf(_job).Single(), state, state == TaskState.Failed ? "exit 3" : "");
        _scene.Settle();
    }

    private double Metric(string name)
    {
        MetricsText text = new();
        JobMetrics.Write(text, _scene.State, _scene.Now);
        return new ReadMetrics(text)[$$"""cluster_job_{{name}}{service="backup",backup="volume",volume="data"}"""];
    }

    private string Explanation() => string.Join('\n', ScheduledJobText.Explain(Job, TimeProvider.System));

    private async Task<string> CommandAsync(params string[] arguments)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Control.Services.Add(Job.ToProto());
        daemon.Control.Counts.Add(new() { Desired = 1 });
        return await daemon.OkAsync(arguments);
    }
}
