using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Network;

/// <summary>A task on the second node, and connections to it on every path that the first node offers.</summary>
internal sealed class DatabaseClients(
    TestCluster cluster,
    ServiceEndpoint service,
    TaskEndpoint database,
    TaskEndpoint shop,
    TaskEndpoint behindNat
) : IDisposable
{
    private const byte DatabaseNumber = 11;
    private const byte ShopNumber = 20;
    private const byte ServiceNumber = 50;

    private readonly List<Socket> _sockets = [];

    public ServiceEndpoint Service => service;

    public TaskEndpoint Database => database;

    /// <summary>The namespace of a task on the first node.</summary>
    public SafeFileHandle Container => cluster.Nodes[0].PlaceOf(shop);

    public static async Task<DatabaseClients> StartAsync(TestCluster cluster)
    {
        ServiceEndpoint service = cluster.AddService("db", ServiceNumber, isPublished: true);
        TaskEndpoint database = await cluster.StartTaskAsync(service, cluster.Nodes[1], DatabaseNumber);
        TaskEndpoint shop = await cluster.StartTaskAsync(cluster.AddService("shop", 51), cluster.Nodes[0], ShopNumber);
        TaskEndpoint behindNat = await cluster.StartTaskAsync(cluster.AddService("far", 52), cluster.Nodes[2], 21);
        return new(cluster, service, database, shop, behindNat);
    }

    /// <param name="task">The number of the service's active task.</param>
    /// <param name="firstPort">The port of the first client, or 0 for any.</param>
    public async Task<List<Socket>> ConnectAsync(byte task = DatabaseNumber, int firstPort = 0)
    {
        List<Socket> clients = [];
        foreach ((SafeFileHandle place, IPAddress address, int port) in PathsTo(task))
        {
            int ownPort = firstPort == 0 ? 0 : firstPort + clients.Count;
            clients.Add(Keep((await Sockets.VisitAsync(place, SocketType.Stream, address, port, ownPort)).Socket));
        }

        return clients;
    }

    /// <summary>Returns the servers' ends of connections that the database opens to the container.</summary>
    public async Task<List<Socket>> AcceptFromDatabaseAsync()
    {
        List<Socket> servers = [];
        foreach (IPAddress address in OnOverlay(ShopNumber))
        {
            Socket listener = Keep(await Sockets.OpenAsync(Container, SocketType.Stream, address));
            listener.Bind(new IPEndPoint(address, 0));
            listener.Listen();
            Socket client = Keep(
                await Sockets.OpenAsync(cluster.Nodes[1].PlaceOf(database), SocketType.Stream, address)
            );
            await client.ConnectAsync(listener.LocalEndPoint!);
            servers.Add(Keep(await listener.AcceptAsync()));
        }

        return servers;
    }

    /// <summary>Replaces the database's server by one that sends a text and closes. The clients read nothing.</summary>
    public async Task<List<Socket>> ConnectToClosingServerAsync(string text)
    {
        cluster.Nodes[1].StopPrograms();
        Socket listener = Keep(await cluster.Nodes[1].Plane.OpenSocketAsync(database.Id));
        listener.Bind(new IPEndPoint(IPAddress.IPv6Any, TestCluster.TargetPort));
        listener.Listen();
        List<Socket> clients = [];
        foreach ((SafeFileHandle place, IPAddress address, int port) in PathsTo(DatabaseNumber))
        {
            clients.Add(Keep(await Sockets.OpenAsync(place, SocketType.Stream, address)));
            await clients[^1].ConnectAsync(address, port);
            Socket server = Keep(await listener.AcceptAsync());
            await server.SendAsync(Encoding.UTF8.GetBytes(text));
            server.Shutdown(SocketShutdown.Send);
        }

        return clients;
    }

    /// <summary>The database sends nothing any more, as after a power cut.</summary>
    public Task SilenceDatabaseAsync() => Sockets.InPlaceAsync(cluster.Nodes[1].PlaceOf(database), static () =>
        {
            Nftables.Apply("table inet off { chain off { type filter hook output priority raw; policy drop; }; }\n");
            return true;
        });

    public void Dispose() => _sockets.ForEach(static socket => socket.Close(timeout: 0));

    private static IPAddress[] OnOverlay(byte number)
    {
        IPAddress address = new([10, 0, 1, number]);
        return [address, TestCluster.App.Ipv6Subnet.AddressOf(address)];
    }

    private IEnumerable<(SafeFileHandle Place, IPAddress Address, int Port)> PathsTo(byte task)
    {
        TestNode entry = cluster.Nodes[0];
        foreach (IPAddress address in OnOverlay(ServiceNumber).Concat(OnOverlay(task)))
            yield return (Container, address, TestCluster.TargetPort);

        SafeFileHandle[] places =
        [
            cluster.Client.Thread.Namespace,
            entry.Thread.Namespace,
            Container,
            cluster.Nodes[2].PlaceOf(behindNat),
        ];
        foreach (SafeFileHandle place in places)
        {
            yield return (place, entry.Address, TestCluster.PublishedPort);
            yield return (place, entry.Ipv6Address, TestCluster.PublishedPort);
        }

        yield return (entry.Thread.Namespace, IPAddress.Loopback, TestCluster.PublishedPort);
        yield return (entry.Thread.Namespace, IPAddress.IPv6Loopback, TestCluster.PublishedPort);

        // As the proxy connects.
        yield return (entry.Thread.Namespace, new IPAddress([10, 255, 1, task]), TestCluster.TargetPort);
    }

    private Socket Keep(Socket socket)
    {
        _sockets.Add(socket);
        return socket;
    }
}
