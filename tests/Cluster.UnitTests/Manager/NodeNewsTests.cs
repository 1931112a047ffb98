using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Session;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Model.States;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using NodeDescription = Cluster.Model.Objects.NodeDescription;

namespace Cluster.UnitTests.Manager;

/// <summary>What an agent says of its node within a session, at a manager that does not lead.</summary>
public sealed class NodeNewsTests
{
    [Fact]
    public async Task A_node_that_changes_and_leaves_is_known_to_at_once()
    {
        await using RunningManager leader = await RunningManager.StartAsync();
        await using RunningManager follower = await leader.AddAsync();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = await leader.JoinWorkerAsync(key);
        await follower.WaitUntilKnownAsync(certificate);
        NodeId id = CertificateIdentity.TryRead(certificate)!.NodeId;
        DispatcherClient agent = new(new DispatcherClientOptions
        {
            NodeId = id,
            Managers = [follower.Address.ToString()],
            OpenChannel = _ => follower.Connect(certificate),
            TimeProvider = TimeProvider.System,
            Random = new Random(1),
            Logger = NullLogger.Instance,
        });
        NodeDescription description = new() { Hostname = "w1", EngineVersion = "1" };
        await using IDispatcherSession session = await agent.OpenAsync(new SessionHello(description, 0, 0, 0), CancellationToken.None);
        await session.SendAsync(new AgentMessage.NodeStatusUpdate(description with { EngineVersion = "2" }, LeaveState.None), CancellationToken.None);
        await session.SendAsync(
            new AgentMessage.NodeStatusUpdate(description with { EngineVersion = "3" }, LeaveState.Leaving), CancellationToken.None);
        await session.SendAsync(new AgentMessage.NodeStatusUpdate(description with { EngineVersion = "3" }, LeaveState.Left), CancellationToken.None);
        try
        {
            await foreach (ManagerMessage _ in session.ReadAsync(CancellationToken.None))
            {
                // The manager ends the session when it is committed that the node has left.
            }
        }
        catch (SessionLostException)
        {
            // The other manager may notice first.
        }

        Cluster.Api.V1.Node node = (await leader.NodesAsync()).Single(node => node.Id == id.ToString());
        Assert.Equal("3", node.Description.EngineVersion);
        Assert.Equal(Cluster.Api.V1.NodeAvailability.Drain, node.Spec.Availability);
        Assert.Equal((Cluster.Api.V1.NodeState.Down, "left the cluster"), (node.Status.State, node.Status.Message));
    }
}
