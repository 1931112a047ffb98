using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Agent.Standalone;

/// <summary>The rules for creating local networks and allocating addresses on them. Pure.</summary>
internal static class LocalNetworkRules
{
    /// <summary>Room for a thousand containers.</summary>
    private const int PrefixLength = 22;

    /// <summary>A route with a shorter prefix is in effect a default route, such as a VPN's.</summary>
    private const int WidestWay = 8;

    /// <summary>Chosen to avoid the clusters' address pools and the subnets of the node's own bridge.</summary>
    private static readonly Subnet[] Pools = [Subnet.Parse("172.20.0.0/14"), Subnet.Parse("192.168.128.0/18"), Subnet.Parse("100.96.0.0/12")];

    /// <param name="networks">The existing networks.</param>
    /// <param name="occupied">The subnets that the machine has routes to.</param>
    public static Result<NetworkRecord> Make(
        NetworkSpec spec, NetworkId id, ClusterTime now, IReadOnlyList<NetworkRecord> networks, IEnumerable<Subnet> occupied)
    {
        if (!StandaloneSpecValidator.IsName(spec.Name))
            return ClusterError.Invalid(
                $"network name '{spec.Name}' is not allowed: {StandaloneSpecValidator.NameForm}");
        string shortName = spec.Name[..Math.Min(spec.Name.Length, TextRules.MaxObjectName)]; // the cluster's limit
        if (NetworkSpecValidator.Validate(spec with { Name = shortName }) is { } error) return error;
        if (spec.IsEncrypted)
            return ClusterError.Invalid($"network {spec.Name}: encrypted is for overlay networks: traffic on this one never leaves the machine");
        if (networks.Any(other => other.Spec.Name == spec.Name)) return ClusterError.AlreadyExists($"network with name {spec.Name} already exists");
        Result<Subnet> subnet = ChooseSubnet(spec.Subnet, networks, [.. occupied.Where(static way => way.PrefixLength >= WidestWay)]);
        if (subnet.Error is { } taken) return taken;
        Subnet ipv6 = !spec.IsDualStack ? default : spec.Ipv6Subnet.IsNone ? DualStack.Beside(subnet.Value) : spec.Ipv6Subnet;
        IEnumerable<Subnet> known = networks.Select(static other => other.Ipv6Subnet).Where(static other => !other.IsNone);
        if (!ipv6.IsNone && known.Append(DualStack.Reserved).Any(ipv6.Overlaps))
            return ClusterError.FailedPrecondition($"subnet {ipv6} overlaps an existing subnet on this machine: give another one");
        return new NetworkRecord
        {
            Id = id, Meta = new ObjectMeta(0, 0, now, now), Spec = spec, Vni = 0, Subnet = subnet.Value, Ipv6Subnet = ipv6,
        };
    }

    /// <summary>Returns the container with the ids of its networks and a permanent address on each.</summary>
    /// <param name="networks">The existing local networks.</param>
    /// <param name="others">All other containers, running or not.</param>
    /// <param name="isInCluster">An unknown network may be a cluster network; the managers decide that when the
    /// container starts.</param>
    public static Result<StandaloneContainer> Place(
        StandaloneContainer container, IReadOnlyList<NetworkRecord> networks, IEnumerable<StandaloneContainer> others, bool isInCluster = false)
    {
        HashSet<AttachedAddress> taken = [.. others.SelectMany(static other => other.Addresses)];
        List<NetworkAttachment> attachments = [];
        List<AttachedAddress> addresses = [];
        List<WantedAddress> chosen = [];
        foreach (NetworkAttachment wanted in container.Spec.Networks)
        {
            Result<NetworkRecord> found = Find(networks, wanted.Name);
            if (found.Error is { Kind: not ErrorKind.NotFound } unclear) return unclear;
            if (isInCluster && !found.IsOk)
            {
                if (ClusterObstacle(container.Spec, wanted.Name) is { } unfit) return unfit;
                attachments.Add(wanted with { Id = default });
                continue;
            }

            if (found.Error is { } missing)
                return ClusterError.Invalid( // not found means the image
                    $"{missing.Message}, which is not part of a cluster: 'cluster network create --driver bridge' creates one");
            NetworkRecord network = found.Value;
            if (attachments.Exists(other => other.Id == network.Id)) return ClusterError.Invalid($"network {network.Spec.Name} is given twice");
            AttachedAddress present = container.Addresses.FirstOrDefault(own => own.NetworkId == network.Id);
            WantedAddress asked = container.Spec.Addresses.FirstOrDefault(own => own.Network == wanted.Name);
            if (!asked.Address.IsNone)
            {
                if (present.Address.IsNone && Obstacle(network, asked.Address, taken) is { } obstacle) return obstacle;
                chosen.Add(asked with { Network = network.Spec.Name });
            }

            NetworkAddress free = !present.Address.IsNone ? present.Address : !asked.Address.IsNone ? asked.Address : FreeAddress(network, taken);
            if (free.IsNone)
                return ClusterError.FailedPrecondition(
                    $"network {network.Spec.Name} ({network.Subnet}) has no free address: remove containers that are on it");
            attachments.Add(wanted with { Name = network.Spec.Name, Id = network.Id });
            addresses.Add(new AttachedAddress(network.Id, free));
        }

        StandaloneSpec spec = container.Spec with { Networks = attachments.ToValueList(), Addresses = chosen.ToValueList() };
        return container with { Spec = spec, Addresses = addresses.ToValueList() };
    }

    /// <summary>Returns the container connected to one more network.</summary>
    /// <param name="address">The requested address. None means the next free one.</param>
    public static Result<StandaloneContainer> Connect(
        StandaloneContainer container, NetworkAttachment wanted, NetworkAddress address, IReadOnlyList<NetworkRecord> networks,
        IEnumerable<StandaloneContainer> others, bool isInCluster = false)
    {
        if (DefaultBridgeRules.CheckStopped(container) is { } running) return running;
        StandaloneSpec spec = container.Spec with { Networks = [.. container.Spec.Networks, wanted] };
        if (container.Status.State == LocalState.Created && FindOwn(container, wanted.Name, networks) is { } own)
        {
            // As in Docker, this completes the attachment of a new container. Terraform relies on it.
            wanted = own with { Aliases = [.. own.Aliases.Union(wanted.Aliases)] };
            spec = spec with { Networks = [.. container.Spec.Networks.Select(network => network == own ? wanted : network)] };
            if (!address.IsNone)
            {
                spec = spec with { Addresses = [.. spec.Addresses.Where(chosen => chosen.Network != own.Name)] };
                container = container with { Addresses = [.. container.Addresses.Where(given => given.NetworkId != own.Id)] };
            }
        }

        if (!address.IsNone) spec = spec with { Addresses = [.. spec.Addresses, new WantedAddress(wanted.Name, address)] };
        if (StandaloneSpecValidator.Validate(spec) is { } wrong) return wrong;
        return Place(container with { Spec = spec }, networks, others, isInCluster);
    }

    /// <summary>Returns the container disconnected from a local network.</summary>
    public static Result<StandaloneContainer> Disconnect(StandaloneContainer container, string name, IReadOnlyList<NetworkRecord> networks)
    {
        Result<NetworkRecord> found = Find(networks, name);
        if (found.Error is { } missing) return missing;
        NetworkId id = found.Value.Id;
        if (container.Addresses.All(own => own.NetworkId != id))
            return ClusterError.Invalid($"container {container.Name} is not connected to network {found.Value.Spec.Name}");
        return DefaultBridgeRules.AfterDisconnect(container with
        {
            Spec = container.Spec with
            {
                Networks = container.Spec.Networks.Where(network => network.Id != id).ToValueList(),
                Addresses = container.Spec.Addresses.Where(own => own.Network != found.Value.Spec.Name).ToValueList(),
            },
            Addresses = container.Addresses.Where(own => own.NetworkId != id).ToValueList(),
        });
    }

    /// <summary>Returns the container disconnected from a cluster network.</summary>
    public static Result<StandaloneContainer> Without(StandaloneContainer container, NetworkAttachment network) => DefaultBridgeRules.AfterDisconnect(
        container with { Spec = container.Spec with { Networks = container.Spec.Networks.Where(own => own != network).ToValueList() } });

    public static Result<NetworkRecord> Find(IReadOnlyList<NetworkRecord> networks, string name) => NameSearch.Find(
        networks, name, static network => network.Spec.Name, static network => network.Id.ToString(), $"network {name} not found on this machine");

    /// <summary>Returns the container's attachment to a network, or null if it has none.</summary>
    private static NetworkAttachment? FindOwn(StandaloneContainer container, string name, IReadOnlyList<NetworkRecord> networks)
    {
        string fullName = Find(networks, name) is { IsOk: true, Value: var local } ? local.Spec.Name : name;
        return container.Spec.Networks.FirstOrDefault(network => network.Name == fullName);
    }

    private static Result<Subnet> ChooseSubnet(Subnet wanted, IReadOnlyList<NetworkRecord> networks, IReadOnlyList<Subnet> occupied)
    {
        if (wanted.IsNone)
        {
            Subnet[] taken = [.. networks.Select(static network => network.Subnet).Concat(occupied).Order()];
            Subnet free = Pools.Select(pool => FreeSubnet.In(pool, PrefixLength, taken)).FirstOrDefault(static free => !free.IsNone);
            return free.IsNone
                ? ClusterError.FailedPrecondition(
                    $"no subnet of {string.Join(", ", Pools)} is free on this machine: remove a network, or give a subnet")
                : free;
        }

        if (networks.FirstOrDefault(network => network.Subnet.Overlaps(wanted)) is { } other)
            return ClusterError.FailedPrecondition(
                $"subnet {wanted} overlaps {other.Subnet} of network {other.Spec.Name}: give another one, or none to get a free one");
        return occupied.FirstOrDefault(wanted.Overlaps) is { IsNone: false } way
            ? ClusterError.FailedPrecondition(
                $"subnet {wanted} overlaps {way}, which this machine has a route to or needs itself: "
                    + "containers could not reach that; give another one")
            : wanted;
    }

    /// <summary>Returns an error if the spec uses a feature that only local networks support, otherwise null.</summary>
    private static ClusterError? ClusterObstacle(StandaloneSpec spec, string network)
    {
        if (spec.Addresses.FirstOrDefault(own => own.Network == network) is { Address.IsNone: false } chosen)
            return ClusterError.Invalid(
                $"address {chosen.Address} on network {network}: this machine has no such network, and on those of the cluster "
                + "the managers choose the addresses: leave it out");
        return spec.Links.IsEmpty ? null : ClusterError.Invalid(
            $"link {spec.Links[0].Container}:{spec.Links[0].Alias}: links are for networks of this machine, and {network} is not one: "
            + "on networks of the cluster a container is found by its name, and by its own aliases");
    }

    /// <summary>
    /// Returns why a container cannot have the address, or null if it can. The address may lie outside the range for
    /// automatic allocation.
    /// </summary>
    private static ClusterError? Obstacle(NetworkRecord network, NetworkAddress address, HashSet<AttachedAddress> taken)
    {
        AddressPlan plan = new(network.Subnet, network.Spec);
        if (!network.Subnet.Contains(address) || address == network.Subnet.First || address == network.Subnet.Last)
            return ClusterError.Invalid($"address {address} is not in network {network.Spec.Name} ({network.Subnet})");
        return plan.IsGiven(address) && !taken.Contains(new AttachedAddress(network.Id, address))
            ? null
            : ClusterError.FailedPrecondition($"Address already in use: {address} on network {network.Spec.Name}: choose another one, or none");
    }

    private static NetworkAddress FreeAddress(NetworkRecord network, HashSet<AttachedAddress> taken)
    {
        AddressPlan plan = new(network.Subnet, network.Spec);
        for (NetworkAddress address = plan.First; address.CompareTo(plan.Last) <= 0; address = new(address.Value + 1))
            if (plan.IsGiven(address) && !taken.Contains(new AttachedAddress(network.Id, address))) return address;
        return default;
    }
}
