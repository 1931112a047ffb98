using System.Net.Sockets;
using System.Security.Cryptography;
using System.Threading.Channels;
using Cluster.Agent.Networking;
using Cluster.Agent.Paths;
using Cluster.Model.Addresses;
using Cluster.Model.Paths;
using Cluster.Network.Namespaces;
using Cluster.Network.Overlay;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.Paths;

/// <summary>
/// Runs a <see cref="PathMonitor"/> on the node's probe networks. It reads the sockets once in a tick, so packets wake
/// no thread. Probing does not wait for the network driver's lock, under which tables are applied.
/// </summary>
internal sealed partial class PathProber : IDisposable
{
    /// <summary>More than a socket's buffer holds, so that only a flood is cut short.</summary>
    private const int MaxPacketsPerTick = 32_768;

    private static readonly TimeSpan TickLength = TimeSpan.FromSeconds(1) / PathMonitor.TicksPerSecond;

    private readonly Lock _lock = new();
    private readonly byte[] _buffer = new byte[PathPacket.MaxLength];
    private readonly Channel<bool> _opened = Channel.CreateBounded<bool>(1);
    private readonly Channel<bool> _news = Channel.CreateBounded<bool>(1);
    private readonly PathMonitor _monitor;
    private readonly ProbeNetwork _plain;
    private readonly ProbeNetwork _encrypted;
    private readonly BrokenPathsFile _file;
    private readonly ILogger _logger;
    private readonly Dictionary<NetworkAddress, NetworkAddress> _nodesByTag = [];
    private HashSet<NodeId> _avoided = [];
    private ValueList<ServiceId> _cutOff;
    private bool _routesToFailedTasks;
    private bool _missesManySites;
    private string? _meshObstacle;
    private long _ejections;

    public PathProber(string directory, RouteSocket routes, ILogger logger)
    {
        NamespaceStore namespaces = new(directory);
        _plain = new ProbeNetwork(namespaces, routes, isEncrypted: false);
        _encrypted = new ProbeNetwork(namespaces, routes, isEncrypted: true);
        _monitor = new PathMonitor(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))), Send);
        _file = new BrokenPathsFile(Path.Combine(directory, "broken"));
        _monitor.Inherit(_file.Read());
        _logger = logger;
    }

    public NodePaths Paths
    {
        get
        {
            lock (_lock)
                return new NodePaths(_monitor.Peers, _cutOff)
                {
                    RoutesToFailedTasks = _routesToFailedTasks,
                    MissesManySites = _missesManySites,
                    MeshObstacle = _meshObstacle,
                    EjectedTasks = _monitor.ReportedEjections,
                };
        }
    }

    public long Ejections => Interlocked.Read(ref _ejections);

    /// <summary>Has an item when <see cref="Decide"/> may have another result.</summary>
    public ChannelReader<bool> News => _news.Reader;

    private bool IsOpen => _plain.Socket is not null;

    public void UseReadyTasks(IReadOnlyCollection<TaskId> tasks, IReadOnlyCollection<TaskId> primaries)
    {
        lock (_lock)
        {
            if (_monitor.UseReadyTasks(tasks, primaries))
                _news.Writer.TryWrite(true);
        }
    }

    public void UseEjectedTasks(IReadOnlyCollection<TaskId> tasks)
    {
        lock (_lock)
            _monitor.EjectedTasks = tasks.ToHashSet();
        _news.Writer.TryWrite(true);
    }

    /// <summary>Takes the <see cref="NodePaths.MeshObstacle"/>.</summary>
    public void UseMeshObstacle(string? obstacle)
    {
        lock (_lock)
        {
            if (obstacle == _meshObstacle)
                return;
            _meshObstacle = obstacle;
            _monitor.UseMeshState(isBlocked: obstacle is not null);
            _news.Writer.TryWrite(true);
        }
    }

    public void UseTable(NetworkTable table, Underlay underlay)
    {
        lock (_lock)
        {
            _nodesByTag.Clear();
            foreach (NodeEndpoint node in table.Nodes)
                _nodesByTag[OverlayAddress.TagOf(node.Address)] = node.Address;
            _monitor.UseTable(table, new PathMtus(underlay.Mtu, LargestMtu(false), LargestMtu(true)));
        }

        int LargestMtu(bool isEncrypted) =>
            table
                .Networks.Where(network => network.IsEncrypted == isEncrypted)
                .Select(underlay.InterfaceMtuOf)
                .DefaultIfEmpty()
                .Max();
    }

    /// <summary>Returns the managers' table without the tasks that this node avoids.</summary>
    public NetworkTable Decide()
    {
        lock (_lock)
        {
            (NetworkTable table, _cutOff) = _monitor.Decide();
            _routesToFailedTasks = _monitor.RoutesToFailedTasks(table);
            _missesManySites = _monitor.MissesManySites(_cutOff);
            return table;
        }
    }

    /// <summary>Creates, updates or removes the probe networks. Without an underlay they stay as they are.</summary>
    public async Task ConnectAsync(NetworkTable table, Underlay? underlay, bool isWireGuardReady)
    {
        bool hasPeers =
            !table.Networks.IsEmpty && table.Nodes.Count > 1 && Underlay.WhyApart(table.NodeAddress) is null;
        if (!hasPeers)
        {
            _file.Write([]);
            await _plain.RemoveAsync();
        }
        else if (underlay is not null)
        {
            await _plain.ApplyAsync(table, underlay);
        }

        _opened.Writer.TryWrite(true);

        if (!hasPeers || !table.Networks.Any(static network => network.IsEncrypted))
            await _encrypted.RemoveAsync();
        else if (underlay is not null && isWireGuardReady)
            await _encrypted.ApplyAsync(table, underlay.Encrypted);
    }

    public async Task RunAsync(TimeProvider time, CancellationToken ct)
    {
        while (true)
        {
            while (!IsOpen)
                await _opened.Reader.ReadAsync(ct);

            // Unlike a periodic timer, this never makes up for a late tick with a short one.
            await Task.Delay(TickLength, time, ct);
            if (!Tick())
                continue;
            _news.Writer.TryWrite(true);
            ValueList<PeerPath> peers = Paths.Peers;
            _file.Write(peers);
            LogChanges(peers);
        }
    }

    public void Forget()
    {
        _plain.Forget();
        _encrypted.Forget();
    }

    public void Dispose()
    {
        _plain.Dispose();
        _encrypted.Dispose();
    }

    private bool Tick()
    {
        lock (_lock)
        {
            Receive(_plain.Socket, isEncrypted: false);
            Receive(_encrypted.Socket, isEncrypted: true);
            return _monitor.Tick();
        }
    }

    private void Receive(Socket? socket, bool isEncrypted)
    {
        try
        {
            for (int i = 0; socket is not null && i < MaxPacketsPerTick; i++)
            {
                int length = socket.Receive(_buffer.AsSpan(), SocketFlags.None, out SocketError error);
                if (error == SocketError.WouldBlock)
                    return;
                if (PathPacket.Read(_buffer.AsSpan(0, length)) is not { } packet)
                    continue;
                NetworkAddress sender = _nodesByTag.GetValueOrDefault(packet.Sender, packet.Sender);
                _monitor.Receive(new PathKey(sender, isEncrypted), packet.Message);
            }
        }
        catch (ObjectDisposedException)
        {
            // The network has just been removed.
        }
    }

    private bool Send(PathKey path, PathMessage message)
    {
        try
        {
            Socket? socket = (path.IsEncrypted ? _encrypted : _plain).Socket;
            IPEndPoint peer = new(OverlayAddress.TagOf(path.Peer).ToIPAddress(), 0);
            return socket?.SendTo(PathPacket.Write(message, _buffer), peer) > 0;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    private void LogChanges(ValueList<PeerPath> peers)
    {
        HashSet<NodeId> avoided = [];
        foreach (PeerPath path in peers.Where(static path => path.IsBroken))
        {
            if (!avoided.Add(path.Peer) || _avoided.Remove(path.Peer))
                continue;
            Interlocked.Increment(ref _ejections);
            string cause = path.State switch
            {
                PathState.Lossy => "it loses probes",
                PathState.DropsLargePackets => "it answers no full-size probes",
                _ => "it answers no probes",
            };
            LogAvoided(path.Peer, path.Address, cause);
        }

        foreach (PeerPath path in peers.Where(path => _avoided.Remove(path.Peer)))
            LogReached(path.Peer, path.Address);
        _avoided = avoided;
    }

    [LoggerMessage(LogLevel.Warning, "this node avoids the tasks of node {NodeId} at {Address}: {Cause}")]
    private partial void LogAvoided(NodeId nodeId, NetworkAddress address, string cause);

    [LoggerMessage(LogLevel.Information, "this node uses the tasks of node {NodeId} at {Address} again")]
    private partial void LogReached(NodeId nodeId, NetworkAddress address);
}
