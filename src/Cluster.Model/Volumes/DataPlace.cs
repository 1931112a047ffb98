namespace Cluster.Model.Volumes;

/// <summary>One place in which services keep data.</summary>
/// <param name="Name">
/// How the node knows it: a volume's name, the generated name of an anonymous one, or a path. Empty for a writable layer.
/// </param>
/// <param name="NodeId">None for storage that belongs to no node.</param>
/// <param name="Node">The name of the node, also if it was removed.</param>
/// <param name="Users">The mounts through which services reach it; at least one.</param>
public sealed record DataPlace(PlaceKind Kind, string Name, NodeId NodeId, string Node, ValueList<PlaceUser> Users)
{
    /// <summary>None unless it is a local volume whose identity is known.</summary>
    public VolumeIdentity Identity { get; init; }

    public IReadOnlyList<string> Services =>
        [.. Users.Select(static user => user.Service).Distinct().Order(StringComparer.Ordinal)];

    public bool IsReadOnly => Users.All(static user => user.IsReadOnly);

    /// <summary>Says what it is, with an article.</summary>
    public string KindText =>
        Kind switch
        {
            PlaceKind.Volume => "a volume",
            PlaceKind.Path => "a bind mount",
            PlaceKind.Anonymous => "an anonymous volume",
            PlaceKind.OfOneTask => "a volume of a single task",
            PlaceKind.Share => "a network share or a device",
            PlaceKind.Csi => "a volume of a CSI driver",
            _ => "a writable layer with much data",
        };

    /// <summary>Returns a sentence for each mount, such as <c>/data of service db is a bind mount</c>.</summary>
    public IEnumerable<string> DescribeUses() => Users.Select(Describe).Distinct();

    public string Describe(PlaceUser user) =>
        Kind == PlaceKind.Layer
            ? $"service {user.Service} has large files outside its mounts"
            : $"{user.Target} of service {user.Service} is {KindText}";
}

/// <param name="Target">The path in the container.</param>
public sealed record PlaceUser(string Service, string Target, bool IsReadOnly)
{
    /// <summary>For an anonymous volume or a layer, the slot of its task. 0 in a global service.</summary>
    public int Slot { get; init; }
}

/// <summary>The names are stored in backups.</summary>
public enum PlaceKind
{
    /// <summary>A named volume whose files a node stores.</summary>
    Volume,

    /// <summary>A directory or file of a node.</summary>
    Path,

    /// <summary>The anonymous volume of a running task, from the spec or from an image's <c>VOLUME</c>.</summary>
    Anonymous,

    /// <summary>What no later task gets: a source with the task's id in its name, or a stopped service's anonymous volume.</summary>
    OfOneTask,

    /// <summary>A volume with options, or a path on a network file system.</summary>
    Share,
    Csi,

    /// <summary>What a running task has written outside all mounts, if that is much.</summary>
    Layer,
}
