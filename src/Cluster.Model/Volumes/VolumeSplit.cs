namespace Cluster.Model.Volumes;

/// <summary>
/// Decides whether the data of a service splits: a local volume exists once on each node, so replicas that write to
/// it do not see the same data.
/// </summary>
public static class VolumeSplit
{
    /// <summary>Returns the highest number of replicas that the service may have, also by autoscaling.</summary>
    public static int MaxReplicasOf(ServiceSpec spec) => Math.Max(spec.Replicas, spec.Scaling?.Max ?? 0);

    /// <summary>Returns the names of the volumes whose data splits, in the order of their mounts.</summary>
    /// <param name="shares">The names of volumes that were created as network shares, which mounts do not show.</param>
    public static IReadOnlyList<string> Find(ServiceSpec spec, IEnumerable<string> shares)
    {
        if (spec.Mode.IsGlobal() || MaxReplicasOf(spec) <= 1)
        {
            return [];
        }

        IEnumerable<string> names = spec.Container.Mounts.Where(MaySplit).Select(static mount => mount.Source);
        return [.. names.Except(shares, StringComparer.Ordinal)];
    }

    /// <summary>Whether a change splits more volumes than before, or over more replicas.</summary>
    public static bool Grows(ServiceSpec before, ServiceSpec after)
    {
        bool hasNewVolume = Find(after, []).Except(Find(before, []), StringComparer.Ordinal).Any();
        return hasNewVolume || MaxReplicasOf(after) > MaxReplicasOf(before);
    }

    /// <summary>Says what happens to a volume that <see cref="Find"/> has returned, and what to do instead.</summary>
    public static string Describe(ServiceSpec spec, string volume)
    {
        string replicas = spec.Scaling is { } scaling ? $"up to {scaling.Max}" : $"{spec.Replicas}";
        return $"service {spec.Name} has {replicas} replicas and writes to the local volume {volume}, so its data will "
            + "split: a task on another node gets a separate, empty volume, and tasks on one node write to the same "
            + $"files. Keep one replica ('cluster volume update --copies 2 {volume}' adds failover), run all replicas on "
            + "its node (x-cluster-data: shared, or data=shared in --mount), share the data "
            + $"through a network share or a CSI volume, or give each task its own volume: {volume}-"
            + "{{.Task.Slot}}";
    }

    /// <summary>The data key, or a name with the task or its node, says what the user wants.</summary>
    private static bool MaySplit(Mount mount) =>
        mount is { ReadOnly: false, Data: DataUse.Unspecified }
        && mount.IsNamedVolume()
        && !mount.IsOfEachTask()
        && !mount.IsOfEachNode();
}
