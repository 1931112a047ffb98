using Cluster.Control.Allocation;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Control.Commands;

/// <summary>What the API's calls on overlay networks do. A refused command has written nothing.</summary>
public static class NetworkCommands
{
    public static readonly RequestKind<NetworkRecord> CreateRequest = new(
        "network.create",
        network => network.Id.Value,
        (view, id) => view.GetNetwork(new NetworkId(id)) is { } network
            ? network
            : Refusal.NotFound($"network {new NetworkId(id)} was created by this request and removed since"));

    public static readonly RequestKind<NetworkId> RemoveRequest = new("network.remove", id => id.Value, (_, id) => new NetworkId(id));

    public static Result<NetworkRecord> Create(WorkingTransaction transaction, NetworkSpec spec, IIdSource ids)
    {
        if (NetworkSpecValidator.Validate(spec) is { } refusal) return refusal;
        if (transaction.FindNetworkByName(spec.Name) is not null)
            return Refusal.AlreadyExists($"name conflicts with an existing object: network {spec.Name} already exists");
        Result<Subnet> subnet = SubnetPool.Choose(transaction, spec.Subnet);
        if (subnet.Refusal is { } taken) return taken;
        Result<Subnet> ipv6Subnet = SubnetPool.ChooseIpv6(transaction, spec, subnet.Value);
        if (ipv6Subnet.Refusal is { } ipv6Taken) return ipv6Taken;
        NetworkId id = new(ids.Next());
        transaction.Put(
            new NetworkRecord { Id = id, Spec = spec, Vni = VniPool.Next(transaction), Subnet = subnet.Value, Ipv6Subnet = ipv6Subnet.Value });
        return transaction.GetNetwork(id)!;
    }

    /// <summary>Only what no service, no task that has not ended, and no other container is on.</summary>
    public static Result<NetworkId> Remove(WorkingTransaction transaction, NetworkId id)
    {
        if (transaction.GetNetwork(id) is not { } network) return Lookup.NotFound("network", id.ToString());
        if (network.IsIngress) return Refusal.FailedPrecondition($"network {network.Spec.Name} cannot be removed: published ports need it");
        if (transaction.IsNetworkUsed(id))
        {
            string users = ContainerAddresses.UsersOf(transaction, id) ?? UserList.Of(
                transaction, transaction.ServicesOfNetwork(id), template => template.Networks.Any(attachment => attachment.Id == id));
            return Refusal.FailedPrecondition($"network {network.Spec.Name} is in use by {users}");
        }

        transaction.Delete(network);
        return id;
    }
}
