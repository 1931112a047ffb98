using Cluster.Network.FastPath;
using Cluster.Network.Overlay;

namespace Cluster.Network;

/// <summary>Switches the fast path on and off. The usual path is always complete, so no operation fails because of this one.</summary>
public sealed partial class NetworkDriver
{
    private FastPathInstaller? _fastPath;

    /// <summary>Until this is set, the kernel may have programs of the previous process.</summary>
    private bool _isFastPathRemoved;

    /// <summary>It is tried again at the next check.</summary>
    private bool _hasFastPathFailed;

    private IReadOnlyList<string> _fastPathObstacles = [], _loggedFastPathObstacles = [];

    /// <param name="checks">Whether this is the periodic check.</param>
    private async Task ApplyFastPathAsync(bool checks = false)
    {
        if ((_options.UsesFastPath && !_isTold) || (_hasFastPathFailed && !checks)) return;
        IReadOnlyList<string> before = _fastPathObstacles;
        try
        {
            (_fastPathObstacles, _hasFastPathFailed) = (await InstallFastPathAsync(checks), false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            (_fastPathObstacles, _hasFastPathFailed) = ([$"all packets take the normal path: {e.Message}"], true);
            await RemoveFastPathAsync(); // its maps would lead to tasks that have gone
        }

        if (!checks) return;
        string[] lasting = [.. _fastPathObstacles.Intersect(before)];
        foreach (string obstacle in lasting.Except(_loggedFastPathObstacles)) LogFastPathObstacle(obstacle);
        _loggedFastPathObstacles = lasting;
    }

    private async Task<IReadOnlyList<string>> InstallFastPathAsync(bool checks)
    {
        // The programs would send packets past WireGuard, and accept them before any rule.
        if (_fastPath is not null && EncryptsTraffic) LogFastPathOff();
        if (!_options.UsesFastPath || EncryptsTraffic || _table.Networks.IsEmpty || FindUnderlay() is not { } underlay)
        {
            await RemoveFastPathAsync();
            return [];
        }

        if (underlay.Ip != Rules.IpVersion.V4) throw new IOException("the fast path needs IPv4 between the nodes");

        // The connections must outlast a moment without the address, as when a lease is renewed.
        Uplink uplink = _fastPath?.Uplink is { } last && last.Address.Equals(underlay.Address) && Underlay.DeviceOf(last.Address, _routes) is null
            ? last
            : Uplink.Find(underlay, _routes);
        bool isNew = _fastPath is null;
        if (_fastPath?.Uplink != uplink)
        {
            if (_routes.FindFilter(uplink.Device) is null) await RemoveFastPathAsync(); // another device may have had the address
            _fastPath?.Dispose();
            _fastPath = new FastPathInstaller(uplink, _routes, _namespaces, _overlays, _options.TimeProvider);
            _isFastPathRemoved = false;
        }

        HashSet<int> taken = [.. OwnPorts, .. _bridge.Ports.Where(static port => port.Protocol == PortProtocol.Tcp).Select(static port => port.Port)];
        List<string> obstacles = await _fastPath.ApplyAsync(_table, taken, checks);
        _fastPath.EndGuardedConnections(_guards.Current);
        if (isNew) LogFastPath(uplink.Device.Name);
        return obstacles;
    }

    private async Task RemoveFastPathAsync()
    {
        _fastPath?.Dispose();
        _fastPath = null;
        try
        {
            if (!_isFastPathRemoved) await FastPathInstaller.RemoveAsync(_routes, _overlays);
            _isFastPathRemoved = true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogFailed(e.Message);
        }
    }
}
