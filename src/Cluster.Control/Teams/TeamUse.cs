using Cluster.Model.Csi;
using Cluster.Model.Identities;
using Cluster.Model.Validation;

namespace Cluster.Control.Teams;

/// <summary>
/// Adds up the most that the services and volumes in a team's stacks may take. A range of replicas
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

        // A team at its quota must still be able to back up and restore.
        IEnumerable<ServiceRecord> counted = services.Where(static one => !TeamBackups.IsOfTeam(one.Spec));
        foreach (ServiceRecord service in counted.Where(one => Covers(TeamRights.StackOf(view, one.Spec))))
        {
            foreach ((Resources limits, long count) in ServiceShare.SlotsOf(view, service, nodes))
            {
                use.Add(QuotaKind.Tasks, 1, count);
                use.Add(QuotaKind.Cpus, limits.NanoCpus, count);
                use.Add(QuotaKind.Memory, limits.MemoryBytes, count);
            }

            if (!service.Removing)
            {
                use.Add(service.Spec, ServiceShare.TasksOf(service, nodes), named);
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

    /// <summary>Adds the volumes of a service, and notes the limits that it lacks.</summary>
    private void Add(ServiceSpec spec, long tasks, Dictionary<string, (long Bytes, long Mounts)> named)
    {
        Resources limits = spec.Resources.Limits;
        NoteUnlimited(QuotaKind.Cpus, spec, limits.NanoCpus == 0 ? tasks : 0);
        NoteUnlimited(QuotaKind.Memory, spec, limits.MemoryBytes == 0 ? tasks : 0);

        // A one-off task mounts the volumes of its service.
        IEnumerable<Mount> mounts = spec.Container.OneOff is null ? spec.Container.Mounts : [];
        foreach (Mount mount in mounts.Where(static one => one is { Type: MountType.Volume, Storage: null }))
        {
            // A read-only mount needs no size, but one that it has applies to the writers too.
            long bytes = SizeLimit.Of(mount.VolumeLabels);
            NoteUnlimited(QuotaKind.Volumes, spec, bytes == 0 && !mount.ReadOnly ? tasks : 0);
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
