using Cluster.Agent.Networking;
using Cluster.Network.Bridge;
using Cluster.Network.Overlay;

namespace Cluster.Network;

/// <summary>
/// Manages the networks that users created on this machine, which are overlay networks without a tunnel. They have
/// their own tables and namespaces, because neither source of networks knows the other's.
/// </summary>
public sealed partial class NetworkDriver
{
    private NetworkTable _local = NetworkTable.Empty;

    private IEnumerable<NetworkAssignment> Known => _table.Networks.Concat(_local.Networks);

    public Task ApplyLocalAsync(NetworkTable table, CancellationToken ct) => LockedAsync("apply the networks of this machine", async () =>
    {
        _local = WithPossibleIpv6(table);
        await Steps.DoAllAsync([() => _bridges.ApplyAsync(_local, null, ct), () => _naming.ApplyLocalAsync(_local)], ct);
        return true;
    }, ct);

    public Task<ValueList<Model.Addresses.Subnet>> ReadOccupiedAsync(CancellationToken ct) => LockedAsync("list the routes of this machine", () =>
        Task.FromResult(_routes.Destinations().Select(static known => known.ToString()).Concat(BridgeSubnets.Candidates)
            .Concat(_options.BridgeSubnet is { } given ? [given] : [])
            .Select(Model.Addresses.Subnet.Parse).Distinct().Order().ToValueList()), ct);

    private OverlayNetworks PlaceOf(NetworkId network) => _local.Networks.Any(local => local.Id == network) ? _bridges : _overlays;
}
