using Cluster.Model.Parsing;

namespace Cluster.Control.Volumes;

/// <summary>Lets services use a volume that is not the data they expect, because a user says so. It can be repeated.</summary>
public static class VolumeAdoption
{
    public static bool IsReported(StoreView view, string name, NodeId node) =>
        HostPaths.IsPath(name)
            ? PathAdoption.IsReported(view.GetNode(node), name)
            : view.GetNode(node)?.LiveVolume(name) is not null;

    /// <param name="node">The node that has the volume.</param>
    /// <param name="formerNode">The name or id of the node on which the data is expected, or empty.</param>
    /// <returns>The names of the services that use the volume.</returns>
    public static Result<IReadOnlyList<string>> Adopt(
        WorkingTransaction transaction,
        string name,
        NodeId node,
        string formerNode
    )
    {
        if (!ClaimedVolume.AreIdentified(transaction))
        {
            return FeatureLevels.TooLow("volumes cannot be adopted");
        }

        if (transaction.GetNode(node) is not { Status.State: NodeState.Ready } target)
        {
            return ClusterError.FailedPrecondition($"node {VolumeTexts.NameOf(transaction, node)} is down");
        }

        if (HostPaths.IsPath(name))
        {
            return PathAdoption.Adopt(transaction, name, target, formerNode);
        }

        if (target.Description is { IdentifiesVolumes: false } && !target.Status.IsUnheard)
        {
            return ClusterError.FailedPrecondition(
                $"the agent of {target.Name} is too old to adopt volumes: upgrade it"
            );
        }

        if (target.LiveVolume(name) is not { } live)
        {
            return ClusterError.NotFound($"No such volume on {target.Name}: {name}");
        }

        Result<ClaimedVolume> found = Choose(transaction, name, target, formerNode);
        if (found.Error is { } missing)
        {
            return missing;
        }

        ClaimedVolume volume = found.Value;
        bool isDone = volume.NodeId == node && !VolumeProblems.Exists(transaction, volume);
        if (!isDone)
        {
            if (FindObstacle(transaction, volume, target, out bool passes) is { } obstacle)
            {
                ClusterError error = ClusterError.FailedPrecondition(
                    $"volume {name} on {target.Name} cannot be adopted: {obstacle}"
                );
                return passes ? error.With(ErrorReasons.NotYet) : error;
            }

            volume.Reassign(transaction, target, live.Identity, new TransactionWriter(transaction));
            RequestNewGeneration(transaction, volume, node);
        }

        return volume.Claims.Select(static claim => claim.Key.Service).Distinct().ToList();
    }

    /// <summary>Otherwise a recovered cluster would prefer a surviving copy of the data that the user has given up.</summary>
    private static void RequestNewGeneration(WorkingTransaction transaction, ClaimedVolume replaced, NodeId node)
    {
        long generation = replaced.Identity.Next(VolumeIdentity.GenerationAt(transaction.Now.ToUtc())).Generation;
        foreach (VolumeClaim claim in ClaimedVolume.Find(transaction, node, replaced.Name)!.Claims)
        {
            transaction.Put(claim with { PendingGeneration = generation });
        }
    }

    private static Result<ClaimedVolume> Choose(StoreView view, string name, NodeRecord target, string formerNode)
    {
        ClaimedVolume[] all = ClaimedVolume.Named(view, name);
        ClaimedVolume? own = Array.Find(all, volume => volume.NodeId == target.Id);
        ClaimedVolume[] chosen;
        if (formerNode.Length > 0)
        {
            chosen = Array.FindAll(all, one => one.NodeId.ToString() == formerNode || one.NodeName(view) == formerNode);
        }
        else if (own is not null || all.Length < 2)
        {
            chosen = own is null ? all : [own];
        }
        else
        {
            // The other slots of a service have their data.
            ClaimedVolume[] waiting = Array.FindAll(all, volume => !IsUsable(view, volume));
            chosen = waiting.Length > 0 ? waiting : all;
        }

        if (chosen is [var only])
        {
            return only;
        }

        if (chosen.Length == 0)
        {
            // The claims may have followed the data already.
            return own is not null ? own : ClusterError.NotFound($"no service has data in a volume named {name}");
        }

        string nodes = string.Join(", ", chosen.Select(volume => volume.NodeName(view)).Order(StringComparer.Ordinal));
        return ClusterError.FailedPrecondition(
            $"services expect a volume {name} on several nodes: choose one with --former-node ({nodes})"
        );
    }

    private static bool IsUsable(StoreView view, ClaimedVolume volume) =>
        view.GetNode(volume.NodeId) is { Status.State: NodeState.Ready } && !VolumeProblems.Exists(view, volume);

    private static string? FindObstacle(
        WorkingTransaction view,
        ClaimedVolume volume,
        NodeRecord target,
        out bool passes
    )
    {
        passes = false;
        bool isOtherNode = volume.NodeId != target.Id;
        bool isTaken =
            ClaimedVolume.Find(view, target.Id, volume.Name) is not null
            || view.FindVolume(target.Id, volume.Name) is not null;
        if (isOtherNode && isTaken)
        {
            return "other tasks have their data in it";
        }

        if (StaleVolumes.IsUsedByOthers(view, volume, target.LiveVolume(volume.Name)!))
        {
            return "it is a stale copy of a volume that other tasks use on another node";
        }

        if (volume.Record is { Move: not null })
        {
            passes = true;
            return "the volume is moving: try again when it has arrived";
        }

        if (volume.Record?.FindHolder(target.Id) is { RetireAs: { Length: > 0 } snapshot })
        {
            return $"it is stale, and becomes the snapshot {snapshot}";
        }

        NodeRecord? former = view.GetNode(volume.NodeId);
        if (former is null or { Status.HasLeft: true })
        {
            return null;
        }

        if (former.Status.State == NodeState.Down)
        {
            TimeSpan left = former.Status.Since + VolumeLease.FailOverAfter - view.Now;
            bool mayStillWrite = volume.Record is { IsLeased: true, LostAt.IsNone: true } && left > TimeSpan.Zero;
            string wait = GoDuration.Format(TimeSpan.FromSeconds(Math.Ceiling(left.TotalSeconds)));
            if (mayStillWrite)
            {
                passes = true;
                return $"{former.Name} may still be writing to its volume: try again in {wait}";
            }

            if (volume.Record is not { IsLeased: true } record || !WitnessRules.MayBeExtended(record))
            {
                return null;
            }

            passes = WitnessRules.IsAnswerExpected(view, record);
            return passes
                ? $"a replica has yet to confirm that {former.Name} has stopped writing: try again in a minute"
                : WitnessRules.Explain(former.Name);
        }

        TaskRecord? user = VolumeGroup.Of(view, volume.NodeId, volume.Name).Tasks.Find(static task => task.IsLive());
        return user is not null && view.GetService(user.ServiceId) is { } service
            ? $"service {service.Spec.Name} still uses its volume on {former.Name}: scale it to 0 first"
            : null;
    }
}
