using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Quorum;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Scaling;

/// <summary>Services with a range of replicas. Loads are far above the targets, so a busy machine reaches them.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class AutoscalingTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "scaled";
    private const string Route = "--route=scaled.test,tls=off";
    private const string Page = "http://scaled.test/cgi-bin/ready.cgi";
    private const int RequestsPerPoll = 20;

    [Fact]
    public Task Requests_add_tasks_and_their_end_removes_them() => fixture.RunAsync(output, async (lab, ct) =>
        {
            await CreateAsync(lab, [Route, "--replicas=1..3", "--scale-on=requests=1", "lab/web:1"], ct);
            await WaitForReplicasAsync(lab, 1, ct);
            using NamespaceThread lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
            using HttpClient visitor = SiteVisitor.Create(lan, lab.Hosts[^1], root: "");
            await visitor.GetsAsync(Page, ["200 ready"], ct);

            await Eventually.HoldsAsync(
                "requests scale the service to its maximum",
                Eventually.Patience,
                async token =>
                {
                    for (int i = 0; i < RequestsPerPoll; i++)
                    {
                        Assert.Equal("200 ready\n", await visitor.VisitAsync(Page, token));
                    }

                    return await CheckReplicasAsync(lab, 3, token);
                },
                ct
            );

            await WaitForReplicasAsync(lab, 1, ct);
            await RemoveAsync(lab, ct);
        });

    [Fact]
    public Task The_first_request_wakes_an_idle_service_and_gets_its_response() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            await CreateAsync(lab, [Route, "--replicas=0..5", "--scale-idle=10s", "lab/web:1"], ct);
            string follower = (await lab.NodesAsync(ct)).First(node => node.ManagerStatus != "Leader").Host;
            using NamespaceThread lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
            using HttpClient visitor = SiteVisitor.Create(lan, follower, root: "");
            await visitor.GetsAsync(Page, ["200 ready"], ct);
            await WaitForReplicasAsync(lab, 0, ct);

            Assert.Equal("200 ready\n", await visitor.VisitAsync(Page, ct));
            await RemoveAsync(lab, ct);
        });

    [Fact]
    public Task Cpu_load_adds_tasks_also_under_a_new_leader() => fixture.RunAsync(output, async (lab, ct) =>
        {
            string[] busyLoop = ["--entrypoint=sh", "lab/web:1", "-c", "trap exit TERM; while :; do :; done"];
            await CreateAsync(lab, ["--replicas=1..2", "--scale-on=cpu=20%", "--limit-cpu=0.05", .. busyLoop], ct);
            await WaitForReplicasAsync(lab, 2, ct);

            string leader = (await lab.NodesAsync(ct)).Single(node => node.ManagerStatus == "Leader").Host;
            await lab.KillDaemonAsync(leader, ct);
            await lab.StartAsync(leader, ct);
            await QuorumState.IsWholeAsync(lab, ct);
            (await lab.ClusterAsync(["service", "update", "--detach", "--replicas=1..3", Service], ct)).OrThrow();
            await WaitForReplicasAsync(lab, 3, ct);
            await RemoveAsync(lab, ct);
        });

    private static async Task CreateAsync(Lab lab, string[] arguments, CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "create", "--detach", "--name", Service, .. arguments], ct)).OrThrow();

    private static async Task RemoveAsync(Lab lab, CancellationToken ct) =>
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();

    private static Task WaitForReplicasAsync(Lab lab, int count, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"the service has {count} replicas",
            Eventually.Patience,
            token => CheckReplicasAsync(lab, count, token),
            ct
        );

    /// <summary>Returns null if both the managers and containerd have this count, and otherwise what differs.</summary>
    private static async Task<string?> CheckReplicasAsync(Lab lab, int count, CancellationToken ct)
    {
        CommandResult services = await lab.ClusterAsync(["service", "ls", "--format", "{{.Name}} {{.Replicas}}"], ct);
        if (!services.Output.Contains($"{Service} {count}/{count} ", StringComparison.Ordinal))
        {
            return services.Output + services.Errors;
        }

        int running = (await lab.ContainersAsync(ct)).Count(container => container.State == "RUNNING");
        return running == count ? null : $"containerd runs {running} containers";
    }
}
