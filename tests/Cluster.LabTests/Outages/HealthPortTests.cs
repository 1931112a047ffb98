using System.Net;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Outages.Site;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Outages;

[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class HealthPortTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task A_node_fails_its_health_port_while_it_cannot_reach_the_site_or_has_missed_its_deployment() =>
        fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        using SiteClient client = await SiteClient.StartAsync(lab.LanNamespace);
        LabStack stack = new(lab, "missed", ct);
        await stack.RunAsync($"route config --health-port {SiteClient.HealthPort}");
        await stack.RunAsync(
            $"service create --name missed --constraint node.hostname==w1 --route {SiteClient.Hostname},tls=off lab/web:1"
        );
        await ExpectAsync("w2", "serves, 200");

        (await lab.RunAsync(SwitchFilter.Drop("iifname w2 oifname w1 udp dport 4789"), ct)).OrThrow();
        await ExpectAsync("w2", "fails, 503");
        await ExpectAsync("m1", "serves, 200");
        (await lab.RunAsync(SwitchFilter.Removal, ct)).OrThrow();
        await ExpectAsync("w2", "serves, 200");

        await lab.KillDaemonAsync("w2", ct);
        await stack.RunAsync("service update --force --update-order start-first missed");
        await ExpectAsync("w2", "fails, 503");
        await ExpectAsync("m1", "serves, 200");

        await lab.StartAsync("w2", ct);
        await ExpectAsync("w2", "serves, 200");
        await stack.RunAsync("service rm --wait missed");
        await stack.RunAsync("route config --health-port off");

        Task ExpectAsync(string host, string expected) =>
            stack.BecomesAsync($"the route and the health port of {host}", expected, async () =>
            {
                IPAddress node = IPAddress.Parse(Lab.AddressOf(host));
                (string route, _) = await client.GetAsync(node, SiteClient.RoutePort, "/", ct);
                (string health, _) = await client.GetAsync(node, SiteClient.HealthPort, "/", ct);
                return $"{(route == "200" ? "serves" : "fails")}, {health}";
            });
    }
}
