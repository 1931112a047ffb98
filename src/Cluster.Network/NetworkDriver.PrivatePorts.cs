using Cluster.Model.Addresses;
using Cluster.Model.Routes;
using Cluster.Network.Forwarding;
using Cluster.Network.Rules;

namespace Cluster.Network;

/// <summary>Opens private ports and routes on the node's matching addresses, and follows those addresses.</summary>
public sealed partial class NetworkDriver
{
    private readonly AppliedRules _privateHostPorts = new();
    private readonly AppliedRules _privateRoutes = new();
    private readonly Mesh.PortGuards _guards = new();

    /// <summary>As the rules know them. Empty while nothing is private.</summary>
    private ValueList<NodeInterface> _interfaces = [];

    /// <summary>Until this is set, the private host ports in the kernel are from the previous process.</summary>
    private bool _knowsTasks;

    private PortConditions Conditions => new(_interfaces, _options.BridgeName);

    private IEnumerable<RouteSpec> Routes => _table.Routes.SelectMany(static service => service.Routes);

    private IEnumerable<(HostPort Port, TaskId Task)> PrivateHostPorts =>
        from request in _attached.Values
        from port in request.HostPorts
        where !port.Restrictions.IsEmpty
        orderby port.Protocol, port.PublishedPort, request.TaskId
        select (port, request.TaskId);

    private ValueList<NodeInterface> ReadInterfaces()
    {
        bool areNeeded =
            PrivateHostPorts.Any()
            || Routes.Any(static route => route.Address is not null)
            || _table.Services.Any(static service =>
                service.PublishedPorts.Any(static port => port.Restriction is not null)
            );
        return areNeeded ? HostAddresses.InterfacesOf(_routes) : [];
    }

    /// <summary>An interface that is made anew has the same addresses, but the proxy knows it by its index.</summary>
    private void FollowInterfaces()
    {
        _bridge.FollowAddresses();
        if (ReadInterfaces() != _interfaces)
        {
            ApplyMesh();
        }
        else if (!_interfaces.IsEmpty)
        {
            TellProxy();
        }
    }

    private void ApplyPrivatePorts()
    {
        _interfaces = ReadInterfaces();
        if (_isTold)
        {
            _privateRoutes.Apply(PrivatePortRules.OfRoutes(Routes, Conditions));
        }

        (HostPort Port, TaskId Task)[] ports = [.. PrivateHostPorts];
        _knowsTasks |= ports.Length > 0;
        if (!_knowsTasks)
        {
            return;
        }

        IReadOnlyDictionary<TaskId, IPAddress>? tasks = ports.Length > 0 ? _bridge.Addresses() : null;
        (HostPort Port, IPAddress Task)[] forwards =
        [
            .. ports.Where(one => tasks!.ContainsKey(one.Task)).Select(one => (one.Port, tasks![one.Task])),
        ];
        string rules = PrivatePortRules.OfHostPorts(forwards, Conditions, Bypass);
        _privateHostPorts.Apply(rules, () =>
        {
            Nftables.Apply(rules);
            PortForwards.ForgetStuckFlows(
                [.. forwards.Select(static one => ((PortProtocol?)one.Port.Protocol, one.Port.PublishedPort))],
                forwards.Select(static one => one.Task),
                _routes
            );
        });
    }

    /// <summary>The node's own programs and its containers reach a private route too.</summary>
    private RoutedService WithEntrances(RoutedService routed)
    {
        ListenAddress[] places =
        [
            .. routed.Service.Routes.Select(static route => route.Address).OfType<ListenAddress>().Distinct(),
        ];
        if (places.Length == 0)
        {
            return routed;
        }

        IReadOnlyList<Link> links = _routes.Links();
        IEnumerable<RouteEntrance> entrances =
            from place in places
            from device in place.Resolve(_interfaces)
            from link in links
            where link.Name == device.Name || link.Name == _options.BridgeName || link.Name == "lo"
            from address in device.Addresses
            select new RouteEntrance(place, address, link.Index);
        return routed with { Entrances = [.. entrances] };
    }
}
