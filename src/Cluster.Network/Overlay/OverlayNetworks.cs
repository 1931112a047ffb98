using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Network.Bridge;
using Cluster.Network.Encryption;
using Cluster.Network.Namespaces;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Overlay;

/// <summary>
/// Manages the overlay networks that this node's tasks are on. A network is created with its first local task, and
/// removed when the managers stop reporting it. Its namespace records that it exists. Used under the network driver's
/// lock.
/// </summary>
internal sealed class OverlayNetworks(string directory, RouteSocket node, WireGuardTunnel encryption) : IDisposable
{
    private readonly NamespaceStore _namespaces = new(directory);
    private readonly Dictionary<string, OverlayNetwork> _open = new(StringComparer.Ordinal);
    private NetworkTable _table = NetworkTable.Empty;
    private IReadOnlyDictionary<NetworkId, HashSet<RemoteTask>> _remote = RemoteTask.ByNetwork(NetworkTable.Empty);
    private Underlay? _underlay;

    /// <summary>One namespace for each network, named by its id.</summary>
    public NamespaceStore Namespaces => _namespaces;

    public IReadOnlySet<RemoteTask> RemoteTasksOf(NetworkId id) => _remote[id];

    public OverlayNetwork? Find(NetworkId id) => _open.GetValueOrDefault(id.ToString());

    public Task ApplyAsync(NetworkTable table, Underlay? underlay, CancellationToken ct)
    {
        (_table, _remote, _underlay) = (table, RemoteTask.ByNetwork(table), underlay);
        return Steps.DoAllAsync(_namespaces.List().Select(name => (Func<Task>)(() => ApplyAsync(name))), ct);
    }

    /// <summary>Attaches a task to a network, with a device of this name in the task's namespace.</summary>
    public async Task PlugAsync(
        TaskId taskId, AttachedAddress address, string deviceName, RouteSocket inside, SafeFileHandle taskNamespace)
    {
        NetworkAssignment network = _table.Networks.FirstOrDefault(known => known.Id == address.NetworkId)
            ?? throw new RuntimeException(
                $"this node has not received the task's network {address.NetworkId} from a manager yet", IsTemporary: true);
        if (network.IsEncrypted && encryption.Obstacle is { } obstacle)
            throw new RuntimeException($"the network {network.Name} is encrypted, and this node cannot use it: {obstacle}", IsTemporary: false);
        OverlayNetwork overlay = await OpenAsync(network.Id.ToString());
        Underlay underlay = _underlay ?? Underlay.Usual;
        int mtu = underlay.For(network).MtuOf(network);
        if (mtu < network.Mtu && overlay.Inside.FindLink(TaskDevice.NameOf(taskId)) is null)
            throw new RuntimeException(
                $"network {network.Name} has an mtu of {network.Mtu}, and the link from this node to the others allows {mtu}: "
                    + "recreate the network with a smaller mtu, or let the nodes send larger packets",
                IsTemporary: false);
        Link bridge = overlay.EnsureBridge();
        Connect(network, overlay);
        TaskDevice device = new(taskId, address.Address.ToIPAddress());
        mtu = underlay.InterfaceMtuOf(network);
        VethPair.Plug(
            device, deviceName, overlay.Inside, bridge, inside, taskNamespace, network.Subnet.PrefixLength, network.Ipv6Subnet, mtu);
        await _namespaces.RunAsync(network.Id.ToString(), () => Nftables.Apply(EndpointRules.Render(device, null, network.Ipv6Subnet)));
    }

    /// <param name="taskId">The task to detach from its networks.</param>
    /// <param name="kept">The networks that it stays on.</param>
    public async Task UnplugAsync(TaskId taskId, params IEnumerable<NetworkId> kept)
    {
        foreach (string name in _namespaces.List().Except(kept.Select(static network => network.ToString()), StringComparer.Ordinal))
        {
            RouteSocket inside = (await OpenAsync(name)).Inside;
            if (inside.FindLink(TaskDevice.NameOf(taskId)) is not { } link) continue;
            inside.SwitchOff(link); // no packet may pass while it has no rules
            await _namespaces.RunAsync(name, () => Nftables.Apply(EndpointRules.Removal(link.Name)));
            inside.Delete(link);
        }
    }

    public void Forget()
    {
        foreach (OverlayNetwork overlay in _open.Values) overlay.Forget();
    }

    public void Dispose()
    {
        foreach (OverlayNetwork overlay in _open.Values) overlay.Dispose();
        _open.Clear();
    }

    private async Task ApplyAsync(string name)
    {
        NetworkAssignment? network = _table.Networks.FirstOrDefault(known => known.Id.ToString().Equals(name, StringComparison.Ordinal));
        OverlayNetwork overlay = await OpenAsync(name);
        if (network is null) Remove(name, overlay);
        else Connect(network, overlay);
    }

    private void Connect(NetworkAssignment network, OverlayNetwork overlay)
    {
        using SafeFileHandle ownNamespace = _namespaces.Open(network.Id.ToString());
        overlay.Connect(network, UnderlayOf(network), _remote[network.Id], node, ownNamespace);
    }

    /// <summary>An encrypted network has no underlay until all other paths are blocked.</summary>
    private Underlay? UnderlayOf(NetworkAssignment network) =>
        !network.IsEncrypted ? _underlay : encryption.IsGuarded ? _underlay?.Encrypted : null;

    public async Task<OverlayNetwork> OpenAsync(string name)
    {
        if (_open.TryGetValue(name, out OverlayNetwork? known)) return known;
        return _open[name] = new OverlayNetwork(await _namespaces.EnsureAsync(name, OverlayNetwork.Prepare));
    }

    private void Remove(string name, OverlayNetwork overlay)
    {
        overlay.RemoveDevices();
        overlay.Dispose(); // the socket would keep the namespace
        _open.Remove(name);
        _namespaces.Remove(name);
    }
}
