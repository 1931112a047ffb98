using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Scaling;

/// <summary>An agent's reports on load, at a manager that does not lead.</summary>
public sealed class LoadRelayTests
{
    [Fact]
    public async Task A_waiting_request_reaches_the_leader_and_wakes_the_service()
    {
        await using RunningManager leader = await RunningManager.StartAsync();
        await using RunningManager follower = await leader.AddAsync();
        await using RpcChannel channel = follower.Connect(follower.ManagerCertificate);
        V1.Control.ControlClient control = new(channel);
        ServiceSpec spec = new()
        {
            Name = "web", Replicas = 0, Container = new() { Image = "lab/web:1" },
            Routes = [new RouteSpec { Host = "a.org", Tls = RouteTls.Off }], Scaling = new() { Min = 0, Max = 5 },
        };
        string id = (await control.CreateServiceAsync(
            new() { RequestId = new RequestId(1).ToString(), Spec = spec.ToProto() })).Service.Id;

        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = await leader.JoinWorkerAsync(key);
        await follower.WaitUntilKnownAsync(certificate);
        DispatcherClient agent = new(new DispatcherClientOptions
        {
            NodeId = CertificateIdentity.TryRead(certificate)!.NodeId,
            Managers = [follower.Address.ToString()],
            OpenChannel = _ => follower.Connect(certificate),
            Random = new Random(1),
            Logger = NullLogger.Instance,
        });
        await using IDispatcherSession session =
            await agent.OpenAsync(new SessionHello(new() { Hostname = "w1" }, 0, 0, 0), CancellationToken.None);
        await using IAsyncEnumerator<ManagerMessage.LoadWatch> watches =
            session.ReadAsync(CancellationToken.None).OfType<ManagerMessage.LoadWatch>().GetAsyncEnumerator();
        Assert.True(await watches.MoveNextAsync());
        Assert.Equal([new(ServiceId.Parse(id), "web", WantsUsage: false)], watches.Current.Services);

        // A report may be dropped, so agents repeat them.
        AgentMessage.Load waiting = new(new([new(ServiceId.Parse(id), LoadReport.Period, Waiting: 1, [])]));
        while ((await control.GetServiceAsync(new() { Service = id })).Service.Spec.Replicas == 0)
        {
            await session.SendAsync(waiting, CancellationToken.None);
            await Task.Delay(10);
        }

        V1.Usage.UsageClient usage = new(channel);
        Assert.Equal(1, (await usage.ExplainScalingAsync(new() { Service = "web" })).Replicas);

        await control.RemoveServiceAsync(new() { RequestId = new RequestId(2).ToString(), ServiceId = id });
        while (watches.Current.Services.Count > 0) Assert.True(await watches.MoveNextAsync());
    }
}
