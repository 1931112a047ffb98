using Cluster.Model.Volumes;

namespace Cluster.Model.Backups;

/// <summary>Data of a service that a backup lacks.</summary>
/// <param name="Place">Where the data is.</param>
/// <param name="User">The mount through which the service writes to it.</param>
/// <param name="Reason">Why it is left out, and what changes that.</param>
public sealed record Omission(DataPlace Place, PlaceUser User, string Reason)
{
    /// <summary>Whether the data is lost with the cluster's machines. Shares and CSI volumes may outlive them.</summary>
    public bool IsOnNode => Place.Kind is not (PlaceKind.Share or PlaceKind.Csi);

    public override string ToString() => $"{Place.Describe(User)}: {Reason}";
}

/// <summary>Decides which places of the inventory the backups of a schedule save. Pure.</summary>
/// <param name="Repository">The address of the repository.</param>
/// <param name="HasAllData">False for a schedule of an earlier version, which saves only named volumes.</param>
public sealed record BackupScope(string Repository, bool HasAllData)
{
    /// <summary>The label of the scheduled job that stores <see cref="HasAllData"/>.</summary>
    public const string Label = "cluster.backup.data";

    public const string AllData = "all";

    private const int MaxNamedVolumes = 10;

    /// <summary>Null unless the repository is a directory of the nodes.</summary>
    public string? Directory => HostPaths.IsPath(Repository) ? Repository.TrimEnd('/') : null;

    public static BackupScope Of(ServiceSpec job) =>
        new(job.Labels.Get(BackupLabels.Address) ?? "", job.Labels.Get(Label) == AllData);

    /// <summary>Names the volumes that no backup saves because no service mounts them. Null if there are none.</summary>
    public static string? DescribeUnmounted(IEnumerable<NodeRecord> nodes, ServiceVolumeNames mounted)
    {
        string[] names =
        [
            .. nodes
                .SelectMany(static node => node.Description.Inventory.LocalNames)
                .Distinct()
                .Where(name => mounted.UsersOf(name).IsEmpty)
                .Order(StringComparer.Ordinal),
        ];
        string others = names.Length > MaxNamedVolumes ? $" and {names.Length - MaxNamedVolumes} more" : "";
        string list = string.Join(", ", names.Take(MaxNamedVolumes));
        return names.Length == 0 ? null : $"volumes that no service mounts: {list}{others}";
    }

    public bool Includes(DataInventory data, DataPlace place) => FindReason(data, place) is null;

    public IEnumerable<Omission> FindOmissions(DataInventory data) =>
        FindOmissions(data, place => Includes(data, place));

    /// <param name="data">The inventory at the time of a backup.</param>
    /// <param name="isSaved">Says whether that backup has a place.</param>
    public IEnumerable<Omission> FindOmissions(DataInventory data, Func<DataPlace, bool> isSaved)
    {
        IEnumerable<Omission> all =
            from place in data.Places
            where !isSaved(place)
            from user in place.Users
            where !user.IsReadOnly
            select new Omission(place, user, FindReason(data, place) ?? "it was gone when the backup ran");
        return all.DistinctBy(static omission => omission.ToString());
    }

    private string? FindReason(DataInventory data, DataPlace place) =>
        place.Kind switch
        {
            PlaceKind.Volume => null,
            PlaceKind.Path or PlaceKind.Anonymous => FindReasonOfUnnamed(place, data.NodeOf(place)),
            PlaceKind.Share or PlaceKind.Csi => "back it up where it is stored",
            PlaceKind.OfOneTask => "no later task would get it",
            _ => "mount a volume where it keeps data",
        };

    private string? FindReasonOfUnnamed(DataPlace place, NodeRecord? node)
    {
        if (!HasAllData)
        {
            return "the schedule has only named volumes until you run 'cluster backup schedule' again";
        }

        if (node is { Description.FeatureLevel: < FeatureLevels.Fourth })
        {
            return $"it is saved once {node.Name} and all managers are upgraded";
        }

        if (place.Name.Length == 0)
        {
            return "its node has not reported it yet";
        }

        if (Directory is not { } directory)
        {
            return null;
        }

        bool overlaps = HostPaths.Contains(place.Name, directory) || HostPaths.Contains(directory, place.Name);
        return overlaps ? "it overlaps the repository's directory" : null;
    }
}
