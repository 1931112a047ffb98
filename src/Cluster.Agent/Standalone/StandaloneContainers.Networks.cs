using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Manages the local networks that users create for standalone containers. A network cannot be removed while any
/// container, even a stopped one, is connected to it.
/// </summary>
public sealed partial class StandaloneContainers
{
    private readonly LocalNetworkFiles _networkFiles;
    private readonly ClusterAttachments _cluster;
    private volatile IReadOnlyList<NetworkRecord> _made;

    /// <summary>Sends the node description to the managers without delay. Null if the node is in no cluster.</summary>
    public Action? TellManagers
    {
        get => _cluster.TellManagers;
        set => _cluster.TellManagers = value;
    }

    /// <summary>The containers' requests for cluster networks, to be sent to the managers.</summary>
    public ValueList<ContainerAttachment> Attachments => _cluster.Wanted;

    private bool IsInCluster => TellManagers is not null;

    /// <summary>Sorted by name.</summary>
    internal IReadOnlyList<NetworkRecord> Networks => [.. _made.OrderBy(static network => network.Spec.Name, StringComparer.Ordinal)];

    /// <summary>The cluster's networks that this node is on.</summary>
    internal ValueList<NetworkAssignment> ClusterNetworks => _cluster.Networks;

    internal async Task<Result<NetworkRecord>> CreateNetworkAsync(NetworkSpec spec, CancellationToken ct)
    {
        ValueList<Subnet> occupied = await _networks.ReadOccupiedAsync(ct);
        lock (_naming)
        {
            Result<NetworkRecord> made = LocalNetworkRules.Make(
                spec, new NetworkId(_options.Ids.Next()), ClusterTime.FromUtc(_options.TimeProvider.GetUtcNow()), _made, occupied);
            if (!made.IsOk) return made;
            _networkFiles.Write(made.Value);
            _made = [.. _made, made.Value];
            Events.Tell(ObjectEvent.OfNetwork("create", made.Value));
            return made;
        }
    }

    internal async Task<Result<NetworkRecord>> RemoveNetworkAsync(string name, CancellationToken ct)
    {
        Result<NetworkRecord> found;
        lock (_naming)
        {
            found = LocalNetworkRules.Find(_made, name);
            if (!found.IsOk) return found;
            NetworkId id = found.Value.Id;
            string[] users = [.. All.Select(static controller => controller.Container)
                .Where(container => container.Addresses.Any(address => address.NetworkId == id)).Select(static container => container.Name)];
            if (users.Length > 0)
                return ClusterError.FailedPrecondition(
                    $"network {found.Value.Spec.Name} has active endpoints: remove {string.Join(", ", users)} first");
            _networkFiles.Delete(id);
            _made = [.. _made.Where(network => network.Id != id)];
            Events.Tell(ObjectEvent.OfNetwork("destroy", found.Value));
        }

        try
        {
            await _networks.FollowAsync(ct);
        }
        catch (RuntimeException e)
        {
            LogLeft(_options.Logger, found.Value.Spec.Name, e.Message); // the next change of any network takes it away
        }

        return found;
    }

    internal Subnet BridgeSubnet => _options.BridgeSubnet();

    /// <summary>The subnets of these networks, and of the bridge while the container runs on it.</summary>
    private IEnumerable<Api.V1.ContainerSubnet> SubnetsOf(StandaloneContainer container, IEnumerable<string> ids)
    {
        if (container is { IsAlive: true, Spec.Network: NetworkMode.Bridge }
            && BridgeSubnet is { IsNone: false } bridge)
            yield return new() { Subnet = bridge.ToString() };
        IEnumerable<(NetworkId, Subnet, Subnet)> all = _made.Select(static one => (one.Id, one.Subnet, one.Ipv6Subnet))
            .Concat(_cluster.Networks.Select(static one => (one.Id, one.Subnet, one.Ipv6Subnet)));
        foreach ((NetworkId id, Subnet subnet, Subnet ipv6) in all)
        {
            if (ids.Contains(id.ToString()))
                yield return new() { NetworkId = $"{id}", Subnet = $"{subnet}", Ipv6Subnet = $"{ipv6}" };
        }
    }

    /// <summary>Returns the container with its attachments to cluster networks, for display.</summary>
    internal StandaloneContainer Complete(StandaloneContainer container) => _cluster.Complete(container);

    /// <exception cref="RuntimeException">The container is running and the managers reject the attachment. The
    /// container is unchanged.</exception>
    internal async Task<Result<StandaloneContainer>> ConnectAsync(
        ContainerController controller, NetworkAttachment network, NetworkAddress address, CancellationToken ct, ValueList<LocalLink> links = default)
    {
        if (network.Name == DefaultBridgeRules.Name)
        {
            if (links.Except(controller.Container.Spec.Links).Any())
                return ClusterError.Invalid($"network {network.Name}: links are supported on user-defined networks only");
            bool isInternal = Complete(controller.Container).Spec.Networks.All(own => IsInternal(own.Id));
            lock (_naming) return Change(controller, container => DefaultBridgeRules.Connect(container, network, address, isInternal));
        }

        return await controller.WithNetworkLockAsync(_ => ConnectLockedAsync(controller, network, address, links, ct), ct);
    }

    private async Task<Result<StandaloneContainer>> ConnectLockedAsync(
        ContainerController controller, NetworkAttachment network, NetworkAddress address, ValueList<LocalLink> links, CancellationToken ct)
    {
        if (controller.Container is { Status.State: LocalState.Running } running)
        {
            Result<StandaloneContainer> next = LocalNetworkRules.Connect(LocalLinks.With(running, links), network, address, _made, [], IsInCluster);
            if (next.IsOk) await _networks.AskAsync(next.Value, ct);
        }

        lock (_naming)
        {
            StandaloneContainer[] others = [.. All.Where(other => other != controller).Select(static other => other.Container)];
            return Tell("connect", network.Name, Change(controller, container =>
            {
                StandaloneContainer linked = LocalLinks.With(container, links);
                Result<StandaloneContainer> next = LocalNetworkRules.Connect(linked, network, address, _made, others, IsInCluster);
                bool hasNewLinks = next.IsOk && linked.Spec.Links != container.Spec.Links;
                return hasNewLinks && LocalLinks.Check(next.Value, others) is { } wrong ? wrong : next;
            }));
        }
    }

    /// <summary>A cluster network that the node is not on yet counts as internal, since it may be.</summary>
    private bool IsInternal(NetworkId id) =>
        _made.FirstOrDefault(local => local.Id == id)?.Spec.IsInternal ?? _cluster.Networks.FirstOrDefault(one => one.Id == id)?.IsInternal ?? true;

    internal Result<StandaloneContainer> Disconnect(ContainerController controller, string network)
    {
        lock (_naming)
        {
            // The container's address would be reallocated while containers that share its network still use it.
            if (controller.Container.Status.State != LocalState.Running && All.FirstOrDefault(other => other != controller && other.Container.IsAlive
                && other.Container.NetworkOwner == controller.Container.Id) is { } user)
            {
                return ClusterError.FailedPrecondition(
                    $"container {user.Container.Name} shares the network of {controller.Container.Name}: stop it first");
            }

            if (network == DefaultBridgeRules.Name) return Change(controller, DefaultBridgeRules.Disconnect);
            NetworkAttachment? ofCluster = Complete(controller.Container).Spec.Networks.Zip(controller.Container.Spec.Networks)
                .FirstOrDefault(pair => pair.Second.Id.IsNone && (pair.First.Name == network || pair.First.Id.ToString() == network)).Second;
            if (ofCluster is not null) return Change(controller, container => LocalNetworkRules.Without(container, ofCluster));
            return Tell("disconnect", network, Change(controller, container => LocalNetworkRules.Disconnect(container, network, _made)));
        }
    }

    private Result<StandaloneContainer> Tell(string action, string network, Result<StandaloneContainer> changed)
    {
        if (changed.IsOk && LocalNetworkRules.Find(_made, network) is { IsOk: true, Value: var on })
        {
            ObjectEvent plain = ObjectEvent.OfNetwork(action, on);
            Events.Tell(plain with { Attributes = plain.Attributes.With("container", changed.Value.Id.ToString()) });
        }

        return changed;
    }

    private static Result<StandaloneContainer> Change(ContainerController controller, Func<StandaloneContainer, Result<StandaloneContainer>> change)
    {
        Result<StandaloneContainer> result = change(controller.Container);
        if (!result.IsOk) return result;
        controller.Change(container => (result = change(container)).IsOk ? result.Value : container); // it may have been started meanwhile
        return result;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "network {NetworkId} cannot be used: its file in {Directory} cannot be read: {Reason}")]
    private static partial void LogUnreadableNetwork(ILogger logger, NetworkId networkId, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "network {Name} was removed, but parts of it stay until the next network change: {Reason}")]
    private static partial void LogLeft(ILogger logger, string name, string reason);
}
