namespace Cluster.Control.Volumes;

/// <summary>Says why tasks must not start with a volume, and which commands resolve that.</summary>
public static class VolumeProblems
{
    private const int MaxShownNodes = 3;

    /// <summary>Whether a service waits for the data. A claim outlives its service and its mount, in case they come back.</summary>
    public static bool IsNeeded(StoreView view, VolumeClaim claim)
    {
        string volume = claim.Key.Volume;
        return view.FindServiceByName(claim.Key.Service)?.Spec is { } spec
            && (
                HostPaths.IsPath(volume)
                || AnonymousVolume.IsGenerated(volume)
                || spec.Container.Mounts.Any(mount => ServiceVolumeNames.Names(spec, mount.Source, volume))
            );
    }

    /// <summary>Returns the reason why a slot cannot use its data, or empty.</summary>
    public static string Of(StoreView view, VolumeClaim claim)
    {
        if (ClaimedVolume.Find(view, claim.NodeId, claim.Key.Volume) is not { } volume)
        {
            return "";
        }

        if (!Exists(view, volume) && !HasSubstituteForRemovedNode(view, volume))
        {
            return "";
        }

        string release = $"'cluster service update --release-volumes {claim.Key.Service}'";
        if (FindWaitForNodes(view, volume) is { } wait)
        {
            return $"volume {volume.Name} {wait}";
        }

        DataState state = ReportedVolumes.StateOf(view, volume);
        string node = volume.NodeName(view);
        string cause = state switch
        {
            DataState.Older => $"{node} has only older data of volume {volume.Name}",
            DataState.Different => $"{node} has a different volume named {volume.Name}",
            DataState.NodeGone => $"{node}, which had volume {volume.Name}, is no longer in the cluster",
            _ => $"the data of volume {volume.Name} is missing on {node}",
        };
        return string.Join("; ", [cause, .. RemediesFor(view, volume), $"{release} starts without that data"]);
    }

    /// <summary>Whether no task may start with a volume of this name on the node.</summary>
    internal static bool Block(StoreView view, NodeRecord node, string name)
    {
        if (!ClaimedVolume.AreIdentified(view))
        {
            return false;
        }

        if (ClaimedVolume.Find(view, node.Id, name) is { } volume)
        {
            return Exists(view, volume);
        }

        return node.LiveVolume(name) is { } live && StaleVolumes.FindOriginal(view, live) is not null;
    }

    internal static bool Exists(StoreView view, ClaimedVolume volume)
    {
        if (!ClaimedVolume.AreIdentified(view))
        {
            return false;
        }

        DataState state = ReportedVolumes.StateOf(view, volume);
        return volume.IsUnconfirmed || state is DataState.Missing or DataState.Older or DataState.Different;
    }

    /// <summary>Says for which nodes a recovered cluster waits, or returns null. It follows the volume's name.</summary>
    internal static string? FindWaitForNodes(StoreView view, ClaimedVolume volume)
    {
        string[] names = [.. VolumeRecovery.AwaitedNodes(view, volume).Select(static node => node.Name)];
        if (names.Length == 0)
        {
            return null;
        }

        Array.Sort(names, StringComparer.Ordinal);
        string shown =
            string.Join(", ", names.Take(MaxShownNodes)) + (names.Length > MaxShownNodes ? " and others" : "");
        return $"waits for {shown}, which may have newer data than the restored cluster knows of; "
            + $"if a node will not reconnect, remove it with 'cluster node rm {names[0]}'";
    }

    /// <summary>Without a substitute, the task says that it waits for the machine, or for a failover.</summary>
    private static bool HasSubstituteForRemovedNode(StoreView view, ClaimedVolume volume) =>
        !view.GetNode(volume.NodeId).IsMember()
        && volume.Record is not ({ IsGuarded: true } or { Move: not null })
        && view.Nodes.Any(node => node.IsMember() && CanBeAdopted(view, volume, node));

    /// <summary>The volume of another slot is no candidate.</summary>
    private static bool CanBeAdopted(StoreView view, ClaimedVolume volume, NodeRecord node) =>
        node.LiveVolume(volume.Name) is { } live
        && !StaleVolumes.IsUsedByOthers(view, volume, live)
        && (node.Id == volume.NodeId || ClaimedVolume.Find(view, node.Id, volume.Name) is null);

    private static IEnumerable<string> RemediesFor(StoreView view, ClaimedVolume volume)
    {
        if (volume is { IsUnconfirmed: false, Record: { IsGuarded: true, IsLeased: true } })
        {
            yield return "it fails over if a replica is available";
        }

        NodeRecord[] members =
        [
            .. view.Nodes.Where(ReportedVolumes.IsMember).OrderBy(static one => one.Name, StringComparer.Ordinal),
        ];
        NodeRecord? withReplica = members
            .Where(node => node.EntryFor(volume.Name, volume.Identity) is { Kind: HeldVolumeKind.Replica })
            .MaxBy(node => node.EntryFor(volume.Name, volume.Identity)!.Identity.Generation);
        if (withReplica is not null)
        {
            yield return $"'cluster volume restore --node {withReplica.Name} {volume.Name} SNAPSHOT' restores a replica "
                + "from 'cluster volume snapshot ls --all'";
        }

        foreach (NodeRecord node in members.Where(node => CanBeAdopted(view, volume, node)).Take(MaxShownNodes))
        {
            yield return $"'cluster volume adopt --node {node.Name} {volume.Name}' uses the volume on {node.Name}";
        }

        yield return $"'cluster volume backup restore {volume.Name}' restores a backup";
    }
}
