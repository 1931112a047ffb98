using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>What the commands say about a failing migration, and about missing requests.</summary>
public sealed class UpdateVerdictTests : IAsyncLifetime
{
    private const string Error = "task: non-zero exit (1)";

    private readonly Service _web = Records.Web(1);
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Services.Add(_web);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Explain_names_the_dependency_that_an_update_waits_for()
    {
        _web.Gate = new DependencyGate { Dependency = "migrate", PreviousTemplateId = Records.TemplateId };

        string text = await _daemon.OkAsync("explain", "web");

        Assert.Contains("its new version waits for migrate", text, StringComparison.Ordinal);
        Assert.Contains("run the previous version", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_shows_an_update_without_a_verdict()
    {
        _web.Spec.Routes.Add(new Route { Host = "web.test" });
        _web.Update = new UpdateStatus { State = UpdateState.Completed, Warning = "too little traffic for a verdict" };

        string text = await _daemon.OkAsync("explain", "web");

        Assert.Contains("its last update completed with too little traffic", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_promises_no_restart_that_the_policy_forbids()
    {
        _web.Spec.Restart = new RestartPolicy { Condition = RestartCondition.None };
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Failed, error: Error));

        string text = await _daemon.OkAsync("explain", "web");

        Assert.Contains("and is not restarted", text, StringComparison.Ordinal);
        Assert.DoesNotContain("restarting", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Runs_counts_the_failed_attempts_of_an_active_run()
    {
        _web.Spec.Mode = ServiceMode.ReplicatedJob;
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 1 });
        _web.Job = new JobStatus
        {
            Run = 1,
            Runs =
            {
                new JobRun { Run = 1, State = JobRunState.Running },
            },
        };
        Cluster.Api.V1.Task next = Records.Task(5, 1, TaskState.Ready, TaskState.Ready);
        next.EndedBefore = 4;
        _daemon.Control.Tasks.AddRange([Records.Task(4, 1, TaskState.Failed, TaskState.Shutdown, Error), next]);

        string text = await _daemon.OkAsync("service", "runs", "web", "--format", "{{.Failed}} {{.Message}}");

        Assert.Equal($"4 last failed attempt: {Error}\n", text);
    }
}
