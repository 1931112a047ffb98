using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Control.Api;
using Cluster.Model.Backups;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.UnitTests.Cli.Backups;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using static Cluster.UnitTests.Cli.Reports.JsonOutput;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Cli.Reports;

/// <summary><c>--format</c> of the commands for backups and drills.</summary>
public sealed class BackupJsonTests : IAsyncLifetime
{
    private const string Noon = "2026-03-01T12:00:00.0000000Z";

    private static readonly long NoonTicks = new DateTime(2026, 3, 1, 12, 0, 0, DateTimeKind.Utc).Ticks;
    private static readonly BackupSchedule Schedule = new(
        new("/backups", "password", "", "restic"),
        RetentionPolicy.Default,
        TimeSpan.FromHours(1)
    );

    private readonly V1.Task _task = Records.Task(9, 1, V1.TaskState.Complete);
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Tasks.Add(_task);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task The_status_has_the_schedule_the_last_run_and_the_drills()
    {
        AddJob(Schedule.ToJob(present: null), V1.JobRunState.Failed);
        AddJob(Drill(), V1.JobRunState.Completed).Id = "00000000000000000000000s2";
        _task.Status.Error = "no space left";

        AssertHas(
            $$"""
            {"Repository": "/backups", "Schedule": {"Cron": "0 3 * * *", "TimeZone": "UTC"}, "Keep": {"Daily": 7, "Yearly": 0},
             "TimeoutSeconds": 3600, "LastRun": {"State": "failed", "EndedAt": "{{Noon}}"}, "LastSuccessAt": "", "LeftOut": [],
             "Problem": "no space left",
             "Drills": [{"Name": "all", "Schedule": null, "Result": "passed", "Backup": "b1", "RestoreSeconds": 42, "Reason": ""}]}
            """,
            await _daemon.JsonAsync("backup status")
        );
        Assert.Matches(
            "\nLast success: none\nProblem:      no space left\n'cluster service logs cluster-backup' shows the whole output.\n\nDrill:        all\n",
            await _daemon.OkAsync("backup", "status")
        );
    }

    [Fact]
    public async Task A_run_reports_its_backup_and_leaves_the_log_of_the_job_to_stderr()
    {
        AddJob(Schedule.ToJob(present: null), V1.JobRunState.Completed);
        AddLog(
            "Saved the cluster state",
            "Backup 1a2b3c4d is complete, except for what is left out",
            "Deleted 1 expired backups"
        );

        CliResult result = await _daemon.RunAsync("backup", "run", "--format", "json");

        AssertHas(
            $$"""{"ID": "1a2b3c4d", "State": "completed", "EndedAt": "{{Noon}}", "HasOmissions": true, "Error": ""}""",
            Assert.Single(result.Objects())
        );
        Assert.Equal(await _daemon.OkAsync("backup", "run"), result.Error);
    }

    [Fact]
    public async Task A_failed_run_has_no_backup()
    {
        AddJob(Schedule.ToJob(present: null), V1.JobRunState.Failed);

        AssertHas(
            """{"ID": "", "State": "failed", "Error": "the backup failed: exit 1"}""",
            await _daemon.JsonAsync("backup run", exitCode: 1)
        );
    }

    [Theory]
    [InlineData(
        V1.JobRunState.Completed,
        0,
        """{"Name": "all", "Result": "passed", "Backup": "b1", "RestoreSeconds": 42, "Error": ""}"""
    )]
    [InlineData(V1.JobRunState.Failed, 1, """{"Result": "failed", "RestoreSeconds": null, "Reason": "exit 1"}""")]
    public async Task A_drill_reports_its_own_run(V1.JobRunState state, int exitCode, string expected)
    {
        SaveCluster();
        AddJob(Drill(), state);

        AssertHas(expected, await _daemon.JsonAsync("backup verify", exitCode));
    }

    [Fact]
    public async Task A_drill_that_cannot_start_does_not_report_an_earlier_success()
    {
        SaveCluster();
        AddJob(Drill(), V1.JobRunState.Completed);
        _daemon.Control.FailNext(Grpc.Core.StatusCode.PermissionDenied);

        AssertHas("""{"Result": "none", "Backup": ""}""", await _daemon.JsonAsync("backup verify", exitCode: 1));
    }

    [Fact]
    public async Task A_restore_from_a_file_names_the_cluster()
    {
        SaveCluster();
        string path = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "cluster.backup");
        await _daemon.OkAsync("backup", "create", "--plain", path);
        JsonObject file = await _daemon.JsonAsync($"backup inspect {path}");

        AssertHas(
            $$"""{"Cluster": "{{file["Cluster"]}}", "TakenAt": "{{file["Taken"]}}", "Volumes": [], "Error": ""}""",
            await _daemon.JsonAsync($"backup restore {path}")
        );
    }

    private static ServiceSpec Drill()
    {
        ServiceSpec job = DrillJobs.ToJob("all", DrillSettings.Default, Schedule.Repository);
        DrillResult result = new(Run: 5) { Backup = "b1", RestoreDuration = TimeSpan.FromSeconds(42) };
        return job with { Labels = result.WriteTo(job.Labels) };
    }

    private V1.Service AddJob(ServiceSpec spec, V1.JobRunState state)
    {
        V1.Service job = Records.Service(spec.ToProto());
        V1.JobRun run = new()
        {
            Run = 5,
            State = state,
            StartedAtTicks = NoonTicks - TimeSpan.TicksPerMinute,
            EndedAtTicks = NoonTicks,
            Message = state == V1.JobRunState.Failed ? "exit 1" : "",
        };
        job.Job = new() { Run = run.Run, Runs = { run } };
        _daemon.Control.Services.Add(job);
        _daemon.Control.Counts.Add(new());
        return job;
    }

    private void AddLog(params string[] lines) =>
        _daemon.Logs.Batches.Add(new V1.LogBatch { Lines = { lines.Select(line => FakeLogs.Line(_task.Id, line)) } });

    private void SaveCluster()
    {
        OldCluster cluster = new();
        cluster.AddService("web", volume: null, replicas: 1);
        SecretSpec password = new()
        {
            Kind = SecretKind.Secret,
            Name = "password",
            Content = [1],
        };
        cluster.Scene.Do(t => SecretCommands.Create(t, password, cluster.Scene.Ids));
        cluster.Scene.AddService(BackupSchedule.JobName, 1, static _ => Schedule.ToJob(present: null));
        _daemon.Control.Backup = cluster.Save().Content.ToArray();
    }
}
