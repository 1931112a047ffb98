using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Canaries;

/// <summary>Canary updates as a visitor sees them. No step ends by time: its pause is longer than a test.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class CanaryTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "canary";
    private const string Page = "http://canary.test/";
    private const int SampleSize = 100;

    [Fact]
    public Task A_good_canary_gets_its_share_and_then_all_requests() =>
        WithServiceAsync(
            async (lab, visitor, ct) =>
            {
                await UpdateAsync(lab, ["--env-add", "VERSION=new"], ct);

                // The canary is one of two tasks, so plain load balancing would give it 50%.
                await WaitForShareAsync(visitor, "new", min: 22, max: 28, ct);

                await UpdateAsync(lab, ["--continue"], ct);
                await Eventually.HoldsAsync(
                    "the update is complete",
                    Eventually.Patience,
                    token => CheckStatusAsync(lab, "update completed", token),
                    ct
                );
                await WaitForShareAsync(visitor, "new", min: 100, max: 100, ct);
            }
        );

    [Fact]
    public Task A_canary_that_fails_requests_is_rolled_back() =>
        WithServiceAsync(
            async (lab, visitor, ct) =>
            {
                TaskRow original = Assert.Single(await lab.TasksAsync(Service, ct));
                await UpdateAsync(lab, ["--env-add", "VERSION=new", "--env-add", "FAILS=yes"], ct);
                List<string> responses = [];
                await Eventually.HoldsAsync(
                    "the update is rolled back",
                    Eventually.Patience,
                    async token =>
                    {
                        responses.AddRange(await SampleAsync(visitor, token));
                        return await CheckStatusAsync(lab, "the new tasks failed", token);
                    },
                    ct
                );

                Assert.Contains(responses, response => response.StartsWith("500 ", StringComparison.Ordinal));
                await Eventually.HoldsAsync(
                    "only the old version responds",
                    Eventually.Patience,
                    async token =>
                    {
                        List<string> sample = await SampleAsync(visitor, token);
                        return sample.Find(response => !HasVersion(response, "old"));
                    },
                    ct
                );
                Assert.Contains(original, await lab.TasksAsync(Service, ct));
            }
        );

    private Task WithServiceAsync(Func<Lab, HttpClient, CancellationToken, Task> test) =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            string[] create = ["service", "create", "--name", Service, "--route", "canary.test"];
            string[] strategy = ["--update-strategy=canary", "--update-steps=25%,100%", "--update-pause=1h"];
            string[] site = ["--env=VERSION=old", "--entrypoint=/bin/sh", "lab/nginx:1", "-c", VersionedSite.Script];
            (await lab.ClusterAsync([.. create, .. strategy, .. site], ct)).OrThrow();
            using NamespaceThread lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
            using HttpClient visitor = SiteVisitor.Create(lan, lab.Hosts[^1], root: "");
            await visitor.GetsAsync(Page, ["200"], ct);

            await test(lab, visitor, ct);

            (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        });

    private static async Task UpdateAsync(Lab lab, string[] flags, CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "update", "--detach", .. flags, Service], ct)).OrThrow();

    /// <summary>Returns null if the service's status contains the text, and otherwise the status.</summary>
    private static async Task<string?> CheckStatusAsync(Lab lab, string text, CancellationToken ct)
    {
        CommandResult status = await lab.ClusterAsync(["service", "inspect", "--pretty", Service], ct);
        return status.Output.Contains(text, StringComparison.Ordinal) ? null : status.Output + status.Errors;
    }

    private static Task WaitForShareAsync(HttpClient visitor, string version, int min, int max, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"the {version} version gets {min}% to {max}% of the requests",
            Eventually.Patience,
            async token =>
            {
                int share = await MeasureShareAsync(visitor, version, token);
                return share >= min && share <= max ? null : $"it gets {share}%";
            },
            ct
        );

    /// <summary>Returns the percentage of responses that come from a version. No request may fail.</summary>
    private static async Task<int> MeasureShareAsync(HttpClient visitor, string version, CancellationToken ct)
    {
        List<string> responses = await SampleAsync(visitor, ct);
        Assert.All(responses, response => Assert.StartsWith("200 ", response, StringComparison.Ordinal));
        return 100 * responses.Count(response => HasVersion(response, version)) / SampleSize;
    }

    /// <summary>Sends one request at a time, so that a stall of this machine cannot make a version look slow.</summary>
    private static async Task<List<string>> SampleAsync(HttpClient visitor, CancellationToken ct)
    {
        List<string> responses = [];
        while (responses.Count < SampleSize)
        {
            responses.Add(await visitor.VisitAsync(Page, ct));
        }

        return responses;
    }

    private static bool HasVersion(string response, string version) =>
        response.EndsWith($" {version}", StringComparison.Ordinal);
}
