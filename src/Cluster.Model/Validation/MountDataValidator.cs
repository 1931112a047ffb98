using Cluster.Model.Volumes;

namespace Cluster.Model.Validation;

/// <summary>Refuses a service that cannot keep what the data key of one of its mounts promises.</summary>
internal static class MountDataValidator
{
    public static ClusterError? Validate(ServiceSpec service)
    {
        foreach (Mount mount in service.Container.Mounts.Where(static mount => mount.Data != DataUse.Unspecified))
        {
            if (FindProblem(service, mount.AsBind()) is { } problem)
            {
                return ClusterError.Invalid(
                    $"mount at '{mount.Target}' cannot be {MountData.NameOf(mount.Data)}: {problem}"
                );
            }
        }

        return null;
    }

    private static string? FindProblem(ServiceSpec service, Mount mount)
    {
        if (mount.Type is MountType.Tmpfs or MountType.Image)
        {
            return "the key is for volumes and bind mounts";
        }

        if (mount.Data == DataUse.Scratch)
        {
            bool isReplicated = CopyPolicy.Of(mount.VolumeLabels) is { IsOk: true, Value.Copies: > 1 };
            return isReplicated ? "it is replicated; remove one of the two settings" : null;
        }

        if (mount.IsAnonymousVolume() || mount.IsOfOneTask())
        {
            return "each task gets a new one; name a volume that lasts";
        }

        return mount.Data == DataUse.Exclusive ? FindSecondWriter(service, mount) : FindSplit(service, mount);
    }

    private static string? FindSecondWriter(ServiceSpec service, Mount mount)
    {
        if (mount.ReadOnly)
        {
            return "it is read-only";
        }

        if (MountData.StartsFirst(service))
        {
            return $"with start-first, canary or blue-green, an old and a new task would both write to {mount.Source}; "
                + "use stop-first for updates and rollbacks";
        }

        bool hasSeveralWriters = service.Mode.IsGlobal()
            ? IsRemote(mount)
            : VolumeSplit.MaxReplicasOf(service) > 1 && !mount.IsOfEachTask();
        return hasSeveralWriters
            ? $"several tasks would write to {mount.Source}; keep one replica, give each its own with "
                + "{{.Task.Slot}} in the source, or declare it shared"
            : null;
    }

    private static string? FindSplit(ServiceSpec service, Mount mount)
    {
        if (mount.IsOfEachTask() || mount.IsOfEachNode())
        {
            return "its source differs between tasks; leave the placeholder out";
        }

        if (IsRemote(mount) || mount.Type == MountType.Bind || mount.IsExternal)
        {
            // These may be the same files on every node, which only the nodes know.
            return null;
        }

        if (service.Mode.IsGlobal() || mount.Storage is not null)
        {
            return "each node would have its own; use a local volume in a replicated service, or a network share";
        }

        int perNode = service.Placement.MaxReplicasPerNode;
        return perNode > 0 && perNode < VolumeSplit.MaxReplicasOf(service)
            ? $"all replicas run on the volume's node, but max_replicas_per_node is {perNode}"
            : null;
    }

    private static bool IsRemote(Mount mount) =>
        mount.Type == MountType.Cluster || VolumeStorage.IsRemote(mount.Storage?.FileSystem ?? "");
}
