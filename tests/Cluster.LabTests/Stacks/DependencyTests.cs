using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>A stack whose services wait for each other: a database that takes its time, a job that prepares it, and who uses it.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class DependencyTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Stack = "ordered";

    private const string File = """
        services:
          database:
            image: lab/web:1
            entrypoint: sh -c 'sleep 2; echo ready; touch /tmp/ready; exec sleep 1000'
            stop_grace_period: 1s
            healthcheck: {test: ["CMD", "ls", "/tmp/ready"], start_period: 1m, start_interval: 500ms}
          migration:
            image: lab/web:1
            entrypoint: sh -c 'echo migrated'
            depends_on: {database: {condition: service_healthy}}
            deploy: {mode: replicated-job}
          page:
            image: lab/web:1
            entrypoint: sh -c 'echo started; exec sleep 1000'
            stop_grace_period: 1s
            depends_on: {migration: {condition: service_completed_successfully}}
        """;

    [Fact]
    public async Task Starts_one_after_the_other() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterWithInputAsync(lab.Managers[0], File, ["stack", "deploy", "-c", "-", Stack], ct)).OrThrow();
        List<string> times = [];
        foreach (var service in (string[])["database", "migration", "page"])
        {
            // What it printed comes to the log after it runs.
            await Eventually.HoldsAsync($"{service} has printed its line", Eventually.Patience, async token =>
            {
                var logs = await lab.ClusterAsync(["service", "logs", "--raw", "--timestamps", $"{Stack}_{service}"], token);
                if (logs.OrThrow().Lines.Count == 0) return "nothing yet";
                times.Add(Assert.Single(logs.Lines).Split(' ')[0]);
                return null;
            }, ct);
        }

        Assert.Equal(times.Order(StringComparer.Ordinal), times);
        (await lab.ClusterAsync(["stack", "rm", Stack], ct)).OrThrow();
    });
}
