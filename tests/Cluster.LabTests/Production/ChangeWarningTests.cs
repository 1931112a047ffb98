using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Production;

/// <summary>Changes that succeed but endanger a site. The operator is told, and what visitors get matches that.</summary>
[Collection(ProductionLab.Name)]
[Trait("Suite", "data")]
public sealed class ChangeWarningTests(OneNodeLabFixture fixture, ITestOutputHelper output)
{
    private const string Server = """[sh, -c, "echo 1 >/www/version; exec serve"]""";

    [Fact]
    public Task A_service_that_loses_its_last_node_serves_on_and_is_reported() =>
        fixture.RunAsync(output, LoseLastNodeAsync);

    [Fact]
    public Task A_rollback_keeps_a_new_condition_and_removing_it_warns() =>
        fixture.RunAsync(output, ChangeConditionAsync);

    private static async Task LoseLastNodeAsync(Lab lab, CancellationToken ct)
    {
        const string File = $$"""
            services:
              web:
                image: lab/web:1
                entrypoint: {{Server}}
                x-cluster-routes: ["pinned.test,tls=off"]
                deploy: {placement: {constraints: ["node.labels.disk==ssd"]} }
            """;
        const string Problem = "service pinned_web runs on a node that its constraints exclude";
        string addLabel = $"node update --label-add disk=ssd {lab.Managers[0]}";
        string removeLabel = $"node update --label-rm disk {lab.Managers[0]}";
        LabStack stack = new(lab, "pinned", ct);
        await stack.RunAsync(addLabel);
        (await stack.DeployAsync(File)).OrThrow();

        string warning = (await stack.CallAsync(removeLabel)).OrThrow().Errors;
        Assert.Contains("service pinned_web can start no new task", warning, StringComparison.Ordinal);
        Assert.Contains($"run 'cluster {addLabel}'", warning, StringComparison.Ordinal);
        await IsReportedAsync("yes");
        await stack.ServesAsync("1");

        await stack.RunAsync(addLabel);
        await IsReportedAsync("no");
        await stack.RemoveAsync();
        await stack.RunAsync(removeLabel);

        Task IsReportedAsync(string expected) =>
            stack.BecomesAsync("the misplaced task in the status", expected, async () =>
                (await stack.CallAsync("status")).Output.Contains(Problem, StringComparison.Ordinal) ? "yes" : "no"
            );
    }

    private static async Task ChangeConditionAsync(Lab lab, CancellationToken ct)
    {
        const string Route = "guarded.test,tls=off";
        const string Working = $$"""
            services:
              web: {image: "lab/web:1", entrypoint: {{Server}}, x-cluster-routes: ["{{Route}}"]}
            """;
        const string Failing = $$"""
            services:
              web: {image: "lab/web:1", entrypoint: ["false"], x-cluster-routes: ["{{Route}},if=Method(`HEAD`)"]}
            """;
        LabStack stack = new(lab, "guarded", ct);
        await stack.RunAsync("node update --production --yes");
        (await stack.DeployAsync(Working)).OrThrow();

        CommandResult failed = await stack.DeployAsync(Failing);
        Assert.Contains(
            "route guarded.test kept the limits of the failed update",
            failed.Output + failed.Errors,
            StringComparison.Ordinal
        );
        Assert.Equal(1, failed.ExitCode);
        await RespondsAsync("200", "--head");
        await RespondsAsync("404");

        CommandResult opened = (await stack.DeployAsync(Working)).OrThrow();
        Assert.Contains(
            "route guarded.test becomes public (it was public, if Method(`HEAD`))",
            opened.Errors,
            StringComparison.Ordinal
        );
        await stack.ServesAsync("1");

        await stack.RemoveAsync();
        await stack.RunAsync("node update --production=false --encrypt-traffic=false --volume-copies 1 --yes");

        Task RespondsAsync(string status, params string[] options) =>
            stack.BecomesAsync("the site's status", status, async () =>
                (
                    await stack.VisitAsync(
                        "version",
                        ["--max-time", "30", "-o", "/dev/null", "-w", "%{http_code}", .. options]
                    )
                ).Output
            );
    }
}
