using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>Services whose containers are to end.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class JobTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Job = "job";

    [Fact]
    public async Task Is_waited_for_until_all_has_succeeded_and_runs_again_when_asked_to() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        await CreateAsync(lab, "echo done", ["--replicas", "3", "--max-concurrent", "2"], ct);
        Assert.Equal("0/2 (3/3 completed)", await ReplicasAsync(lab, ct));
        await HasPrintedAsync(lab, 3, ct);
        (await lab.ClusterAsync(["service", "update", "--force", Job], ct)).OrThrow();
        await HasPrintedAsync(lab, 6, ct);
        Assert.Equal(["completed 3 0", "completed 3 0"], await RunsAsync(lab, ct));
        (await lab.ClusterAsync(["service", "rm", "--wait", Job], ct)).OrThrow();

        var failed = await lab.ClusterAsync(Create("exit 3", ["--restart-delay", "1ms", "--restart-max-attempts", "1"]), ct);
        Assert.Equal(1, failed.ExitCode);
        Assert.Contains("task job.1 has ended (failed) and is not restarted", failed.Errors, StringComparison.Ordinal);
        Assert.Equal(2, (await lab.TasksAsync(Job, ct)).Count);
        Assert.Equal(["failed 0 1 task: non-zero exit (3)"], await RunsAsync(lab, ct));
        (await lab.ClusterAsync(["service", "rm", "--wait", Job], ct)).OrThrow();
    });

    [Fact]
    public async Task Runs_on_each_node_when_it_is_time() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterAsync(["service", "create", "--name", Job, "--mode", "global-job", "--schedule", "*/3 * * * * *",
            "--entrypoint", "sh", "lab/web:1", "-c", "echo done"], ct)).OrThrow();
        await Eventually.HoldsAsync("two runs on all nodes", Eventually.Patience, async token =>
        {
            var lines = await LinesAsync(lab, token);
            return lines >= 2 * lab.Hosts.Count ? null : $"{lines} lines";
        }, ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Job], ct)).OrThrow();
    });

    [Fact]
    public async Task A_scheduled_run_that_fails_shows_in_lists_events_and_metrics() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        const string Labels = $$"""{service="{{Job}}",backup="",volume=""}""";
        await CreateAsync(lab, "exit 3", ["--schedule", "0 0 29 2 *", "--restart-condition", "none"], ct);
        Assert.Contains("(not due yet)", await OutputAsync("service", "ls"), StringComparison.Ordinal);
        Assert.Equal(1, (await lab.ClusterAsync(["service", "update", "--force", Job], ct)).ExitCode);

        Assert.Contains("(last run failed)", await OutputAsync("service", "ls"), StringComparison.Ordinal);
        Assert.Contains("last successful run: none", await OutputAsync("explain", Job), StringComparison.Ordinal);
        string events = await OutputAsync("events", "--since", "1h", "--until", "0s", "--filter", $"service={Job}");
        Assert.Contains("run.new=failed, reason=task: non-zero exit (3)", events, StringComparison.Ordinal);
        var metrics = await Metrics.Scrape.ReadAsync(lab, lab.Managers[0], ct);
        Assert.Equal(1, metrics["cluster_job_failing" + Labels]);
        Assert.Equal(0, metrics["cluster_job_last_success_timestamp_seconds" + Labels]);
        Assert.True(metrics["cluster_job_last_failure_timestamp_seconds" + Labels] > 0);
        (await lab.ClusterAsync(["service", "rm", "--wait", Job], ct)).OrThrow();

        async Task<string> OutputAsync(params string[] command) => (await lab.ClusterAsync(command, ct)).OrThrow().Output;
    });

    private static string[] Create(string command, string[] flags) =>
        ["service", "create", "--name", Job, "--mode", "replicated-job", .. flags, "--entrypoint", "sh", "lab/web:1", "-c", command];

    private static async Task CreateAsync(Lab lab, string command, string[] flags, CancellationToken ct) =>
        (await lab.ClusterAsync(Create(command, flags), ct)).OrThrow();

    private static async Task<string> ReplicasAsync(Lab lab, CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "ls", "--filter", $"name={Job}", "--format", "{{.Replicas}}"], ct)).OrThrow().Output.Trim();

    private static async Task<IReadOnlyList<string>> RunsAsync(Lab lab, CancellationToken ct) => (await lab.ClusterAsync(
        ["service", "runs", "--format", "{{.State}} {{.Succeeded}} {{.Failed}} {{.Message}}", Job], ct)).OrThrow().Lines;

    /// <summary>The log comes a moment after the containers have ended.</summary>
    private static async Task HasPrintedAsync(Lab lab, int lines, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{lines} containers have printed", Eventually.Patience, async token =>
        {
            var found = await LinesAsync(lab, token);
            return found == lines ? null : $"{found}";
        }, ct);

    private static async Task<int> LinesAsync(Lab lab, CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "logs", "--raw", Job], ct)).OrThrow().Lines.Count(line => line == "done");
}
