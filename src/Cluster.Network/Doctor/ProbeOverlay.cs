using System.Net.Sockets;
using Cluster.Agent.Hosting;
using Cluster.Model.Addresses;
using Cluster.Network.Overlay;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Doctor;

/// <summary>
/// An overlay network with one namespace on it, wired as a task is: a veth pair, a bridge and a VXLAN device. The
/// namespace has the node's tag as its address. Nothing names the namespaces, so they end with this process at the latest.
/// </summary>
internal sealed class ProbeOverlay : IDisposable
{
    /// <summary>Below that of the path probes.</summary>
    public const int Vni = Paths.ProbeNetwork.Vni - 1;

    /// <summary>Probes are sent from and to this port.</summary>
    public const int Port = 9;

    private const string ThreadName = "probe overlay";
    private const string DeviceName = "eth0";

    private static readonly NetworkAssignment Assignment = new(default, "doctor", Vni, default, IsIngress: false);

    private readonly Place _network = Place.Create();
    private readonly Place _task = Place.Create();
    private readonly OverlayNetwork _overlay;
    private HashSet<RemoteTask> _peers = [];
    private Underlay? _underlay;
    private Socket? _sender;

    public ProbeOverlay() => _overlay = new OverlayNetwork(_network.Routes);

    /// <summary>Creates the devices, or adapts them to the underlay. Returns the MTU that tasks have.</summary>
    public int Connect(Underlay underlay, RouteSocket node)
    {
        int mtu = underlay.InterfaceMtuOf(Assignment);
        if (underlay == _underlay)
        {
            return mtu;
        }

        _overlay.Connect(Assignment, underlay, _peers, node, _network.Handle);
        if (_network.Routes.FindLink(DeviceName) is { } earlier)
        {
            _network.Routes.Delete(earlier);
        }

        IPAddress address = OverlayAddress.TagOf(underlay.Address);
        byte[] hardwareAddress = Ipv4Subnet.HardwareAddress(address);
        _network.Routes.AddVeth(DeviceName, DeviceName, hardwareAddress, _task.Handle, mtu);
        _network.Routes.Join(_network.Routes.GetLink(DeviceName), _overlay.EnsureBridge(), Assignment.Name);
        Link device = _task.Routes.GetLink(DeviceName);
        _task.Routes.AddAddress(device, address, 32);
        _task.Routes.SwitchOn(device);
        _task.Routes.SetRoute(device, RouteSettings.Default(gateway: IPAddress.Any));
        _sender ??= Inside(OpenSender);
        _underlay = underlay;
        return mtu;
    }

    /// <summary>Makes another node's namespace reachable, and returns the socket that sends there.</summary>
    public Socket SocketTo(IPAddress peer, RouteSocket node)
    {
        _peers = [.. _peers, new RemoteTask(OverlayAddress.TagOf(peer), peer)];
        _overlay.Connect(Assignment, _underlay, _peers, node, _network.Handle);
        return _sender ?? throw new IOException("this node is not on the overlay network for probes");
    }

    /// <summary>Opens a socket in the task's namespace.</summary>
    public T Inside<T>(Func<T> open) =>
        IsolatedThread.Run(ThreadName, () =>
            Interop.EnterNetworkNamespace(_task.Handle)
                ? open()
                : throw new IOException("cannot enter the namespace for probes")
        );

    public void Dispose()
    {
        _sender?.Dispose();
        _task.Dispose();
        try
        {
            _overlay.RemoveDevices();
        }
        catch (IOException)
        {
            // They go with their namespace, a little later.
        }

        _overlay.Dispose();
        _network.Dispose();
    }

    /// <summary>It owns the port, so that arriving probes cause no ICMP errors, which would wait for ARP.</summary>
    private static Socket OpenSender()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { Blocking = false };
        socket.Bind(new IPEndPoint(IPAddress.Any, Port));
        return socket;
    }

    /// <summary>A new network namespace.</summary>
    private sealed record Place(SafeFileHandle Handle, RouteSocket Routes) : IDisposable
    {
        public static Place Create() => IsolatedThread.Run(ThreadName, static () =>
            {
                Interop.LeaveNetworkNamespace();
                OverlayNetwork.Prepare();
                return new Place(Interop.Open("/proc/thread-self/ns/net"), new RouteSocket());
            });

        public void Dispose()
        {
            Routes.Dispose();
            Handle.Dispose();
        }
    }
}
