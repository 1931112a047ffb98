using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Certificates;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Grpc.Core;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Audit;

public sealed class FormerNodeTests
{
    [Fact]
    public async Task Past_events_name_a_node_that_was_removed_since_also_after_a_restart()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string id = CertificateIdentity.TryRead(await manager.JoinWorkerAsync(key))!.NodeId.ToString();
        await using (RpcChannel before = manager.Connect(manager.ManagerCertificate))
        {
            ControlClient control = new(before);
            Cluster.Api.V1.Node node = (await control.GetNodeAsync(new() { Node = id })).Node;
            node.Spec.Name = "gone";
            await control.UpdateNodeAsync(
                new()
                {
                    RequestId = NodeDaemon.NextRequest(),
                    NodeId = id,
                    Version = node.Meta.Version,
                    Spec = node.Spec,
                }
            );
            await control.RemoveNodeAsync(
                new()
                {
                    RequestId = NodeDaemon.NextRequest(),
                    NodeId = id,
                    Force = true,
                }
            );
        }

        await manager.RestartAsync();
        await using RpcChannel channel = manager.Connect(manager.ManagerCertificate);
        using AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(channel).Watch(
            new() { SinceTicks = 1 }
        );
        Assert.True(await watch.ResponseStream.MoveNext());
        EventReader reader = new(await manager.NodesAsync(), []);
        Assert.Empty(reader.Read(watch.ResponseStream.Current));

        WatchBatch change = new()
        {
            Actor = $"local:{id}",
            Events = { new WatchEvent { Stack = new Stack { Name = "shop" } } },
        };
        ClusterEvent shown = Assert.Single(reader.Read(change));
        Assert.Equal(("root on gone", "local:gone"), (shown.ByName, shown.NamedBy));
    }
}
