using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Cluster.Testing;
using Cluster.UnitTests.Manager;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Routes;

/// <summary>The leader's work on certificates, as <c>route ls</c> sees it. Real orders are in the long tests.</summary>
public sealed class CertificateManagerTests
{
    [Fact]
    public async Task A_site_keeps_the_clusters_certificate_while_its_order_fails()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        await using RpcChannel channel = manager.Connect(manager.ManagerCertificate);
        RouteControl.RouteControlClient routes = new(channel);
        ServiceSpec spec = new()
        {
            Name = "web",
            Container = new ContainerSpec { Image = "web" },
            Routes = { new Route { Host = "a.test" } },
        };
        await new ControlClient(channel)
            .CreateServiceAsync(new() { RequestId = new RequestId(1).ToString(), Spec = spec });
        ListRoutesResponse first = await WaitAsync(routes, static route => route.Issuer.Length > 0);
        Assert.Equal(
            ("cluster", "", ""), (first.Routes[0].Issuer, first.Routes[0].CertificateError, first.Config.AcmeServer));
        Assert.DoesNotContain("PRIVATE", first.ToString(), StringComparison.Ordinal);

        await routes.UpdateRouteSettingsAsync(
            new() { Config = new() { AcmeServer = $"https://127.0.0.1:{FreePorts.Next()}/" } });
        ListedRoute failed = (await WaitAsync(routes, static route => route.CertificateError.Length > 0)).Routes[0];
        Assert.StartsWith("http-01: ", failed.CertificateError, StringComparison.Ordinal);
        Assert.Equal(("cluster", first.Routes[0].NotAfterTicks), (failed.Issuer, failed.NotAfterTicks));
    }

    private static async Task<ListRoutesResponse> WaitAsync(
        RouteControl.RouteControlClient routes, Func<ListedRoute, bool> holds)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2), TimeProvider.System);
        while (true)
        {
            ListRoutesResponse all = await routes.ListRoutesAsync(new(), cancellationToken: limit.Token);
            if (holds(Assert.Single(all.Routes))) return all;
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, limit.Token);
        }
    }
}
