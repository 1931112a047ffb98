using Cluster.Agent.Networking;
using Cluster.Model.Addresses;

namespace Cluster.Agent.Paths;

/// <summary>Finds the paths that a node's traffic takes. Pure.</summary>
internal static class ProbeTargets
{
    /// <summary>Nodes that are probed even without a task. They show whether a fault is at this end or the other.</summary>
    private const int ExtraPeers = 15;

    /// <summary>Returns each path with the tasks behind it that may get connections.</summary>
    public static OrderedDictionary<PathKey, List<ListedTask>> In(NetworkTable table)
    {
        OrderedDictionary<PathKey, List<ListedTask>> targets = [];
        Dictionary<NetworkId, bool> encryption = table.Networks.ToDictionary(
            static network => network.Id,
            static network => network.IsEncrypted
        );
        foreach (TaskEndpoint task in table.Tasks)
        {
            bool mayServe = EndpointFilter.IsCandidate(task) || PrimaryRoles.MayBecomePrimary(task);
            if (!mayServe || !table.IsPeer(task.NodeAddress))
                continue;
            foreach (AttachedAddress address in task.Addresses)
            {
                if (!encryption.TryGetValue(address.NetworkId, out bool isEncrypted))
                    continue;
                PathKey path = new(task.NodeAddress, isEncrypted);
                if (!targets.TryGetValue(path, out List<ListedTask>? tasks))
                    targets.Add(path, [new(task.Id, task.Role)]);
                else if (tasks[^1].Id != task.Id)
                    tasks.Add(new(task.Id, task.Role));
            }
        }

        // Without the ingress network, a node that runs no task has no tunnel.
        if (table.FindIngress() is not null)
        {
            foreach (NetworkAddress peer in NextNodes(table).Take(ExtraPeers))
                targets.TryAdd(new PathKey(peer, IsEncrypted: false), []);
        }

        return targets;
    }

    /// <summary>The nodes form a ring, so that each is probed by equally many.</summary>
    private static IEnumerable<NetworkAddress> NextNodes(NetworkTable table)
    {
        IEnumerable<NetworkAddress> all = table.Nodes.Select(static node => node.Address);
        return all.SkipWhile(address => address != table.NodeAddress).Concat(all).Where(table.IsPeer);
    }
}
