using Cluster.Agent.Networking;
using Cluster.Network.Bridge;
using Cluster.Network.Overlay;

namespace Cluster.Network;

/// <summary>
/// Networks that people made on this machine: overlay networks without a tunnel. They have tables and namespaces of their own, as nobody who tells of
/// one kind knows the other.
/// </summary>
public sealed partial class BridgeNetworkPlane
{
    private NetworkTable _local = NetworkTable.Empty;

    private IEnumerable<NetworkAssignment> Known => _table.Networks.Concat(_local.Networks);

    public Task ApplyLocalAsync(NetworkTable table, CancellationToken ct) => InTurnAsync("apply the networks of this machine", async () =>
    {
        _local = WithPossibleIpv6(table);
        await Steps.DoAllAsync([() => _bridges.ApplyAsync(_local, null, ct), () => _naming.ApplyLocalAsync(_local)], ct);
        return true;
    }, ct);

    public Task<ValueList<Model.Addresses.Subnet>> ReadOccupiedAsync(CancellationToken ct) => InTurnAsync("list the routes of this machine", () =>
        Task.FromResult(_routes.Destinations().Select(static known => known.ToString()).Concat(BridgeSubnets.Candidates)
            .Concat(_options.BridgeSubnet is { } given ? [given] : [])
            .Select(Model.Addresses.Subnet.Parse).Distinct().Order().ToValueList()), ct);

    private OverlayNetworks PlaceOf(NetworkId network) => _local.Networks.Any(local => local.Id == network) ? _bridges : _overlays;
}
