using Cluster.Control.Commands;

namespace Cluster.Control.Allocation;

/// <summary>
/// Addresses of containers that people run on a node. The node's row says who has them: they are taken and given back in the transaction that takes
/// in what the node says of itself, and given back when it leaves or is removed.
/// </summary>
internal static class ContainerAddresses
{
    /// <param name="node">As it was.</param>
    /// <param name="wanted">What it says now.</param>
    /// <returns>That, with what each container got. What it had already stays as it is.</returns>
    public static ValueList<ContainerAttachment> Allocate(WorkingTransaction transaction, NodeRecord node, ValueList<ContainerAttachment> wanted)
    {
        ValueList<ContainerAttachment> before = node.Description.Attachments;
        if (wanted.IsEmpty && before.IsEmpty) return wanted;
        ContainerAttachment[] known = [.. wanted.Select(one => Resolve(transaction, node, one))];
        HashSet<(TaskId, NetworkId)> places = [.. known.SelectMany(static one => one.Networks.Select(network => (one.Id, network.Id)))];
        Dictionary<(TaskId, NetworkId), AttachedAddress> held = [];
        foreach (AddressClaim claim in ClaimsOf(node))
        {
            (TaskId, NetworkId) place = (new TaskId(claim.Owner), claim.Key.NetworkId);
            if (places.Contains(place)) held.Add(place, claim.Key);
            else transaction.Delete(claim);
        }

        return known.Select(one => Give(transaction, one, held)).ToValueList();
    }

    /// <summary>The node without any.</summary>
    public static NodeRecord Release(WorkingTransaction transaction, NodeRecord node)
    {
        foreach (AddressClaim claim in ClaimsOf(node)) transaction.Delete(claim);
        return node.Description.Attachments.IsEmpty ? node : node with { Description = node.Description with { Attachments = [] } };
    }

    /// <summary>The containers that keep a network from being removed, in words; null: there is none.</summary>
    public static string? UsersOf(StoreView view, NetworkId network) =>
        view.Nodes.SelectMany(static node => node.Description.Attachments, static (node, container) => (Node: node, Container: container))
            .Where(user => user.Container.Addresses.Any(address => address.NetworkId == network))
            .Select(static user => $"container {user.Container.Name} on node {user.Node.Spec.Name}: stop it, or disconnect it from the network")
            .FirstOrDefault();

    private static IEnumerable<AddressClaim> ClaimsOf(NodeRecord node) =>
        node.Description.Attachments.SelectMany(static one => one.Addresses.Select(address => new AddressClaim(address, one.Id.Value)));

    /// <summary>With the ids of those networks that it may be on.</summary>
    private static ContainerAttachment Resolve(StoreView view, NodeRecord node, ContainerAttachment wanted)
    {
        Refusal? foreign = IsOfOthers(view, node, wanted.Id)
            ? Refusal.FailedPrecondition(
                $"container {wanted.Name} is known from elsewhere in the cluster: remove the node that this machine was before, or create it anew")
            : null;
        ContainerAttachment? before = node.Description.Attachments.FirstOrDefault(known => known.Id == wanted.Id);
        string obstacle = "";
        List<NetworkAttachment> networks = [];
        foreach (NetworkAttachment asked in wanted.Networks)
        {
            Result<NetworkRecord> found = foreign ?? Find(view, asked.Name, before);
            if (found.IsOk && networks.Exists(other => other.Id == found.Value.Id))
                found = Refusal.Invalid($"network {found.Value.Spec.Name} is given twice");
            if (found.Refusal is { } refusal) obstacle = refusal.Message;
            networks.Add(found.IsOk ? asked with { Name = found.Value.Spec.Name, Id = found.Value.Id } : asked with { Id = default });
        }

        return wanted with { Networks = networks.ToValueList(), Addresses = [], Obstacle = obstacle };
    }

    /// <summary>In Docker's words, and what helps. Who is on a network stays there, whatever becomes of the network's options.</summary>
    private static Result<NetworkRecord> Find(StoreView view, string name, ContainerAttachment? before)
    {
        Result<NetworkRecord> found = Lookup.Network(view, name);
        if (!found.IsOk) return Refusal.NotFound($"network {name} not found: neither this machine has one of that name, nor the cluster");
        return found.Value.Spec.IsAttachable || before?.Addresses.Any(address => address.NetworkId == found.Value.Id) == true
            ? found
            : Refusal.FailedPrecondition($"Could not attach to network {name}: network {name} not manually attachable: "
                + "only services can be on it; 'cluster network create --attachable' makes one for other containers too");
    }

    /// <summary>A node chooses these ids itself: it must not stand for a task, a service or a container of another node.</summary>
    private static bool IsOfOthers(StoreView view, NodeRecord node, TaskId id) =>
        !node.Description.Attachments.Any(known => known.Id == id && !known.Addresses.IsEmpty)
        && (view.GetTask(id) is not null || view.GetService(new ServiceId(id.Value)) is not null
            || view.Nodes.Any(other => other.Id != node.Id && other.Description.Attachments.Any(known => known.Id == id)));

    private static ContainerAttachment Give(
        WorkingTransaction transaction, ContainerAttachment container, Dictionary<(TaskId, NetworkId), AttachedAddress> held)
    {
        List<AttachedAddress> addresses = [];
        foreach (NetworkAttachment network in container.Networks.Where(static network => !network.Id.IsNone))
        {
            if (!held.TryGetValue((container.Id, network.Id), out AttachedAddress address))
            {
                AddressSource source = new(transaction, transaction.GetNetwork(network.Id)!);
                if (source.IsUsedUp)
                {
                    container = container with { Obstacle = source.Explain() };
                    continue;
                }

                address = source.Take();
                source.Save(new TransactionWriter(transaction));
                transaction.Put(new AddressClaim(address, container.Id.Value));
            }

            addresses.Add(address);
        }

        return container with { Addresses = addresses.ToValueList() };
    }
}
