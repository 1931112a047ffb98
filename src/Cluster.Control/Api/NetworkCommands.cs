using Cluster.Control.Allocator;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>Implements the API's commands on overlay networks. A command that fails writes nothing.</summary>
public static class NetworkCommands
{
    public static readonly RequestKind<NetworkRecord> CreateRequest = new(
        "network.create",
        network => network.Id.Value,
        (view, id) => view.GetNetwork(new NetworkId(id)) is { } network
            ? network
            : ClusterError.NotFound($"network {new NetworkId(id)} was created by this request and has since been removed"));

    public static readonly RequestKind<NetworkId> RemoveRequest = new("network.remove", id => id.Value, (_, id) => new NetworkId(id));

    public static Result<NetworkRecord> Create(WorkingTransaction transaction, NetworkSpec spec, IIdSource ids)
    {
        if (NetworkSpecValidator.Validate(spec) is { } error) return error;
        if ((!spec.Ipv6Gateway.IsNone || !spec.Ipv6Range.IsNone) && transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
            return FeatureLevels.TooLow("a network cannot have an IPv6 gateway or range");
        if (transaction.FindNetworkByName(spec.Name) is not null)
            return ClusterError.AlreadyExists($"name conflicts with an existing object: network {spec.Name} already exists");
        Result<Subnet> subnet = SubnetPool.Choose(transaction, spec);
        if (subnet.Error is { } taken) return taken;
        Result<Subnet> ipv6Subnet = SubnetPool.ChooseIpv6(transaction, spec, subnet.Value);
        if (ipv6Subnet.Error is { } ipv6Taken) return ipv6Taken;
        NetworkId id = new(ids.Next());
        transaction.Put(
            new NetworkRecord { Id = id, Spec = spec, Vni = VniPool.Next(transaction), Subnet = subnet.Value, Ipv6Subnet = ipv6Subnet.Value });
        return transaction.GetNetwork(id)!;
    }

    /// <summary>Removes a network unless a service, a non-terminal task or a standalone container uses it.</summary>
    public static Result<NetworkId> Remove(WorkingTransaction transaction, NetworkId id)
    {
        if (transaction.GetNetwork(id) is not { } network) return Lookup.NotFound("network", id.ToString());
        if (network.IsIngress) return ClusterError.FailedPrecondition($"network {network.Spec.Name} cannot be removed: published ports need it");
        if (transaction.IsNetworkUsed(id))
        {
            string users = ContainerAddresses.UsersOf(transaction, id) ?? UsedByText.Of(
                transaction, transaction.ServicesOfNetwork(id), template => template.Networks.Any(attachment => attachment.Id == id));
            return ClusterError.FailedPrecondition($"network {network.Spec.Name} is in use by {users}");
        }

        transaction.Delete(network);
        StackDeclarations.Forget(transaction, network.Spec.Labels);
        return id;
    }
}
