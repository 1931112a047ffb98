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

/// <summary>To which task connections go, and for how long.</summary>
internal static partial class DriverContract
{
    private static async Task Connections_follow_the_tasks(TestCluster cluster)
    {
        SafeFileHandle client = cluster.Client.Thread.Namespace;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        (_, Socket kept) = await Sockets.VisitAsync(client, SocketType.Stream, cluster.Nodes[0].Address, TestCluster.PublishedPort);
        TaskEndpoint second = await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        HashSet<string> answers = [];
        for (int i = 0; i < Tries && answers.Count < 2; i++) answers.Add(await AskAsync(client, SocketType.Stream, cluster.Nodes[0].Address));
        Assert.Equal(["node2 192.0.2.100", "node3 192.0.2.100"], answers.Order(StringComparer.Ordinal));

        cluster.SetActive(first, false);
        await cluster.TellAsync();
        for (int i = 0; i < 10; i++) Assert.Equal("node3 192.0.2.100", await AskAsync(client, SocketType.Stream, cluster.Nodes[i % 3].Address));
        Assert.True(kept.Poll(0, SelectMode.SelectWrite) && !kept.Poll(0, SelectMode.SelectRead)); // goes on with the task that is being stopped
        kept.Dispose();

        cluster.SetActive(second, false);
        await cluster.TellAsync();
        foreach (TestNode node in cluster.Nodes)
        {
            SocketException refused = await Assert.ThrowsAsync<SocketException>(() => AskAsync(client, SocketType.Stream, node.Address));
            Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        }
    }

    /// <summary>Also where the last one of another node ends, and where one takes the place of another.</summary>
    private static async Task Nobody_is_refused_while_tasks_come_and_go(TestCluster cluster)
    {
        const int changes = 30, askers = 4;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        await cluster.StartTaskAsync(web, cluster.Nodes[0], 11);
        TaskEndpoint[] others = [await cluster.StartTaskAsync(web, cluster.Nodes[1], 12), await cluster.StartTaskAsync(web, cluster.Nodes[2], 13)];
        using CancellationTokenSource ending = new();
        Task<int>[] asking = [.. Enumerable.Range(0, askers).Select(_ => AskOnAsync())];
        for (int i = 0; i < changes; i++)
        {
            cluster.SetActive(others[0], i % 3 == 1);
            cluster.SetActive(others[1], i % 3 == 2);
            await cluster.TellAsync();
        }

        await ending.CancelAsync();
        Assert.All(await Task.WhenAll(asking), static answers => Assert.True(answers > 0));

        async Task<int> AskOnAsync()
        {
            int answers = 0;
            for (; !ending.IsCancellationRequested; answers++)
                await AskAsync(cluster.Client.Thread.Namespace, SocketType.Stream, cluster.Nodes[0].Address);
            return answers;
        }
    }

    /// <summary>A packet may miss the old rules and the new when they are replaced. Here, those that translate are gone.</summary>
    private static async Task Who_meets_no_rules_while_they_change_is_not_refused(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        await cluster.StartTaskAsync(web, cluster.Nodes[0], 11);
        TaskEndpoint asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        SafeFileHandle client = cluster.Client.Thread.Namespace, container = cluster.Nodes[0].PlaceOf(asker);
        string translating = cluster.Nodes[0].Options.UsesIpvs ? "cl_here" : "cl_elsewhere";
        await cluster.Nodes[0].Thread.RunAsync(
            () => Nftables.Apply($"flush chain ip cluster_mesh {translating}\nflush chain ip6 cluster_mesh cl_elsewhere\n"));
        await Sockets.InPlaceAsync(container, () =>
        {
            Nftables.Apply("flush chain ip cluster cl_connect\n");
            return true;
        });
        foreach (IPAddress address in AddressesOf(cluster.Nodes[0])) await HearsNothingAsync(client, address, TestCluster.PublishedPort);
        Assert.Equal("node1 10.0.1.20", await AskByAddressAsync(container, "10.0.1.50")); // the next chain leads there, too

        static Task HearsNothingAsync(SafeFileHandle place, IPAddress address, int port) => Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Sockets.VisitAsync(place, SocketType.Stream, address, port, timeout: TimeSpan.FromMilliseconds(200)));
    }

    /// <summary>The first task is closed before any node has heard that it is to end. Some of the new connections are still sent to it.</summary>
    private static async Task Who_comes_too_late_for_a_task_finds_another(TestCluster cluster)
    {
        const int late = 8;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11),
            asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        SafeFileHandle client = cluster.Client.Thread.Namespace, container = cluster.Nodes[0].PlaceOf(asker);
        (_, Socket kept) = await Sockets.VisitAsync(client, SocketType.Stream, cluster.Nodes[0].Address, TestCluster.PublishedPort);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        await cluster.Nodes[1].CloseAsync(first);
        List<Task<string>> answers = [.. Enumerable.Range(0, late).SelectMany(i => (Task<string>[])[
            AskAsync(client, SocketType.Stream, cluster.Nodes[i % 3].Address), AskByAddressAsync(container, "10.0.1.50")])];
        await Task.WhenAny(answers);
        Assert.Equal(1, await cluster.Nodes[1].CountConnectionsAsync(first));
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        Assert.All(await Task.WhenAll(answers), answer => Assert.StartsWith("node3 ", answer, StringComparison.Ordinal));
        Assert.False(kept.Poll(0, SelectMode.SelectRead)); // goes on
        kept.Dispose();
        await Eventually.HoldsAsync(
            "no connection is left", Eventually.Patience,
            async _ => await cluster.Nodes[1].CountConnectionsAsync(first) == 0 ? null : "one is", CancellationToken.None);
    }

    /// <summary>Between the moment when a node lists who waits for a task, and that when it sends them to another one.</summary>
    private static async Task Who_is_answered_late_stays(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        SafeFileHandle client = cluster.Client.Thread.Namespace, container = cluster.Nodes[1].PlaceOf(first);
        await cluster.Nodes[1].CloseAsync(first);
        Task<(string Answer, Socket Socket)> visit =
            Sockets.VisitAsync(client, SocketType.Stream, cluster.Nodes[0].Address, TestCluster.PublishedPort);
        await cluster.Nodes[0].Thread.RunAsync(() =>
        {
            using NetfilterSocket flows = new();
            while (!visit.IsCompleted) flows.ForgetStuck(hasDatagrams: false, IsOfClient);
            return Task.CompletedTask;
        });
        (_, Socket socket) = await visit;
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        await IsStillConnectedAsync(socket);
        socket.Dispose();

        bool IsOfClient(Flow flow)
        {
            if (flow.Port != TestCluster.PublishedPort) return false;
            _ = Sockets.InPlaceAsync(container, () =>
            {
                Nftables.Apply("table inet cluster_closed\ndelete table inet cluster_closed\n");
                return true;
            });
            return SpinWait.SpinUntil(() => visit.IsCompleted, Eventually.Patience);
        }
    }

    private static async Task Who_takes_long_gets_all_that_a_task_sent_before_its_end(TestCluster cluster)
    {
        const int port = 81, bytes = 200_000; // more than the client takes before it reads, and less than the task's kernel
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50), cluster.Nodes[1], 11),
            asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        using Socket server = await Sockets.OpenAsync(cluster.Nodes[1].PlaceOf(task), SocketType.Stream),
            client = await Sockets.OpenAsync(cluster.Nodes[0].PlaceOf(asker), SocketType.Stream);
        server.Bind(new IPEndPoint(IPAddress.Any, port));
        server.Listen();
        client.ReceiveBufferSize = 4096;
        await client.ConnectAsync(IPAddress.Parse("10.0.1.11"), port);
        using (Socket connection = await server.AcceptAsync())
        {
            connection.SendBufferSize = bytes;
            for (int sent = 0; sent < bytes;) sent += await connection.SendAsync(new byte[bytes - sent]);

            // Closing is not enough: a process that another test is starting has a copy of the descriptor until its exec.
            connection.Shutdown(SocketShutdown.Send);
        }

        server.Dispose();
        Task flushing = cluster.Nodes[1].FlushAsync(task);
        await Task.WhenAny(flushing, Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System));
        Assert.False(flushing.IsCompleted);
        byte[] buffer = new byte[4096];
        int count = 0, more;
        while ((more = await client.ReceiveAsync(buffer)) > 0) count += more;
        Assert.Equal(bytes, count);
        await flushing;
    }

    /// <summary>It is open at the client's end only.</summary>
    private static async Task A_lost_connection_is_refused(TestCluster cluster)
    {
        const int repair = 19; // TCP_REPAIR: the kernel sends nothing to connect
        await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), cluster.Nodes[1], 11);
        using Socket client = await Sockets.OpenAsync(cluster.Client.Thread.Namespace, SocketType.Stream);
        client.SetRawSocketOption((int)SocketOptionLevel.Tcp, repair, BitConverter.GetBytes(1));
        await client.ConnectAsync(cluster.Nodes[0].Address, TestCluster.PublishedPort);
        client.SetRawSocketOption((int)SocketOptionLevel.Tcp, repair, BitConverter.GetBytes(0));
        SocketException refused = await Assert.ThrowsAsync<SocketException>(async () =>
        {
            await client.SendAsync("still there?"u8.ToArray());
            await Sockets.ReceiveAsync(client);
        });
        Assert.Equal(SocketError.ConnectionReset, refused.SocketErrorCode);
    }

    /// <summary>Its program is gone, and no node has heard of it.</summary>
    private static async Task Who_comes_when_a_task_has_died_finds_another(TestCluster cluster)
    {
        const int late = 8;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11),
            asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        SafeFileHandle client = cluster.Client.Thread.Namespace, container = cluster.Nodes[0].PlaceOf(asker);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        IPAddress ownAddress = IPAddress.Parse("10.0.1.11");
        SocketException refused = await Assert.ThrowsAsync<SocketException>(
            () => Sockets.AskAsync(container, SocketType.Stream, ownAddress, TestCluster.TargetPort + 1));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode); // nobody ever answered there
        await AnswerAndDieAsync(cluster, container);
        List<Task<string>> answers = [.. Enumerable.Range(0, late).SelectMany(i => (Task<string>[])[
            AskAsync(client, SocketType.Stream, cluster.Nodes[i % 3].Address), AskByAddressAsync(container, "10.0.1.50")])];
        await Task.WhenAny(answers);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        Assert.All(await Task.WhenAll(answers), answer => Assert.StartsWith("node3 ", answer, StringComparison.Ordinal));
    }

    /// <summary>Its node takes its interfaces away before the other nodes have heard of its death.</summary>
    private static async Task Who_comes_while_a_dead_task_is_removed_finds_another(TestCluster cluster)
    {
        const int mostAskers = 200;
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11),
            asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        SafeFileHandle client = cluster.Client.Thread.Namespace, container = cluster.Nodes[0].PlaceOf(asker);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        await AnswerAndDieAsync(cluster, container);
        List<Task<string>> answers = [];
        Task removing = cluster.Nodes[1].DetachAsync(first);
        do
        {
            answers.AddRange([AskAsync(client, SocketType.Stream, cluster.Nodes[0].Address), AskByAddressAsync(container, "10.0.1.50")]);
        }
        while (await Task.WhenAny(removing, Task.Delay(1)) != removing && answers.Count < mostAskers);

        await removing;
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        foreach (Task<string> answer in answers)
        {
            try
            {
                Assert.StartsWith("node3 ", await answer, StringComparison.Ordinal);
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.HostUnreachable)
            {
                // A kernel says so after three seconds without an interface, and a busy machine tells the nodes later.
            }
        }
    }

    /// <summary>
    /// A port refuses nobody for a while after it has answered, on each of its networks. This is about the task of the second node.
    /// </summary>
    private static async Task AnswerAndDieAsync(TestCluster cluster, SafeFileHandle container)
    {
        HashSet<string> answered = [];
        for (int i = 0; i < Tries && !answered.Contains("node2 192.0.2.100"); i++)
            answered.Add(await AskAsync(cluster.Client.Thread.Namespace, SocketType.Stream, cluster.Nodes[0].Address));
        await AskByAddressAsync(container, "10.0.1.11");
        cluster.Nodes[1].StopPrograms();
    }

    private static async Task A_client_can_be_kept_by_its_task(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true, spread: port => port with { KeepsClients = true });
        List<TaskEndpoint> tasks = [];
        foreach (TestNode node in cluster.Nodes) tasks.Add(await cluster.StartTaskAsync(web, node, (byte)(10 + node.Id.Value)));
        string first = await OnlyAnswerAsync(), of = first.Split(' ')[0];
        cluster.SetActive(tasks[cluster.Nodes.FindIndex(node => node.Name == of)], false);
        await cluster.TellAsync();
        Assert.NotEqual(first, await OnlyAnswerAsync());

        async Task<string> OnlyAnswerAsync()
        {
            HashSet<string> answers = [];
            foreach (TestNode node in cluster.Nodes)
            {
                for (int i = 0; i < 6; i++)
                    answers.Add(await AskAsync(cluster.Client.Thread.Namespace, TestCluster.Types[i % TestCluster.Types.Count], node.Address));
            }

            return Assert.Single(answers);
        }
    }

    private static async Task A_port_can_be_for_the_nodes_of_its_tasks(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true, spread: port => port with { IsLocalOnly = true });
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        foreach (SocketType type in Types)
        {
            Assert.True(await Sockets.IsClosedAsync(cluster.Client.Thread.Namespace, type, cluster.Nodes[0].Address, TestCluster.PublishedPort));
            for (int i = 0; i < 5; i++)
            {
                foreach (TestNode node in cluster.Nodes.Skip(1))
                    Assert.Equal($"{node.Name} 192.0.2.100", await AskAsync(cluster.Client.Thread.Namespace, type, node.Address));
            }
        }
    }

    /// <summary>A client that goes on sending from one port.</summary>
    private static async Task Datagrams_go_to_another_task_when_theirs_is_to_end(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11),
            asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        (string outside, Socket client) = await Sockets.VisitAsync(
            cluster.Client.Thread.Namespace, SocketType.Dgram, cluster.Nodes[0].Address, TestCluster.PublishedPort);
        (string overIpv6, Socket ipv6Client) = await Sockets.VisitAsync(
            cluster.Client.Thread.Namespace, SocketType.Dgram, cluster.Nodes[0].Ipv6Address, TestCluster.PublishedPort);
        (string inside, Socket container) = await Sockets.VisitAsync(
            cluster.Nodes[0].PlaceOf(asker), SocketType.Dgram, IPAddress.Parse("10.0.1.50"), TestCluster.TargetPort);
        Assert.Equal(("node2 192.0.2.100", "node2 2001:db8::64", "node2 10.0.1.20"), (outside, overIpv6, inside));
        TaskEndpoint second = await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        cluster.SetActive(first, false);
        await cluster.TellAsync();
        Assert.Equal("node3 192.0.2.100", await Sockets.AskAgainAsync(client));
        Assert.Equal("node3 2001:db8::64", await Sockets.AskAgainAsync(ipv6Client));
        Assert.Equal("node3 10.0.1.20", await Sockets.AskAgainAsync(container));

        // Also when there was none for a moment, and somebody went on sending.
        await cluster.RemoveTaskAsync(first);
        await cluster.RemoveTaskAsync(second);
        await Assert.ThrowsAsync<SocketException>(() => Sockets.AskAgainAsync(client));
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 13);
        Assert.Equal("node3 192.0.2.100", await Sockets.AskAgainAsync(client));
        client.Dispose();
        ipv6Client.Dispose();
        container.Dispose();
    }

    /// <summary>Swarm cuts after 15 minutes, by the time-outs of IPVS. Here those of conntrack are read; LAB_QUIET_MINUTES tries it.</summary>
    private static async Task Quiet_connections_last(TestCluster cluster)
    {
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), cluster.Nodes[1], 11),
            asker = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], 20);
        (string Answer, Socket Socket)[] open = await Task.WhenAll([
            .. cluster.Nodes.Select(node => Sockets.VisitAsync(
                cluster.Client.Thread.Namespace, SocketType.Stream, node.Address, TestCluster.PublishedPort)),
            Sockets.VisitAsync(cluster.Nodes[0].PlaceOf(asker), SocketType.Stream, IPAddress.Parse("10.0.1.50"), TestCluster.TargetPort)]);
        foreach (TestNode node in cluster.Nodes) await node.Thread.RunAsync(static () => Assert.True(ConnectionTimeouts.AreKept));
        foreach (SafeFileHandle place in (SafeFileHandle[])[cluster.Nodes[1].PlaceOf(task), cluster.Nodes[0].PlaceOf(asker)])
            Assert.True(await Sockets.InPlaceAsync(place, () => ConnectionTimeouts.AreKept));
        await Task.Delay(TimeSpan.FromMinutes(Repetitions.Of("LAB_QUIET_MINUTES", 0)), TimeProvider.System);
        foreach ((_, Socket socket) in open)
        {
            await IsStillConnectedAsync(socket);
            socket.Dispose();
        }
    }
}
