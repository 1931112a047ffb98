using Cluster.Control.Api;

namespace Cluster.Control.Allocator;

/// <summary>
/// Allocates addresses for standalone containers. The node record holds the assignments. Addresses are allocated and
/// released in the transaction that stores the node's description, and released when the node leaves or is removed.
/// </summary>
internal static class ContainerAddresses
{
    /// <param name="node">The node record before the change.</param>
    /// <param name="wanted">The attachments that the node reports now.</param>
    /// <returns>The attachments with their addresses. A container keeps the addresses that it already has.</returns>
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

    /// <summary>Releases the addresses and returns the node without attachments.</summary>
    public static NodeRecord Release(WorkingTransaction transaction, NodeRecord node)
    {
        foreach (AddressClaim claim in ClaimsOf(node)) transaction.Delete(claim);
        return node.Description.Attachments.IsEmpty ? node : node with { Description = node.Description with { Attachments = [] } };
    }

    /// <summary>
    /// Describes a container that prevents the removal of a network, or returns null if there is none.
    /// </summary>
    public static string? UsersOf(StoreView view, NetworkId network) =>
        view.Nodes.SelectMany(static node => node.Description.Attachments, static (node, container) => (Node: node, Container: container))
            .Where(user => user.Container.Addresses.Any(address => address.NetworkId == network))
            .Select(static user => $"container {user.Container.Name} on node {user.Node.Spec.Name}: stop it, or disconnect it from the network")
            .FirstOrDefault();

    private static IEnumerable<AddressClaim> ClaimsOf(NodeRecord node) =>
        node.Description.Attachments.SelectMany(static one => one.Addresses.Select(address => new AddressClaim(address, one.Id.Value)));

    /// <summary>Returns the attachment with the ids of the networks that the container may join.</summary>
    private static ContainerAttachment Resolve(StoreView view, NodeRecord node, ContainerAttachment wanted)
    {
        ClusterError? foreign = IsOfOthers(view, node, wanted.Id)
            ? ClusterError.FailedPrecondition(
                $"container {wanted.Name} is registered on another node: remove this machine's former node, or recreate the container")
            : null;
        ContainerAttachment? before = node.Description.Attachments.FirstOrDefault(known => known.Id == wanted.Id);
        string reason = "";
        List<NetworkAttachment> networks = [];
        foreach (NetworkAttachment asked in wanted.Networks)
        {
            Result<NetworkRecord> found = foreign ?? Find(view, asked.Name, before);
            if (found.IsOk && networks.Exists(other => other.Id == found.Value.Id))
                found = ClusterError.Invalid($"network {found.Value.Spec.Name} is given twice");
            if (found.Error is { } error) reason = error.Message;
            networks.Add(found.IsOk ? asked with { Name = found.Value.Spec.Name, Id = found.Value.Id } : asked with { Id = default });
        }

        return wanted with { Networks = networks.ToValueList(), Addresses = [], Obstacle = reason };
    }

    /// <summary>
    /// Errors use Docker's wording and add a hint. An attached container stays attached even if the network's options
    /// change.
    /// </summary>
    private static Result<NetworkRecord> Find(StoreView view, string name, ContainerAttachment? before)
    {
        Result<NetworkRecord> found = Lookup.Network(view, name);
        if (!found.IsOk) return ClusterError.NotFound($"network {name} not found on this machine or in the cluster");
        return found.Value.Spec.IsAttachable || before?.Addresses.Any(address => address.NetworkId == found.Value.Id) == true
            ? found
            : ClusterError.FailedPrecondition($"Could not attach to network {name}: network {name} not manually attachable: "
                + "only services can use it; 'cluster network create --attachable' creates one for standalone containers too");
    }

    /// <summary>
    /// A node chooses these ids itself, so it must be kept from impersonating a task, a service or another node's
    /// container.
    /// </summary>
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
                AddressAllocator source = new(transaction, transaction.GetNetwork(network.Id)!);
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
