using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class FrozenProcessTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Site = """
        services:
          web:
            image: lab/web:1
            x-cluster-routes: ["hung.test,tls=off"]
            deploy: { replicas: 3 }
        """;

    [Fact]
    public Task A_site_is_served_in_spite_of_a_frozen_task_and_a_frozen_proxy() => fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        LabStack stack = new(lab, "hung", ct);
        (await stack.DeployAsync(Site)).OrThrow();
        await IsServedByAsync(tasks: 3);

        TaskRow frozen = (await lab.TasksAsync("hung_web", ct))[0];
        await SignalTaskAsync("SIGSTOP");
        await IsServedByAsync(tasks: 2);
        await SignalTaskAsync("SIGCONT");
        await IsServedByAsync(tasks: 3);

        string proxy = await File.ReadAllTextAsync($"{lab.RunDirectory}/m1/proxy/owner", ct);
        (await lab.ExecuteAsync("m1", ["sh", "-c", $"kill -STOP {proxy}"], ct)).OrThrow();
        await IsServedByAsync(tasks: 3);
        await stack.BecomesAsync("the frozen proxy", "gone", () =>
            Task.FromResult(Directory.Exists($"/proc/{proxy}") ? "there" : "gone")
        );
        await stack.RemoveAsync();

        async Task SignalTaskAsync(string signal) =>
            (
                await lab.ExecuteAsync(
                    frozen.Host,
                    ["ctr", "tasks", "kill", "--all", "--signal", signal, frozen.Id],
                    ct
                )
            ).OrThrow();

        // Each task has a page of its own.
        Task IsServedByAsync(int tasks) =>
            stack.BecomesAsync("the number of tasks that serve without an error", $"{tasks}", async () =>
            {
                CommandResult pages = await stack.VisitAsync(
                    "?[1-9]",
                    "--max-time",
                    "10",
                    "--fail",
                    "--fail-early",
                    "-w",
                    "|"
                );
                return $"{pages.Output.Split('|', StringSplitOptions.RemoveEmptyEntries).Distinct().Count()}{pages.Errors}";
            });
    }
}
