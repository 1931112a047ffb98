using Cluster.Model.Addresses;
using Cluster.Network.Mesh;

namespace Cluster.Network;

/// <summary>
/// Finds the IPv4 subnets that this node has addresses in or routes to, apart from those of the cluster's own devices.
/// Containers on a network that overlaps one of them cannot reach it. Safe for any thread.
/// </summary>
internal sealed class RoutedSubnets(NetworkOptions options)
{
    /// <summary>A router's table takes long to read, so it is read only once in <see cref="LargeTableLife"/>.</summary>
    private const int LargeTable = 2000;

    private static readonly TimeSpan LargeTableLife = TimeSpan.FromMinutes(10);

    /// <summary>Loopback, link-local, multicast and broadcast addresses.</summary>
    private static readonly Subnet[] Special =
        [Subnet.Parse("127.0.0.0/8"), Subnet.Parse("169.254.0.0/16"), Subnet.Parse("224.0.0.0/3")];

    private volatile Tuple<ValueList<Subnet>, long>? _ofLargeTable;

    public ValueList<Subnet> Read()
    {
        if (_ofLargeTable is var (kept, at) && options.TimeProvider.GetElapsedTime(at) < LargeTableLife) return kept;
        using RouteSocket routes = new();
        IReadOnlyList<IPNetwork> all = routes.Destinations();
        IEnumerable<IPNetwork> own = ((string[])[options.BridgeName, MeshRuleset.Tunnel])
            .Select(routes.FindLink).OfType<Link>().SelectMany(routes.Destinations);
        ValueList<Subnet> found = Summarize(all.Select(ToSubnet), [.. own.Select(ToSubnet)]);
        _ofLargeTable = all.Count < LargeTable ? null : new(found, options.TimeProvider.GetTimestamp());
        return found;
    }

    /// <summary>
    /// Leaves out routes that stand for the default route, as the two halves that VPNs add, and subnets within a
    /// listed one. A wide route hides nothing, since managers disregard it when no other subnet is free. Of too many
    /// subnets the largest stay.
    /// </summary>
    internal static ValueList<Subnet> Summarize(IEnumerable<Subnet> destinations, IReadOnlyList<Subnet> own)
    {
        const int shortestPrefix = 8;
        Subnet[] ignored = [.. Special, .. own];
        List<Subnet> found = [];
        Subnet outer = default;
        IEnumerable<Subnet> widestFirst =
            destinations.Distinct().OrderBy(static one => one.First).ThenBy(static one => one.PrefixLength);
        foreach (Subnet subnet in widestFirst)
        {
            if (subnet.PrefixLength < shortestPrefix || Array.Exists(ignored, other => IsWithin(subnet, other)))
                continue;
            if (!outer.IsNone && IsWithin(subnet, outer)) continue;
            found.Add(subnet);
            if (subnet.PrefixLength >= NodeDescription.ShortestSitePrefix) outer = subnet;
        }

        return found.OrderBy(static one => one.PrefixLength).Take(NodeDescription.MaxRoutedSubnets).Order()
            .ToValueList();
    }

    private static bool IsWithin(Subnet inner, Subnet outer) =>
        inner.PrefixLength >= outer.PrefixLength && outer.Contains(inner.First);

    private static Subnet ToSubnet(IPNetwork network) => Subnet.Parse(network.ToString());
}
