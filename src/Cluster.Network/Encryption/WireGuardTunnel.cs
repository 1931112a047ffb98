using Cluster.Agent.Hosting;
using Cluster.Agent.Networking;
using Cluster.Network.Overlay;
using Cluster.Network.Rules;

namespace Cluster.Network.Encryption;

/// <summary>
/// The way to other nodes that packets of encrypted networks take: a device of WireGuard for each key of this node, and a route to all inner
/// addresses by that of the older key. There only while this node is on such a network. Used under the plane's lock.
/// </summary>
/// <param name="port">Where nodes take packets of encrypted networks within WireGuard.</param>
internal sealed class EncryptedWay(NodeKeys keys, Func<int> port, RouteSocket routes) : IDisposable
{
    private const string Alias = "cluster encryption";

    private readonly WireGuardSocket _wireGuard = new();
    private readonly AppliedRules _rules = new();
    private readonly Dictionary<string, HashSet<WireGuardPeer>> _peers = new(StringComparer.Ordinal);
    private volatile MissingProgramException? _missing;
    private volatile bool _isInUse;
    private bool _isGone;

    /// <summary>The device of the key that went last: packets may still be on their way through it.</summary>
    private string? _retired;

    /// <summary>Why this node can be on no encrypted network; null: it can, as far as is known. Any thread.</summary>
    public string? Obstacle => !DeviceSettings.HasIpv6
        ? "the kernel has no IPv6, which the way through WireGuard needs"
        : _missing is { } missing && !Tool.IsInstalled(missing.Program) ? missing.Message : null;

    /// <summary>The others need not know its keys. What is in use goes on without the programs that made it. Any thread.</summary>
    public bool IsImpossible => !_isInUse && Obstacle is not null;

    /// <summary>What is for inner addresses takes this way or none.</summary>
    public bool IsGuarded { get; private set; }

    /// <summary>What the kernel has of its rules.</summary>
    public IEnumerable<string> Tables => _rules.Tables;

    /// <summary>Makes what is missing and removes what is too much. What stands in the way is in <see cref="Obstacle"/>.</summary>
    public async Task ApplyAsync(NetworkTable table, Underlay? underlay, CancellationToken ct)
    {
        if (!DeviceSettings.HasIpv6) return;
        _isGone = false;
        try
        {
            _rules.Apply(EncryptionRules.Render(port()));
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
    /// A new key for the oldest one, if the newest is old enough. Not before the managers tell of the newest: what the others do not know they cannot
    /// send to.
    /// </summary>
    /// <returns>Whether there is one.</returns>
    public async Task<bool> ChangeKeyAsync(TimeSpan period, DateTimeOffset now, NetworkTable table, Underlay? underlay, CancellationToken ct)
    {
        if (keys.Current is not [.., var newest] || now - newest.Since < period) return false;
        if (!table.Nodes.Any(node => node.TunnelKeys.Contains(newest.Public))) return false;
        NodeKey next = keys.Create();
        await EnsureAsync(next, table, underlay, ct);
        if (keys.Current is [var oldest, _]) _retired = oldest.DeviceName;
        keys.Add(next);
        return true;
    }

    /// <summary>What was sent before the last change of keys has arrived: the device that it took may go.</summary>
    public void EndChange() => _retired = null;

    /// <summary>The rules go last. Nothing there is success.</summary>
    public void Remove()
    {
        (_isInUse, IsGuarded, _retired) = (false, false, null);
        if (_isGone || !DeviceSettings.HasIpv6) return;
        RemoveDevices(except: []);
        _wireGuard.DeleteBarrier(InnerAddress.All);
        _rules.Apply(EncryptionRules.Removal);
        _isGone = true;
    }

    /// <summary>Somebody else may have changed rules and devices.</summary>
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
        int mtu = (underlay ?? Underlay.Usual).Encrypted.Mtu;
        if (routes.FindLink(name) is not { } link)
        {
            _peers.Remove(name);
            if (!_wireGuard.TryAddDevice(name)) await WireGuardTool.MakeDeviceAsync(name, ct);
            link = routes.GetLink(name);
        }

        if (link.Mtu != mtu) _wireGuard.SetMtu(link, mtu);
        if (link.Alias.Length == 0) await WireGuardTool.SetKeyAsync(name, key, ct);
        DeviceSettings.EnableIpv6(name); // these three may have been undone since
        routes.SwitchOn(link);
        routes.AddAddress(link, InnerAddress.Of(key.Public), 128);
        await SetPeersAsync(name, WireGuardPeer.In(table, [.. keys.Current.Append(key).Select(own => own.Public)]), ct);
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
