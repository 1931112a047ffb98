using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Network;
using Cluster.Network.Netlink;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>A task is taken out of the mesh while a client's handshake with it is under way.</summary>
internal static partial class DriverContract
{
    /// <summary>IPVS has an entry of its own for the first attempt, which ends with the first task.</summary>
    private static async Task A_client_that_moved_to_a_local_task_outlasts_its_first_task(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.Nodes[1].CloseAsync(first);
        Task<(string Answer, Socket Socket)> visit = VisitFirstNodeAsync(cluster);
        await RetransmitsAsync(cluster.Client.Thread.Namespace);
        TaskEndpoint local = await cluster.StartTaskAsync(web, cluster.Nodes[0], 12);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        using Socket socket = (await visit).Socket;
        await EndFirstTaskAsync(cluster, web, first, local);
        await IsStillConnectedAsync(socket);
    }

    /// <summary>A busy client, such as a load balancer, uses each of its ports again within seconds.</summary>
    private static async Task A_connection_outlasts_the_task_of_an_earlier_one_from_its_port(TestCluster cluster)
    {
        const int ownPort = 20_000;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        (await VisitFirstNodeAsync(cluster, ownPort)).Socket.Close(timeout: 0);
        TaskEndpoint local = await cluster.StartTaskAsync(web, cluster.Nodes[0], 12);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        using Socket socket = (await VisitFirstNodeAsync(cluster, ownPort)).Socket;
        await EndFirstTaskAsync(cluster, web, first, local);
        await IsStillConnectedAsync(socket);
    }

    /// <summary>The node never saw the earlier connection end, so it still has the flow that leads to the removed task.</summary>
    private static async Task A_client_port_that_led_to_a_removed_task_leads_to_another(TestCluster cluster)
    {
        const int ownPort = 20_000, repair = 19; // TCP_REPAIR: the kernel closes the socket without a packet
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint task = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await VisitAndVanishAsync("node2");
        await ReplaceTaskAsync(cluster.Nodes[0], 12);
        await VisitAndVanishAsync("node1");
        await ReplaceTaskAsync(cluster.Nodes[2], 13);
        await VisitAndVanishAsync("node3");

        async Task ReplaceTaskAsync(TestNode node, byte number)
        {
            TaskEndpoint removed = task;
            task = await cluster.StartTaskAsync(web, node, number);
            await cluster.RemoveTaskAsync(removed);
        }

        async Task VisitAndVanishAsync(string server)
        {
            foreach (IPAddress address in AddressesOf(cluster.Nodes[0]))
            {
                (string answer, Socket socket) = await Sockets.VisitAsync(
                    cluster.Client.Thread.Namespace, SocketType.Stream, address, TestCluster.PublishedPort, ownPort);
                socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, repair, BitConverter.GetBytes(1));
                socket.Close(timeout: 0);
                Assert.Equal($"{server} {cluster.Client.AddressLike(address)}", answer);
            }
        }
    }

    /// <summary>The client connects again between the node's listing of a flow and its deletion.</summary>
    private static async Task Deleting_a_flow_spares_its_successor(TestCluster cluster)
    {
        const int ownPort = 20_000;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.Nodes[1].CloseAsync(first);
        Task<(string Answer, Socket Socket)> visit = VisitFirstNodeAsync(cluster, ownPort);
        await RetransmitsAsync(cluster.Client.Thread.Namespace);
        List<Flow> listed = [];
        await WithFlowsAsync(flows => flows.ForgetStuck(hasDatagrams: false, Remember));
        TaskEndpoint second = await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        using Socket socket = (await visit).Socket;

        // Without an active task, the kernel cannot pick the connection up again.
        cluster.SetActive(second, false);
        await cluster.TellAsync();
        await WithFlowsAsync(flows => flows.DeleteUnlessReplaced(listed.Single(static flow => flow.Port == TestCluster.PublishedPort)));
        await IsStillConnectedAsync(socket);

        bool Remember(Flow flow)
        {
            listed.Add(flow);
            return false;
        }

        Task WithFlowsAsync(Action<NetfilterSocket> use) => cluster.Nodes[0].Thread.RunAsync(() =>
        {
            using NetfilterSocket flows = new();
            use(flows);
        });
    }

    /// <summary>On a slow path the client's second SYN crosses the task's answer, which the client then accepts.</summary>
    private static async Task A_client_that_repeats_its_syn_stays_with_the_task_that_answered(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        TaskEndpoint second = await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        cluster.SetActive(second, false);
        await cluster.TellAsync();
        await DropTcpAsync(cluster.Client, "input");
        Task<(string Answer, Socket Socket)> visit = VisitFirstNodeAsync(cluster);
        await RetransmitsAsync(cluster.Client.Thread.Namespace);
        cluster.SetActive(second, true);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        await RetransmitsAsync(cluster.Client.Thread.Namespace);
        await PassTcpAsync(cluster.Client);
        using Socket socket = (await visit).Socket;
        Assert.Equal("node2 192.0.2.100", (await visit).Answer);
        await IsStillConnectedAsync(socket);
    }

    /// <summary>The task answers between the node's last look at a flow and its deletion.</summary>
    private static async Task A_cancelled_handshake_takes_no_late_answer(TestCluster cluster)
    {
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), cluster.Nodes[1], 11);
        await DropTcpAsync(cluster.Nodes[1], "forward", $"tcp sport {TestCluster.TargetPort}");
        Task<(string Answer, Socket Socket)> visit = VisitFirstNodeAsync(cluster);
        await RetransmitsAsync(cluster.Nodes[1].PlaceOf(task));
        await DropTcpAsync(cluster.Nodes[0], "prerouting", $"tcp dport {TestCluster.PublishedPort}");
        await cluster.Nodes[0].Thread.RunAsync(static () =>
        {
            using NetfilterSocket flows = new();
            flows.ForgetStuck(hasDatagrams: false, flow => flow.Port == TestCluster.PublishedPort && !flows.TryCancelHandshake(flow));
        });
        await PassTcpAsync(cluster.Nodes[1]);
        await RetransmitsAsync(cluster.Nodes[1].PlaceOf(task));
        Assert.NotEmpty(await Sockets.InPlaceAsync(cluster.Client.Thread.Namespace, static () => SocketTable.Tcp(SocketState.SynSent)));
        await PassTcpAsync(cluster.Nodes[0]);
        using Socket socket = (await visit).Socket;
        await IsStillConnectedAsync(socket);
    }

    /// <summary>Waits as long as the kernel tries, whose pauses double.</summary>
    private static Task<(string Answer, Socket Socket)> VisitFirstNodeAsync(TestCluster cluster, int ownPort = 0) => Sockets.VisitAsync(
        cluster.Client.Thread.Namespace, SocketType.Stream, cluster.Nodes[0].Address, TestCluster.PublishedPort, ownPort, TimeSpan.FromMinutes(3));

    /// <summary>Also closes the local task to new connections, or the kernel would lead a lost connection to it again.</summary>
    private static async Task EndFirstTaskAsync(TestCluster cluster, ServiceEndpoint service, TaskEndpoint first, TaskEndpoint local)
    {
        await cluster.StartTaskAsync(service, cluster.Nodes[2], 13);
        await cluster.RemoveTaskAsync(first);
        cluster.SetActive(local, false);
        await cluster.TellAsync();
    }

    private static Task DropTcpAsync(TestHost host, string hook, string match = "") => host.Thread.RunAsync(
        () => Nftables.Apply($"table ip loss {{ chain loss {{ type filter hook {hook} priority raw; meta l4proto tcp {match} drop; }}; }}\n"));

    private static Task PassTcpAsync(TestHost host) => host.Thread.RunAsync(static () => Nftables.Apply("delete table ip loss\n"));

    /// <summary>Waits until a client has repeated its SYN, or a server its answer.</summary>
    private static async Task RetransmitsAsync(SafeFileHandle place)
    {
        int before = await CountAsync();
        await Eventually.HoldsAsync(
            "a packet is sent again", Eventually.Patience, async _ => await CountAsync() != before ? null : "not yet", CancellationToken.None);

        Task<int> CountAsync() => Sockets.InPlaceAsync(
            place, static () => SocketTable.Tcp(SocketState.SynSent, SocketState.SynReceived).Sum(static socket => socket.Retransmissions));
    }

    public static async Task IsStillConnectedAsync(Socket socket)
    {
        await socket.SendAsync("still there"u8.ToArray());
        socket.Shutdown(SocketShutdown.Send);
        Assert.Equal("still there", await Sockets.ReceiveAsync(socket));
    }
}
