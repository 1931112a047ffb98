using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>Routes and forwarded ports, with real daemons, proxies and kernels.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class RouteTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "routed", Ready = "https://routed.test/cgi-bin/ready.cgi";

    [Fact]
    public async Task A_running_task_gets_a_name_on_every_node_and_keeps_it_without_clusterd() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterAsync(["service", "create", "--name", Service, "lab/web:1"], ct)).OrThrow();
        var tasks = await lab.TasksAsync(Service, ct);
        (await lab.ClusterAsync(["service", "update", "--route-add", "routed.test", Service], ct)).OrThrow();
        Assert.Equal(tasks.Select(task => task.Id), (await lab.TasksAsync(Service, ct)).Select(task => task.Id));

        using var lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        var root = "";
        await Eventually.HoldsAsync("the cluster has a root for sites", TimeSpan.FromMinutes(1), async token =>
            (root = (await lab.ClusterAsync(["route", "config", "--print-root"], token)).Output).Length > 0
                ? null
                : "it has none", ct);
        foreach (var host in lab.Hosts)
        {
            using var visitor = SiteVisitor.Create(lan, host, root);
            await visitor.GetsAsync(Ready, ["200 ready"], ct);
        }

        using var alone = SiteVisitor.Create(lan, lab.Hosts[^1], root);
        await lab.KillDaemonAsync(lab.Hosts[^1], ct);
        Assert.Equal("200 ready\n", await alone.VisitAsync(Ready, ct));
        await lab.StartAsync(lab.Hosts[^1], ct);

        (await lab.ClusterAsync(["service", "rm", Service], ct)).OrThrow();
        await alone.GetsAsync("http://routed.test/", ["Connection refused"], ct);
    });

    [Fact]
    public async Task A_new_guard_holds_on_a_node_that_restarts_without_a_quorum() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        const string Page = "http://routed.test/cgi-bin/ready.cgi";
        var host = lab.Hosts[^1];
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--route", "routed.test,tls=off", "lab/web:1"], ct)).OrThrow();
        using var lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        using var visitor = SiteVisitor.Create(lan, host, root: "");
        await visitor.GetsAsync(Page, ["200 ready"], ct);
        (await lab.ClusterAsync(["service", "update", "--route-add", "routed.test,tls=off,allow=192.0.2.1", Service], ct)).OrThrow();
        await visitor.GetsAsync(Page, ["403"], ct);

        // The proxy ends too, so the next response comes from the routes that the node has stored.
        foreach (var other in lab.Hosts.SkipLast(1)) await lab.KillDaemonAsync(other, ct);
        await lab.KillAllAsync(host, ct);
        await lab.StartAsync(host, ct);
        await visitor.GetsAsync(Page, ["403"], ct);

        foreach (var other in lab.Hosts.SkipLast(1)) await lab.StartAsync(other, ct);
        await Quorum.QuorumState.IsWholeAsync(lab, ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
    });

    [Fact]
    public async Task A_local_port_leads_to_a_service_that_publishes_none() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--replicas", "3", "lab/web:1"], ct))
            .OrThrow();
        using var manager = await NamespaceThread.StartAsync("forward", lab.NamespaceOf("m1"));
        string[] command = ["--name", lab.Name, "exec", "m1", "cluster", "forward", Service, "3000:80"];
        await using (await RunningProgram.StartAsync(manager, Lab.Script, command, "forwarding", ct))
        {
            using var client = new HttpClient(manager.CreateHttpHandler());
            var pages = await Task.WhenAll(Enumerable.Range(0, 6)
                .Select(_ => client.GetStringAsync("http://127.0.0.1:3000/cgi-bin/index.cgi", ct)));
            Assert.Equal(3, pages.Distinct().Count());
        }

        (await lab.ClusterAsync(["service", "rm", Service], ct)).OrThrow();
    });
}

/// <summary>Three managers that also run tasks: the smallest cluster that can lose its leader.</summary>
public sealed class RouteLabFixture() : LabFixture(managers: 3, workers: 0);

[CollectionDefinition(Name)]
public sealed class RouteLabCollection : ICollectionFixture<RouteLabFixture>
{
    public const string Name = "route lab";
}
