using Cluster.Model.Addresses;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Control.Exposure;

/// <summary>Checks the private ports and routes of a spec against the cluster.</summary>
public static class ListenChecks
{
    private const int MaxNamedNodes = 5;

    /// <summary>
    /// An older client reads a private port as one on the loopback, and sends it back so. Returns the spec with the
    /// restrictions that the service has for such ports.
    /// </summary>
    public static ServiceSpec KeepRestrictions(ServiceSpec sent, ServiceSpec present)
    {
        if (sent.Ports.Any(static port => port.Restriction is not null))
        {
            return sent;
        }

        List<PortSpec> known = [.. present.Ports];
        return sent with { Ports = [.. sent.Ports.Select(Restore)] };

        PortSpec Restore(PortSpec port)
        {
            PortSpec? before = known.Find(one =>
                !one.IsPublic && port == one with { Restriction = null, IsLoopbackOnly = true }
            );
            return before is not null && known.Remove(before) ? before : port;
        }
    }

    /// <summary>
    /// Only a new address must exist. A service whose nodes are gone, as after a restore on other machines, can still be
    /// changed and rolled back, and stays closed.
    /// </summary>
    internal static ClusterError? Check(StoreView view, ServiceSpec spec)
    {
        ListenAddress[] wanted = [.. AddressesOf(spec)];
        if (wanted.Length == 0 && spec.Ports.All(static port => port.Restriction is null))
        {
            return null;
        }

        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth } cluster)
        {
            return FeatureLevels.TooLow("a port cannot have an address or an allow list, nor a route an address,");
        }

        ServiceRecord? present = view.FindServiceByName(spec.Name);
        IEnumerable<ListenAddress> known = AddressesOf(present?.Spec).Concat(AddressesOf(present?.PreviousSpec));
        NodeRecord[] nodes = [.. view.Nodes.Where(static node => !node.Status.HasLeft)];
        ListenAddress? missing = wanted
            .Except(known)
            .FirstOrDefault(address => !nodes.Any(node => address.IsOn(node.Description)));
        if (missing is null || cluster.Spec.Restore is not null)
        {
            return null;
        }

        return ClusterError.FailedPrecondition(
            $"service {spec.Name}: no node has {NameOf(missing)}: {Describe(nodes)}. "
                + "A node takes about 10 seconds to report a new address"
        );
    }

    /// <summary>Routes have always accepted the entries that ports refuse, so they only get a warning.</summary>
    internal static IEnumerable<string> WarningsOf(ServiceSpec spec) =>
        from route in spec.Routes
        let steps = route.Middlewares.SelectMany(ClientsOf)
        from mistake in route.Allow.Concat(route.Deny).Concat(steps).Select(ClientSubnets.FindMistake).OfType<string>()
        select $"service {spec.Name}: route {RouteSyntax.AddressOf(route)}: {mistake}";

    /// <summary>Returns the nodes that are up and have the address.</summary>
    internal static IEnumerable<NodeRecord> NodesWith(StoreView view, ListenAddress address) =>
        view.Nodes.Where(node => node.Status.State != NodeState.Down && address.IsOn(node.Description));

    internal static IEnumerable<ListenAddress> AddressesOf(ServiceSpec? spec) =>
        spec is null
            ? []
            : spec
                .Ports.Select(static port => port.Restriction?.Address)
                .Concat(spec.Routes.Select(static route => route.Address))
                .OfType<ListenAddress>();

    internal static string NameOf(ListenAddress address) =>
        address.Subnet switch
        {
            null => $"an interface {address} with an address",
            { HostBits: 0 } => $"the address {address}",
            _ => $"an address in {address}",
        };

    private static IEnumerable<string> ClientsOf(RouteMiddleware step) =>
        step switch
        {
            AllowList list => list.Subnets,
            Maintenance page => page.Allow,
            _ => [],
        };

    private static string Describe(NodeRecord[] nodes)
    {
        IEnumerable<string> named = nodes
            .OrderBy(static node => node.Name, StringComparer.Ordinal)
            .Take(MaxNamedNodes)
            .Select(static node => $"{node.Name} has {NodeInterface.Describe(node.Description.Interfaces)}");
        return string.Join("; ", named)
            + (nodes.Length > MaxNamedNodes ? $"; and {nodes.Length - MaxNamedNodes} more nodes" : "");
    }
}
