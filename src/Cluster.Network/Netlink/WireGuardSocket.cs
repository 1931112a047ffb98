namespace Cluster.Network.Netlink;

/// <summary>
/// Manages the WireGuard devices of one network namespace, and the routes to the addresses behind them.
/// </summary>
internal sealed class WireGuardSocket() : NetlinkSocket(NetlinkProtocol.Route)
{
    /// <summary>Returns false if the kernel has no WireGuard. If WireGuard is a module, this call loads it.</summary>
    public bool TryAddDevice(string name)
    {
        try
        {
            Change($"add the device {name}", WireGuardMessages.AddDevice(NextSequence(), name));
            return true;
        }
        catch (NetlinkException e) when (e.Error == NetlinkException.NotSupported)
        {
            return false;
        }
    }

    public void SetRoute(Link link, IPNetwork destination, IPAddress source) =>
        Change($"route {destination} via {link.Name}", WireGuardMessages.SetRoute(NextSequence(), link.Index, destination, source));

    /// <summary>
    /// Blocks packets for these addresses while there is no other route. Succeeds if the barrier already exists.
    /// </summary>
    public void AddBarrier(IPNetwork destination) =>
        Change($"block the route to {destination}", WireGuardMessages.AddBarrier(NextSequence(), destination), NetlinkException.Exists);

    /// <summary>Succeeds if there is nothing to remove.</summary>
    public void DeleteBarrier(IPNetwork destination) => Change(
        $"unblock the route to {destination}", WireGuardMessages.DeleteBarrier(NextSequence(), destination), NetlinkException.NoSuchProcess);
}
