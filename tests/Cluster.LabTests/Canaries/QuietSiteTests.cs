using Cluster.LabTests.Labs;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Canaries;

/// <summary>Releases of a site that nobody visits, so that only the proxy's test requests can tell good from bad.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class QuietSiteTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "quiet";

    /// <summary>A shell script for the image lab/nginx:1. Every response has the status $STATUS.</summary>
    private static readonly string Script = NginxScript.Of("server { listen 80; return $STATUS; }");

    [Fact]
    public Task A_good_release_completes_with_a_warning_and_one_that_only_fails_is_rolled_back() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            string[] create = ["service", "create", "--name", Service, "--route", "quiet.test"];
            string[] policy = ["--update-strategy=canary", "--update-steps=50%,100%", "--update-pause=1s"];
            string[] site = ["--env=STATUS=200", "--entrypoint=/bin/sh", "lab/nginx:1", "-c", Script];
            (await lab.ClusterAsync([.. create, .. policy, .. site], ct)).OrThrow();

            const string Warning = "too little traffic for a verdict";
            CommandResult good = (await UpdateAsync(lab, "204", "1s", ct)).OrThrow();
            Assert.Contains(Warning, good.Errors, StringComparison.Ordinal);
            CommandResult explained = await lab.ClusterAsync(["explain", Service], ct);
            Assert.Contains(Warning, explained.Output, StringComparison.Ordinal);

            // The pause outlasts the test, so only a verdict can end this update.
            CommandResult bad = await UpdateAsync(lab, "500", "1h", ct);
            Assert.Equal(1, bad.ExitCode);
            Assert.Contains(
                "with status 500, the old ones responded with status 204",
                bad.Errors,
                StringComparison.Ordinal
            );
            CommandResult history = await lab.ClusterAsync(["service", "history", Service], ct);
            Assert.Contains(
                "rolled back: the new tasks failed the test requests",
                history.Output,
                StringComparison.Ordinal
            );
            Assert.Contains(Warning, history.Output, StringComparison.Ordinal);
            (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        });

    [Fact]
    public Task A_first_release_that_only_fails_does_not_converge() => fixture.RunAsync(output, async (lab, ct) =>
        {
            string[] create = ["service", "create", "--name", Service, "--route", "quiet.test"];
            string[] site = ["--env=STATUS=500", "--entrypoint=/bin/sh", "lab/nginx:1", "-c", Script];
            const string Failure = "has failed the test requests for 1m0s with status 500";
            CommandResult bad = await lab.ClusterAsync([.. create, .. site], ct);
            Assert.Equal(1, bad.ExitCode);
            Assert.Contains(Failure, bad.Errors, StringComparison.Ordinal);
            Assert.DoesNotContain("converged", bad.Errors, StringComparison.Ordinal);
            Assert.Contains(
                Failure,
                (await lab.ClusterAsync(["explain", Service], ct)).Output,
                StringComparison.Ordinal
            );

            CommandResult good = await lab.ClusterAsync(["service", "update", "--env-add=STATUS=200", Service], ct);
            Assert.Contains("converged", good.OrThrow().Errors, StringComparison.Ordinal);
            CommandResult explained = await lab.ClusterAsync(["explain", Service], ct);
            Assert.DoesNotContain(Failure, explained.Output, StringComparison.Ordinal);
            (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        });

    [Fact]
    public Task A_first_release_without_tasks_waits_for_no_response() => fixture.RunAsync(output, async (lab, ct) =>
        {
            string[] create = ["service", "create", "--name", Service, "--route", "quiet.test"];
            string[] nowhere = ["--mode=global", "--constraint=node.labels.quiet==true", "lab/nginx:1"];
            CommandResult created = await lab.ClusterAsync([.. create, .. nowhere], ct);
            Assert.Contains("converged", created.OrThrow().Errors, StringComparison.Ordinal);
            (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        });

    private static Task<CommandResult> UpdateAsync(Lab lab, string status, string pause, CancellationToken ct) =>
        lab.ClusterAsync(["service", "update", $"--env-add=STATUS={status}", $"--update-pause={pause}", Service], ct);
}
