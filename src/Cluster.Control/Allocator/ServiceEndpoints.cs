using Cluster.Model.Addresses;

namespace Cluster.Control.Allocator;

/// <summary>
/// Allocates a service's cluster-wide resources: a virtual IP on each of its networks, to which its name resolves, and
/// its ingress ports. The change that requests them allocates them. The change that drops them, or starts to remove the
/// service, releases them: the remaining tasks need neither, and other services can reuse them at once.
/// </summary>
internal static class ServiceEndpoints
{
    /// <summary>
    /// Returns the service with the addresses and ports that its spec requests, keeping existing ones that are still
    /// needed. Writes nothing on error.
    /// </summary>
    public static Result<ServiceRecord> Allocate(StoreView view, ServiceRecord service, IRowWriter writer)
    {
        Result<ValueList<PortSpec>> ports = PublishedPortPool.Choose(view, service);
        if (ports.Error is { } taken) return taken;
        if (FixedAddresses.Check(view, service.Spec) is { } unavailable) return unavailable;
        List<AddressAllocator> sources = [];
        List<AttachedAddress> addresses = [];
        foreach (NetworkAttachment attachment in service.Spec.EndpointMode == EndpointMode.Vip ? service.Spec.Networks : [])
        {
            AttachedAddress present = service.Addresses.FirstOrDefault(address => address.NetworkId == attachment.Id);
            if (!present.NetworkId.IsNone)
            {
                addresses.Add(present);
                continue;
            }

            if (view.GetNetwork(attachment.Id) is not { } network)
                return ClusterError.NotFound($"service {service.Spec.Name}: network {attachment.Name} no longer exists");
            AddressAllocator source = new(view, network, avoided: attachment.Address);
            if (source.IsUsedUp) return ClusterError.FailedPrecondition($"service {service.Spec.Name}: {source.Explain()}");
            addresses.Add(source.Take());
            sources.Add(source);
        }

        foreach (AddressAllocator source in sources) source.Save(writer);
        FixedAddresses.Reserve(view, service.Spec, writer);
        return Write(view, service, addresses.ToValueList(), ports.Value, writer);
    }

    /// <summary>Releases all addresses and ports, and returns the service without them.</summary>
    public static ServiceRecord Release(StoreView view, ServiceRecord service, IRowWriter writer) => Write(view, service, [], [], writer);

    /// <summary>Releases the ports, and returns the service with its addresses only.</summary>
    public static ServiceRecord ReleasePorts(StoreView view, ServiceRecord service, IRowWriter writer) =>
        Write(view, service, service.Addresses, [], writer);

    public static void EnsureIngress(StoreView view, IRowWriter writer)
    {
        if (view.GetNetwork(NetworkRecord.IngressId) is null) writer.Put(null, Ingress(SubnetPool.Ingress(view)));
    }

    private static ServiceRecord Write(
        StoreView view, ServiceRecord service, ValueList<AttachedAddress> addresses, ValueList<PortSpec> ports, IRowWriter writer)
    {
        foreach (AttachedAddress address in service.Addresses.Except(addresses)) writer.Delete(new AddressClaim(address, service.Id.Value));
        foreach (AttachedAddress address in addresses.Except(service.Addresses)) writer.Put(null, new AddressClaim(address, service.Id.Value));
        PublishedPortKey[] before = [.. service.PublishedPorts.Select(KeyOf)], after = [.. ports.Select(KeyOf)];
        foreach (PublishedPortKey key in before.Except(after)) writer.Delete(new PublishedPort(key, service.Id));
        foreach (PublishedPortKey key in after.Except(before)) writer.Put(null, new PublishedPort(key, service.Id));
        if (!ports.IsEmpty) EnsureIngress(view, writer);
        return service with { Addresses = addresses, PublishedPorts = ports };
    }

    private static PublishedPortKey KeyOf(PortSpec port) => new(port.Protocol, port.PublishedPort);

    /// <summary>The ingress network is created with the first published port or route, and never removed.</summary>
    private static NetworkRecord Ingress(Subnet subnet) => new()
    {
        Id = NetworkRecord.IngressId,
        Spec = new NetworkSpec { Name = NetworkRecord.IngressName, Subnet = subnet },
        Vni = VniPool.Ingress,
        Subnet = subnet,
        IsIngress = true,
    };
}
