using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Images;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using ImagePart = Cluster.Agent.Runtime.ImagePart;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager;

/// <summary>Who is told the password of a registry, and gets its images from other nodes.</summary>
public sealed class RegistryAccessTests
{
    private const string Name = "registry.example.org";

    [Theory]
    [InlineData(Name)]
    [InlineData("docker.io")]
    public async Task A_worker_gets_a_login_when_it_is_to_run_an_image_from_there_or_one_that_is_mirrored_there(string home)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
        await using RunningManager manager = await RunningManager.StartAsync();
        await using RpcChannel channel = manager.Connect(manager.ManagerCertificate);
        ControlClient control = new(channel);
        Registry registry = new() { Name = Name, User = "alice", Password = "hunter2" };
        await control.SetRegistryAsync(new SetRegistryRequest { RequestId = Base36.Format(1), Registry = registry });

        Registry mirrored = new() { Name = "docker.io", Mirrors = { Name } };
        await control.SetRegistryAsync(new SetRegistryRequest { RequestId = Base36.Format(3), Registry = mirrored, Unchecked = true });

        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = await manager.JoinWorkerAsync(key);
        DispatcherClient agent = new(new DispatcherClientOptions
        {
            NodeId = CertificateIdentity.TryRead(certificate)!.NodeId,
            Managers = [manager.Address.ToString()],
            OpenChannel = _ => manager.Connect(certificate),
            TimeProvider = TimeProvider.System,
            Random = new Random(1),
            Logger = NullLogger.Instance,
        });
        SessionHello hello = new(new() { Hostname = "w1", EngineVersion = "1", Resources = new(1_000_000_000, 1 << 30) }, 0, 0, 0);
        await using IDispatcherSession session = await agent.OpenAsync(hello, timeout.Token);

        Assert.Equal("hunter2", await PasswordAsync(manager.ManagerCertificate));
        Assert.Equal("", await PasswordAsync(certificate));
        Assert.Contains("its registry requires a login", await WhyNoImageAsync(), StringComparison.Ordinal);
        ServiceSpec spec = new() { Name = "web", Replicas = 1, Container = new ContainerSpec { Image = home + "/web:1" } };
        await control.CreateServiceAsync(new CreateServiceRequest { RequestId = Base36.Format(2), Spec = spec });
        while (await PasswordAsync(certificate) is "") await Task.Delay(20, timeout.Token);
        Assert.Equal("hunter2", await PasswordAsync(certificate));
        Assert.Equal("no other node has it", await WhyNoImageAsync());

        async Task<string?> PasswordAsync(X509Certificate2 asker) =>
            (await new ClusterImages(() => manager.Connect(asker), TimeProvider.System).GetRegistryAsync(new(Name, "web"), timeout.Token))
                .Logins.SingleOrDefault()?.Password ?? "";

        async Task<string> WhyNoImageAsync() => (await Assert.ThrowsAsync<RuntimeException>(async () =>
        {
            ClusterImages images = new(() => manager.Connect(certificate), TimeProvider.System);
            await foreach (ReadOnlyMemory<byte> _ in images.ReadAsync(new ImagePart(Name + "/web:1", "", 0), timeout.Token)) Assert.Fail("it came");
        })).Message;
    }
}
