using Cluster.Model.Addresses;

namespace Cluster.Control.Allocation;

/// <summary>
/// What a service has of the cluster for itself: an address on each of its networks, for its name to stand for, and the ports that every node answers
/// on. Taken by the change that asks for it, and given back by the one that does without, or that begins to remove the service: its last tasks need
/// neither, and others may have them at once.
/// </summary>
internal static class ServiceEndpoints
{
    /// <summary>The service with what its spec asks for. What it has already and still needs stays as it is. A refusal has written nothing.</summary>
    public static Result<ServiceRecord> Allocate(StoreView view, ServiceRecord service, IRowWriter writer)
    {
        Result<ValueList<PortSpec>> ports = PublishedPortPool.Choose(view, service);
        if (ports.Refusal is { } taken) return taken;
        List<AddressSource> sources = [];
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
                return Refusal.NotFound($"service {service.Spec.Name}: network {attachment.Name} is not there any more");
            AddressSource source = new(view, network);
            if (source.IsUsedUp) return Refusal.FailedPrecondition($"service {service.Spec.Name}: {source.Explain()}");
            addresses.Add(source.Take());
            sources.Add(source);
        }

        foreach (AddressSource source in sources) source.Save(writer);
        return Write(view, service, addresses.ToValueList(), ports.Value, writer);
    }

    /// <summary>The service without anything.</summary>
    public static ServiceRecord Release(StoreView view, ServiceRecord service, IRowWriter writer) => Write(view, service, [], [], writer);

    /// <summary>The service with its addresses only.</summary>
    public static ServiceRecord ReleasePorts(StoreView view, ServiceRecord service, IRowWriter writer) =>
        Write(view, service, service.Addresses, [], writer);

    private static ServiceRecord Write(
        StoreView view, ServiceRecord service, ValueList<AttachedAddress> addresses, ValueList<PortSpec> ports, IRowWriter writer)
    {
        foreach (AttachedAddress address in service.Addresses.Except(addresses)) writer.Delete(new AddressClaim(address, service.Id.Value));
        foreach (AttachedAddress address in addresses.Except(service.Addresses)) writer.Put(null, new AddressClaim(address, service.Id.Value));
        PublishedPortKey[] before = [.. service.PublishedPorts.Select(KeyOf)], after = [.. ports.Select(KeyOf)];
        foreach (PublishedPortKey key in before.Except(after)) writer.Delete(new PublishedPort(key, service.Id));
        foreach (PublishedPortKey key in after.Except(before)) writer.Put(null, new PublishedPort(key, service.Id));
        if (!ports.IsEmpty && view.GetNetwork(NetworkRecord.IngressId) is null) writer.Put(null, Ingress(SubnetPool.Ingress(view)));
        return service with { Addresses = addresses, PublishedPorts = ports };
    }

    private static PublishedPortKey KeyOf(PortSpec port) => new(port.Protocol, port.PublishedPort);

    /// <summary>Made with the first published port, and there ever after.</summary>
    private static NetworkRecord Ingress(Subnet subnet) => new()
    {
        Id = NetworkRecord.IngressId,
        Spec = new NetworkSpec { Name = NetworkRecord.IngressName, Subnet = subnet },
        Vni = VniPool.Ingress,
        Subnet = subnet,
        IsIngress = true,
    };
}
