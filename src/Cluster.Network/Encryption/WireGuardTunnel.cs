using Cluster.Agent.Hosting;
using Cluster.Agent.Networking;
using Cluster.Model.Encryption;
using Cluster.Network.Overlay;
using Cluster.Network.Rules;

namespace Cluster.Network.Encryption;

/// <summary>
/// The tunnel that carries encrypted networks to other nodes: a WireGuard device for each of this node's keys, and a
/// route to all inner addresses through the older key's device. It exists only while this node is on an encrypted
/// network, or all traffic is encrypted (<see cref="TrafficTunnel"/>). Used under the network driver's lock.
/// </summary>
/// <param name="tunnelPort">The port for overlay traffic.</param>
internal sealed class WireGuardTunnel(WireGuardKeys keys, Func<int> tunnelPort, RouteSocket routes, TunnelContacts contacts) : IDisposable
{
    private const string Alias = "cluster encryption";

    private readonly WireGuardSocket _wireGuard = new();
    private readonly AppliedRules _rules = new();
    private readonly Dictionary<string, HashSet<WireGuardPeer>> _peers = new(StringComparer.Ordinal);
    private volatile MissingProgramException? _missing;
    private volatile bool _isInUse;
    private bool _isGone;

    /// <summary>The device of the most recently retired key. Packets may still be in flight through it.</summary>
    private string? _retired;

    /// <summary>
    /// The reason why this node cannot join encrypted networks, or null if none is known. Thread-safe.
    /// </summary>
    public string? Obstacle => !DeviceSettings.HasIpv6
        ? "the kernel has no IPv6, which the WireGuard tunnel needs"
        : _missing is { } missing && !Tool.IsInstalled(missing.Program) ? missing.Message : null;

    /// <summary>
    /// Whether encryption is unavailable, so that other nodes need not know this node's keys. A tunnel in use keeps
    /// working without the programs that created it. Thread-safe.
    /// </summary>
    public bool IsImpossible => !_isInUse && Obstacle is not null;

    /// <summary>Whether packets for inner addresses can leave only through this tunnel.</summary>
    public bool IsGuarded { get; private set; }

    /// <summary>This component's tables in the kernel.</summary>
    public IEnumerable<string> Tables => _rules.Tables;

    /// <summary>
    /// Creates missing parts and removes surplus ones. <see cref="Obstacle"/> reports anything that prevents this.
    /// </summary>
    public async Task ApplyAsync(NetworkTable table, Underlay? underlay, CancellationToken ct)
    {
        if (!DeviceSettings.HasIpv6) return;
        _isGone = false;
        try
        {
            int? trafficPort = table.Encryption == EncryptionStage.Off ? null : tunnelPort();
            _rules.Apply(EncryptionRules.Render(Underlay.EncryptedPort(tunnelPort()), trafficPort, underlay?.Ip));
            _wireGuard.AddBarrier(InnerAddress.All);
            IsGuarded = true;
            List<Link> devices = [];
            foreach (NodeKey key in keys.Current) devices.Add(await EnsureAsync(key, table, underlay, ct));
            if (devices.Count > 0) _wireGuard.SetRoute(devices[0], InnerAddress.All, InnerAddress.Of(keys.Current[0].Public));
            RemoveDevices(except: devices);
            (_missing, _isInUse) = (null, true);
        }
        catch (MissingProgramException e)
        {
            _missing = e;
        }
    }

    /// <summary>
    /// Replaces the oldest key with a new one, if the newest key is old enough. It waits until the managers report the
    /// newest key, because other nodes cannot send to a key that they do not know. While all traffic is encrypted, it
    /// also waits until that key works, because a firewall may block its port.
    /// </summary>
    /// <returns>Whether a key was created.</returns>
    public async Task<bool> ChangeKeyAsync(TimeSpan period, DateTimeOffset now, NetworkTable table, Underlay? underlay, CancellationToken ct)
    {
        // A key from the future was made with a wrong clock. Peers would refuse its later handshakes as replays.
        if (keys.Current is not [.., var newest] || (now - newest.Since).Duration() < period) return false;
        if (!table.Nodes.Any(node => node.TunnelKeys.Contains(newest.Public))) return false;
        if (!contacts.CanReplace(keys.Current[0].Public, newest.Public, TrafficPeers.In(table))) return false;
        NodeKey next = keys.Create();
        await EnsureAsync(next, table, underlay, ct);
        if (keys.Current is [var oldest, _]) _retired = oldest.DeviceName;
        keys.Add(next);
        return true;
    }

    /// <summary>
    /// Allows the retired device to be removed, once the packets sent before the last rotation have arrived.
    /// </summary>
    public void EndChange() => _retired = null;

    /// <summary>Removes the tunnel, and its rules last. Succeeds if there is nothing to remove.</summary>
    public void Remove()
    {
        (_isInUse, IsGuarded, _retired) = (false, false, null);
        if (_isGone || !DeviceSettings.HasIpv6) return;
        RemoveDevices(except: []);
        _wireGuard.DeleteBarrier(InnerAddress.All);
        _rules.Apply(EncryptionRules.Removal);
        _isGone = true;
    }

    /// <summary>Discards the cached state, because another program may have changed rules and devices.</summary>
    public void Forget()
    {
        _rules.Forget();
        _peers.Clear();
        _isGone = false;
    }

    public void Dispose() => _wireGuard.Dispose();

    private async Task<Link> EnsureAsync(NodeKey key, NetworkTable table, Underlay? underlay, CancellationToken ct)
    {
        string name = key.DeviceName;
        int mtu = (underlay ?? Underlay.Usual).WireGuardMtu;
        if (routes.FindLink(name) is not { } link)
        {
            _peers.Remove(name);
            if (!_wireGuard.TryAddDevice(name)) await WireGuardTool.MakeDeviceAsync(name, ct);
            link = routes.GetLink(name);
        }

        if (link.Mtu != mtu) routes.SetMtu(link, mtu);
        if (link.Alias.Length == 0) await WireGuardTool.SetKeyAsync(name, key, ct);
        DeviceSettings.EnableIpv6(name); // these three may have been undone since
        routes.SwitchOn(link);
        routes.AddAddress(link, InnerAddress.Of(key.Public), 128);
        TunnelKey[] own = [.. keys.Current.Append(key).Select(static one => one.Public)];
        await SetPeersAsync(name, WireGuardPeer.In(table, own, peer => contacts.HasAnswered(new(key.Public, peer))), ct);
        if (link.Alias.Length == 0) routes.SetAlias(link, Alias); // the last: it says that all of this is there
        return link;
    }

    private async Task SetPeersAsync(string device, HashSet<WireGuardPeer> wanted, CancellationToken ct)
    {
        HashSet<string> known = _peers.Remove(device, out HashSet<WireGuardPeer>? given)
            ? [.. given.Select(peer => peer.Key.ToString())]
            : await WireGuardTool.PeersAsync(device, ct);
        await WireGuardTool.SetPeersAsync(device, WireGuardPeer.Changes(known, given ?? [], wanted), ct);
        _peers[device] = wanted;
    }

    private void RemoveDevices(IReadOnlyCollection<Link> except)
    {
        foreach (Link link in routes.Links().Where(link => InnerAddress.IsDeviceName(link.Name) && !except.Any(kept => kept.Index == link.Index)))
        {
            if (link.Name == _retired) continue;
            routes.Delete(link);
            _peers.Remove(link.Name);
        }
    }
}
