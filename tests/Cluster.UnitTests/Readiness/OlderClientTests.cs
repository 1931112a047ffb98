using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Xunit;
using static Cluster.Api.V1.Control;
using static Cluster.UnitTests.Scopes.TwoStacks;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Readiness;

public sealed class OlderClientTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_update_removes_the_readiness_check_only_on_request(bool removes)
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        await using RpcChannel channel = manager.Connect(manager.ManagerCertificate);
        ControlClient control = new(channel);
        ServiceSpec spec = new()
        {
            Name = "web",
            Container = new()
            {
                Image = "web:1",
                Readiness = new() { Test = { "TCP", "80" } },
            },
        };
        Service web = (await control.CreateServiceAsync(new() { RequestId = NextRequest, Spec = spec })).Service;

        spec.Container.Readiness = null;
        UpdateServiceResponse updated = await control.UpdateServiceAsync(
            new()
            {
                RequestId = NextRequest,
                ServiceId = web.Id,
                Version = web.Meta.Version,
                Spec = spec,
                RemoveReadiness = removes,
            }
        );

        Assert.Equal(removes, updated.Service.Spec.Container.Readiness is null);
    }
}
