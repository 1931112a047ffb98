using Cluster.Model.Csi;
using Cluster.Model.Identities;
using Cluster.Model.Validation;

namespace Cluster.Control.Teams;

/// <summary>
/// Adds up the most that the services and volumes in a team's stacks may take, by their specs. A range of replicas
/// counts with its maximum, so that scaling never meets the quota.
/// </summary>
public sealed class TeamUse
{
    private readonly Dictionary<QuotaKind, Int128> _amounts = [];
    private readonly Dictionary<(QuotaKind Kind, string Service), long> _unlimited = [];

    private TeamUse() { }

    public TeamResources Total =>
        new(Sum(QuotaKind.Cpus), Sum(QuotaKind.Memory), Sum(QuotaKind.Tasks), Sum(QuotaKind.Volumes));

    public static TeamUse Of(StoreView view, TeamRecord team) => Of(view, team, view.Services, view.CsiVolumes);

    /// <summary>Returns the services without a limit of this kind, with the number of their unlimited tasks or volumes.</summary>
    public Dictionary<string, long> Unlimited(QuotaKind kind) =>
        _unlimited
            .Where(one => one.Key.Kind == kind)
            .ToDictionary(static one => one.Key.Service, static one => one.Value, StringComparer.Ordinal);

    internal static TeamUse Of(
        StoreView view,
        TeamRecord team,
        IEnumerable<ServiceRecord> services,
        IEnumerable<CsiVolume> disks
    )
    {
        bool Covers(string? stack) => stack is not null && team.Scope.Covers(stack);
        TeamUse use = new();
        int nodes = Math.Max(1, view.CountOf(Table.Nodes));
        Dictionary<string, (long Bytes, long Mounts)> named = new(StringComparer.Ordinal);
        foreach (ServiceSpec spec in services.Where(static one => !one.Removing).Select(static one => one.Spec))
        {
            if (Covers(TeamRights.StackOf(view, spec)))
            {
                use.Add(spec, TasksOf(spec, nodes), named);
            }
        }

        foreach ((long bytes, long mounts) in named.Values)
        {
            // Each node on which a task mounts the name has a volume of its own.
            use.Add(QuotaKind.Volumes, bytes, Math.Clamp(mounts, 1, nodes));
        }

        foreach (CsiVolume disk in disks.Where(one => Covers(one.Spec.Labels.Get(StackRecord.Label))))
        {
            use.Add(QuotaKind.Volumes, Math.Max(disk.Spec.RequiredBytes, disk.Info?.CapacityBytes ?? 0), 1);
        }

        return use;
    }

    private static long TasksOf(ServiceSpec spec, int nodes) =>
        spec switch
        {
            _ when spec.Mode.IsGlobal() => nodes,
            { Mode: ServiceMode.ReplicatedJob, MaxConcurrent: > 0 } => Math.Min(spec.MaxConcurrent, spec.Replicas),
            _ => Math.Max(spec.Replicas, spec.Scaling?.Max ?? 0),
        };

    private void Add(ServiceSpec spec, long tasks, Dictionary<string, (long Bytes, long Mounts)> named)
    {
        (Resources limits, Resources reserved) = (spec.Resources.Limits, spec.Resources.Reservations);
        Add(QuotaKind.Tasks, 1, tasks);
        Add(QuotaKind.Cpus, Math.Max(limits.NanoCpus, reserved.NanoCpus), tasks);
        Add(QuotaKind.Memory, Math.Max(limits.MemoryBytes, reserved.MemoryBytes), tasks);
        NoteUnlimited(QuotaKind.Cpus, spec, limits.NanoCpus == 0 ? tasks : 0);
        NoteUnlimited(QuotaKind.Memory, spec, limits.MemoryBytes == 0 ? tasks : 0);

        // A one-off task mounts the volumes of its service.
        IEnumerable<Mount> mounts = spec.Container.OneOff is null ? spec.Container.Mounts : [];
        foreach (
            Mount mount in mounts.Where(static one => one is { Type: MountType.Volume, ReadOnly: false, Storage: null })
        )
        {
            long bytes = SizeLimit.Of(mount.VolumeLabels);
            NoteUnlimited(QuotaKind.Volumes, spec, bytes == 0 ? tasks : 0);
            if (mount.Source.Length == 0 || mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal))
            {
                Add(QuotaKind.Volumes, bytes, tasks);
            }
            else
            {
                (long largest, long count) = named.GetValueOrDefault(mount.Source);
                named[mount.Source] = (Math.Max(largest, bytes), count + tasks);
            }
        }
    }

    private void Add(QuotaKind kind, long amount, long count) =>
        _amounts[kind] = _amounts.GetValueOrDefault(kind) + ((Int128)amount * count);

    private void NoteUnlimited(QuotaKind kind, ServiceSpec spec, long count)
    {
        if (count > 0)
        {
            _unlimited[(kind, spec.Name)] = _unlimited.GetValueOrDefault((kind, spec.Name)) + count;
        }
    }

    private long Sum(QuotaKind kind) => long.CreateSaturating(_amounts.GetValueOrDefault(kind));
}
