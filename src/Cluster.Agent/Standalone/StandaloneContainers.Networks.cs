using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Local;

/// <summary>Networks that people make on this machine, for their containers. None goes while a container is on it, not even one that rests.</summary>
public sealed partial class LocalContainers
{
    private readonly LocalNetworkFiles _networkFiles;
    private readonly ClusterAttachments _cluster;
    private volatile IReadOnlyList<NetworkRecord> _made;

    /// <summary>Tells the managers without delay what this node is now; null: it is in no cluster.</summary>
    public Action? TellManagers
    {
        get => _cluster.TellManagers;
        set => _cluster.TellManagers = value;
    }

    /// <summary>Of those that are to be on networks of the cluster, for the managers.</summary>
    public ValueList<ContainerAttachment> Attachments => _cluster.Wanted;

    private bool IsInCluster => TellManagers is not null;

    /// <summary>By name.</summary>
    internal IReadOnlyList<NetworkRecord> Networks => [.. _made.OrderBy(static network => network.Spec.Name, StringComparer.Ordinal)];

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
            string[] users = [.. All.Select(static keeper => keeper.Container)
                .Where(container => container.Addresses.Any(address => address.NetworkId == id)).Select(static container => container.Name)];
            if (users.Length > 0)
                return Refusal.FailedPrecondition($"network {found.Value.Spec.Name} has active endpoints: remove {string.Join(", ", users)} first");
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

    /// <summary>With what it has on networks of the cluster, to be shown.</summary>
    internal LocalContainer Complete(LocalContainer container) => _cluster.Complete(container);

    /// <exception cref="RuntimeException">It runs, and the managers do not let it be there: it stays as it was.</exception>
    internal async Task<Result<LocalContainer>> ConnectAsync(
        ContainerKeeper keeper, NetworkAttachment network, NetworkAddress address, CancellationToken ct)
    {
        if (keeper.Container is { Status.State: LocalState.Running } running)
        {
            Result<LocalContainer> next = LocalNetworkRules.Connect(running, network, address, _made, [], IsInCluster);
            if (next.IsOk) await _networks.AskAsync(next.Value, ct);
        }

        lock (_naming)
        {
            LocalContainer[] others = [.. All.Where(other => other != keeper).Select(static other => other.Container)];
            return Tell("connect", network.Name, Change(
                keeper, container => LocalNetworkRules.Connect(container, network, address, _made, others, IsInCluster)));
        }
    }

    internal Result<LocalContainer> Disconnect(ContainerKeeper keeper, string network)
    {
        lock (_naming)
        {
            // Its address would be given to the next, while they still have it.
            if (keeper.Container.Status.State != LocalState.Running && All.FirstOrDefault(other => other != keeper && other.Container.IsAlive
                && other.Container.NetworkOwner == keeper.Container.Id) is { } user)
            {
                return Refusal.FailedPrecondition($"container {user.Container.Name} runs on the network of {keeper.Container.Name}: stop it first");
            }

            NetworkAttachment? ofCluster = Complete(keeper.Container).Spec.Networks.Zip(keeper.Container.Spec.Networks)
                .FirstOrDefault(pair => pair.Second.Id.IsNone && (pair.First.Name == network || pair.First.Id.ToString() == network)).Second;
            if (ofCluster is not null) return Change(keeper, container => LocalNetworkRules.Without(container, ofCluster));
            return Tell("disconnect", network, Change(keeper, container => LocalNetworkRules.Disconnect(container, network, _made)));
        }
    }

    private Result<LocalContainer> Tell(string action, string network, Result<LocalContainer> changed)
    {
        if (changed.IsOk && LocalNetworkRules.Find(_made, network) is { IsOk: true, Value: var on })
        {
            ObjectEvent plain = ObjectEvent.OfNetwork(action, on);
            Events.Tell(plain with { Attributes = plain.Attributes.With("container", changed.Value.Id.ToString()) });
        }

        return changed;
    }

    private static Result<LocalContainer> Change(ContainerKeeper keeper, Func<LocalContainer, Result<LocalContainer>> change)
    {
        Result<LocalContainer> result = change(keeper.Container);
        if (!result.IsOk) return result;
        keeper.Change(container => (result = change(container)).IsOk ? result.Value : container); // it may have been started meanwhile
        return result;
    }

    [LoggerMessage(
        Level = LogLevel.Error, Message = "what is stored of network {NetworkId} in {Directory} cannot be read: {Reason}; it is left as it is")]
    private static partial void LogUnreadableNetwork(ILogger logger, NetworkId networkId, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "network {Name} was removed, and the kernel still has something of it: {Reason}")]
    private static partial void LogLeft(ILogger logger, string name, string reason);
}
