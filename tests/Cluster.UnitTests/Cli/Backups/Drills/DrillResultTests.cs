using Cluster.Backups.Drills;
using Cluster.Client.CommandLine;
using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Metrics;
using Cluster.UnitTests.Problems;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups.Drills;

/// <summary>How the result of a drill by hand reaches problems, metrics and <c>backup status</c>.</summary>
public sealed class DrillResultTests
{
    private const string Exit = "task: non-zero exit (137)";

    private readonly ProblemScene _scene = new();
    private readonly ServiceId _job;

    public DrillResultTests() =>
        _job = _scene.Control.AddService("drill", 1, static spec =>
            spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Restart = new() { Condition = RestartCondition.None },
                Labels = spec.Labels.With(BackupLabels.Drill, "shop"),
            }
        );

    private ServiceRecord Job => _scene.Control.State.GetService(_job)!;

    [Fact]
    public void A_failure_is_a_problem_with_its_reason_until_a_run_passes()
    {
        Run(Exit, error: "no\nrows");
        _scene.AssertAlerts("+drill-failed drill");
        Assert.True(_scene.Single("drill-failed") is { Reason: "no rows", Severity: ProblemSeverity.Critical });
        Assert.Contains("  Reason:     no rows\n", Status(), StringComparison.Ordinal);
        Assert.Equal(1, Metric("failing"));

        Run(exit: "", error: "");
        _scene.AssertAlerts("-drill-failed drill");
        Assert.Matches(@"passed\n  Backup: +abc, taken 2026-01-01 00:00 UTC .*\n  Restored: +in 1m30s", Status());
        Assert.Equal(0, Metric("failing"));
        Assert.Equal(90, Metric("restore_duration_seconds"));
    }

    [Fact]
    public void A_run_that_is_killed_does_not_show_the_details_of_the_one_before()
    {
        Run(exit: "", error: "");
        Run(Exit, error: null);

        Assert.EndsWith(Exit, _scene.Single("drill-failed").Reason, StringComparison.Ordinal);
        Assert.Contains($"failed\n  Reason:     {Exit}", Status(), StringComparison.Ordinal);
    }

    /// <summary>Without an error, the run writes no result.</summary>
    private void Run(string exit, string? error)
    {
        _scene.Control.Update(_job, static spec => spec with { ForceUpdate = spec.ForceUpdate + 1 });
        if (error is not null)
        {
            DrillResult result = new(Job.Job!.Run)
            {
                Backup = "abc",
                TakenAt = ControlScene.Start,
                RestoreDuration = TimeSpan.FromSeconds(90),
                Error = error,
            };
            _scene.Control.Update(_job, spec => spec with { Labels = result.WriteTo(spec.Labels) });
        }

        _scene.Crash = _ => exit;
        _scene.Run(seconds: 300);
    }

    private string Status()
    {
        using StringWriter text = new();
        DrillStatus.Of(Job).Print(new CliContext { RawOutput = text, RawError = text }, text);
        return text.ToString();
    }

    private double Metric(string name)
    {
        MetricsText text = new();
        DrillMetrics.Write(text, _scene.Control.State);
        return new ReadMetrics(text)[$$"""cluster_drill_{{name}}{drill="shop"}"""];
    }
}
