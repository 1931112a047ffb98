using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>The data that a backup lacks.</summary>
/// <param name="Omissions">The data of services.</param>
/// <param name="Unmounted">A sentence about the volumes that no service mounts, or null if there are none.</param>
internal sealed record LeftOutData(IReadOnlyList<Omission> Omissions, string? Unmounted)
{
    public IEnumerable<string> Lines =>
        from line in Omissions.Select(static one => one.ToString()).Append(Unmounted)
        where line is not null
        select $"{"Left out:", -14}{line}";

    public static LeftOutData Of(
        IEnumerable<Omission> omissions,
        IEnumerable<NodeRecord> nodes,
        ServiceVolumeNames mounted
    ) => new([.. omissions], BackupScope.DescribeUnmounted(nodes, mounted));
}
