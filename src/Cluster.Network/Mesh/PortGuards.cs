using Cluster.Agent.Networking;
using Cluster.Model.Addresses;

namespace Cluster.Network.Mesh;

/// <summary>
/// Follows the managers' tables, and finds the mesh ports that are not public: the private ones, those on the loopback,
/// and those that a service has given up. Each may have flows from a time when it was more open. Pure.
/// </summary>
internal sealed class PortGuards
{
    /// <summary>Earlier forms of services, with the tasks that they had. A restart forgets them.</summary>
    private readonly List<(ServiceEndpoint Service, HashSet<TaskId> Tasks)> _earlier = [];

    private NetworkTable _table = NetworkTable.Empty;

    public IReadOnlyList<PortGuard> Current { get; private set; } = [];

    public void Follow(NetworkTable table)
    {
        Dictionary<ServiceId, ServiceEndpoint> services = table.Services.ToDictionary(static service => service.Id);
        ILookup<ServiceId, TaskId> tasks = table.Tasks.ToLookup(static task => task.ServiceId, static task => task.Id);
        _earlier.AddRange(
            from service in _table.Services
            where services.GetValueOrDefault(service.Id)?.PublishedPorts != service.PublishedPorts
            let own = _table.Tasks.Where(task => task.ServiceId == service.Id).Select(static task => task.Id)
            select (service, own.ToHashSet())
        );
        _table = table;

        _earlier.RemoveAll(one => !IsNeeded(one.Service, one.Tasks));
        Current =
        [
            .. table.Services.SelectMany(service => OfPrivatePorts(service, tasks[service.Id])),
            .. _earlier.SelectMany(one => OfRemovedPorts(one.Service, services[one.Service.Id], one.Tasks)),
        ];

        // The tasks of a removed service are stopping, and may finish their requests.
        bool IsNeeded(ServiceEndpoint earlier, HashSet<TaskId> own) =>
            services.TryGetValue(earlier.Id, out ServiceEndpoint? now)
            && own.Overlaps(tasks[earlier.Id])
            && OfRemovedPorts(earlier, now, own).Any();
    }

    private static ILookup<(PortProtocol Protocol, int Number), PortSpec> PortsOf(ServiceEndpoint service) =>
        service
            .PublishedPorts.Where(static port => port is { Mode: PublishMode.Ingress, PublishedPort: > 0 })
            .ToLookup(static port => (port.Protocol, port.PublishedPort));

    private static IEnumerable<PortGuard> OfPrivatePorts(ServiceEndpoint service, IEnumerable<TaskId> tasks) =>
        from same in PortsOf(service)
        where !same.Any(static port => port.IsPublic)
        let restrictions = same.Select(static port => port.Restriction).OfType<PortRestriction>().ToValueList()
        let hasLoopback = same.Any(static port => port.IsLoopbackOnly)
        group same.Key.Number by (same.Key.Protocol, restrictions, hasLoopback) into alike
        select new PortGuard(alike.Key.Protocol, [.. alike.Order()], [.. tasks])
        {
            Restrictions = alike.Key.restrictions,
            HasLoopback = alike.Key.hasLoopback,
        };

    /// <summary>Only the earlier tasks count, because a later one may have the same number as a host port.</summary>
    private static IEnumerable<PortGuard> OfRemovedPorts(
        ServiceEndpoint earlier,
        ServiceEndpoint now,
        HashSet<TaskId> tasks
    )
    {
        ILookup<(PortProtocol, int), PortSpec> present = PortsOf(now);
        return from same in PortsOf(earlier)
            where !present.Contains(same.Key)
            group same.Key.Number by same.Key.Protocol into alike
            select new PortGuard(alike.Key, [.. alike.Order()], [.. tasks.Order()]);
    }
}
