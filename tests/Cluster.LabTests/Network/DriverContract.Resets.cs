using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Network.Resets;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>A database on the second node departs. Its clients are on the first node, or enter there.</summary>
internal static partial class DriverContract
{
    private static async Task Connections_to_a_replaced_task_are_reset(TestCluster cluster)
    {
        using DatabaseClients clients = await DatabaseClients.StartAsync(cluster);
        List<Socket> finishing = await clients.ConnectAsync();
        List<Socket> idle = [.. await clients.ConnectAsync(), .. await clients.AcceptFromDatabaseAsync()];
        List<Socket> sending = await clients.ConnectAsync();

        await cluster.SetAbsenceAsync(clients.Database, EndpointAbsence.ServesIfReachable);
        await TickResetsAsync(cluster, 2 * Departures.GraceTicks);
        await cluster.SetAbsenceAsync(clients.Database, EndpointAbsence.Replaced);
        await TickResetsAsync(cluster, Departures.GraceTicks - 1);
        await Task.WhenAll(finishing.Select(IsStillConnectedAsync));

        await clients.SilenceDatabaseAsync();
        foreach (Socket socket in sending)
            await socket.SendAsync("query"u8.ToArray());
        sending[0].Shutdown(SocketShutdown.Send);
        await TickResetsAsync(cluster, 1);
        await AreResetAsync([.. idle, .. sending]);

        await TickResetsAsync(cluster, NamespaceResets.Challenges);
        foreach (SafeFileHandle place in (SafeFileHandle[])[cluster.Nodes[0].Thread.Namespace, clients.Container])
            Assert.DoesNotContain(ResetRules.Table, await Sockets.InPlaceAsync(place, Nftables.Tables));
    }

    private static async Task Connections_to_a_task_that_left_during_a_restart_are_reset(TestCluster cluster)
    {
        using DatabaseClients clients = await DatabaseClients.StartAsync(cluster);
        List<Socket> idle = [.. await clients.ConnectAsync(), .. await clients.AcceptFromDatabaseAsync()];
        cluster.SetActive(clients.Database, false);
        await cluster.StartTaskAsync(clients.Service, cluster.Nodes[2], 12);
        List<Socket> ofOtherTask = await clients.ConnectAsync(task: 12);

        await clients.SilenceDatabaseAsync();
        await cluster.Nodes[0].RestartAsync();
        await cluster.RemoveTaskAsync(clients.Database);
        using CancellationTokenSource stop = new();
        Task loop = cluster.Nodes[0].Thread.RunAsync(() => cluster.Nodes[0].Plane.RunResetsAsync(stop.Token));
        await AreResetAsync(idle);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => loop);
        await Task.WhenAll(ofOtherTask.Select(IsStillConnectedAsync));
    }

    /// <summary>The clients also use the same ports again.</summary>
    private static async Task Resets_spare_the_next_task_at_an_address(TestCluster cluster)
    {
        const int firstPort = 21_000;
        using DatabaseClients clients = await DatabaseClients.StartAsync(cluster);
        List<Socket> old = await clients.ConnectAsync(firstPort: firstPort);
        await clients.SilenceDatabaseAsync();
        await cluster.RemoveTaskAsync(clients.Database);
        await cluster.StartTaskAsync(
            clients.Service,
            cluster.Nodes[2],
            11,
            new TaskId(clients.Database.Id.Value + 100)
        );
        await AreResetAsync(old);

        List<Socket> fresh = await clients.ConnectAsync(firstPort: firstPort);
        await TickResetsAsync(cluster, 2 * Departures.GraceTicks);
        await Task.WhenAll(fresh.Select(IsStillConnectedAsync));
    }

    /// <summary>A reset would discard the unread data of a client on some systems, and be an error on all.</summary>
    private static async Task Resets_spare_what_a_task_has_closed(TestCluster cluster)
    {
        using DatabaseClients clients = await DatabaseClients.StartAsync(cluster);
        List<Socket> readers = await clients.ConnectToClosingServerAsync("the end");
        cluster.SetActive(clients.Database, false);
        await cluster.TellAsync();
        await cluster.Nodes[1].FlushAsync(clients.Database);
        await cluster.RemoveTaskAsync(clients.Database);
        await TickResetsAsync(cluster, Departures.GraceTicks);
        foreach (Socket reader in readers)
        {
            Assert.Equal(0, reader.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error));
            Assert.Equal("the end", await Sockets.ReceiveAsync(reader));
            Assert.Equal("", await Sockets.ReceiveAsync(reader));
        }
    }

    private static async Task TickResetsAsync(TestCluster cluster, int ticks)
    {
        TestNode node = cluster.Nodes[0];
        for (int tick = 0; tick < ticks; tick++)
            await node.Thread.RunAsync(() => node.Plane.TickResetsAsync(CancellationToken.None));
    }

    private static Task AreResetAsync(List<Socket> sockets) =>
        Assert.AllAsync(
            sockets.ConvertAll(static socket => (Name: socket.LocalEndPoint, Read: Sockets.ReceiveAsync(socket))),
            static async client =>
            {
                Exception? failure = await Record.ExceptionAsync(() => client.Read);
                Assert.True(
                    failure is SocketException { SocketErrorCode: SocketError.ConnectionReset },
                    $"{client.Name}: {failure?.Message}"
                );
            }
        );
}
