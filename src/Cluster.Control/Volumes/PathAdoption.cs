namespace Cluster.Control.Volumes;

/// <summary>Declares that a node has the data of a bind mount now, after a user or a restore has put the files there.</summary>
internal static class PathAdoption
{
    public static bool IsReported(NodeRecord? node, string path) =>
        node?.Description.Inventory.FindPath(path.TrimEnd('/')) is { State: not HostPathState.Missing };

    /// <returns>The names of the services that use the path.</returns>
    public static Result<IReadOnlyList<string>> Adopt(
        WorkingTransaction transaction,
        string path,
        NodeRecord target,
        string formerNode
    )
    {
        VolumeClaim[] all = [.. transaction.VolumeClaimsNamed(path.TrimEnd('/'))];
        VolumeClaim[] chosen = Array.FindAll(all, claim =>
            formerNode.Length == 0 || IsOn(transaction, claim, formerNode)
        );
        if (chosen.Length == 0)
        {
            chosen = Array.FindAll(all, claim => claim.NodeId == target.Id);
        }

        if ((FindAmbiguity(transaction, path, chosen) ?? FindObstacle(transaction, path, target, chosen)) is { } error)
        {
            return error;
        }

        foreach (VolumeClaim claim in chosen.Where(claim => claim.NodeId != target.Id))
        {
            // After a restore, the copy is no newer than what it replaces, and that is gone.
            string former = VolumeClaims.LastNodeOf(transaction, claim);
            long generation = transaction.GetNode(claim.NodeId).IsMember() ? 1 : claim.PendingGeneration;
            transaction.Put(
                new VolumeClaim(claim.Key, target.Id, transaction.Now, former) { PendingGeneration = generation }
            );
        }

        return chosen.Select(static claim => claim.Key.Service).Distinct().ToList();
    }

    private static bool IsOn(StoreView view, VolumeClaim claim, string node) =>
        claim.NodeId.ToString() == node || VolumeClaims.LastNodeOf(view, claim) == node;

    private static ClusterError? FindAmbiguity(StoreView view, string path, VolumeClaim[] claims)
    {
        string[] nodes =
        [
            .. claims.DistinctBy(static claim => claim.NodeId).Select(claim => VolumeClaims.LastNodeOf(view, claim)),
        ];
        return nodes.Length switch
        {
            0 => ClusterError.NotFound($"no service stays with its data in {path}"),
            1 => null,
            _ => ClusterError.FailedPrecondition(
                $"services expect {path} on several nodes: choose one with --former-node ({string.Join(", ", nodes)})"
            ),
        };
    }

    private static ClusterError? FindObstacle(StoreView view, string path, NodeRecord target, VolumeClaim[] claims)
    {
        if (!IsReported(target, path))
        {
            return ClusterError.NotFound($"{target.Name} has nothing at {path}: copy the files there first");
        }

        foreach (VolumeClaim claim in claims.Where(claim => claim.NodeId != target.Id))
        {
            if (view.GetNode(claim.NodeId) is not { Status.State: NodeState.Ready } former)
            {
                continue;
            }

            ServiceId service = view.FindServiceByName(claim.Key.Service)?.Id ?? default;
            if (view.TasksOfNode(former.Id).Any(task => task.ServiceId == service && task.IsLive()))
            {
                return ClusterError.FailedPrecondition(
                    $"service {claim.Key.Service} still uses {path} on {former.Name}: scale it to 0 first"
                );
            }
        }

        return null;
    }
}
