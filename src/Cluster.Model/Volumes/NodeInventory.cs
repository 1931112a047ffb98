namespace Cluster.Model.Volumes;

/// <summary>
/// Every place on a node in which tasks keep data, as the node reports it. It is the only answer to the question of
/// what a node has. Lookups take logarithmic time.
/// </summary>
public sealed record NodeInventory
{
    /// <summary>These limits keep a node's description below the size of a message.</summary>
    public const int MaxVolumes = 10_000;

    public const int MaxTaskData = 2_000;
    public const int MaxPaths = 500;
    public const int MaxPathLength = 1024;

    public static readonly NodeInventory Empty = new();

    /// <summary>The volumes, shares, replicas and recent removals, sorted by name and id.</summary>
    public ValueList<HeldVolume> Volumes
    {
        get;
        init =>
            field = value
                .OrderBy(static volume => volume.Name, StringComparer.Ordinal)
                .ThenBy(static volume => volume.Identity.Id)
                .ToValueList();
    }

    /// <summary>Whether <see cref="Volumes"/> lacks entries, because there are too many or some cannot be read.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>Anonymous volumes and large writable layers. Stored from <see cref="FeatureLevels.Fourth"/> on, like the next.</summary>
    public ValueList<TaskData> TaskData { get; init; }

    /// <summary>What the node has at the paths that services mount for their data, wherever those services run.</summary>
    public ValueList<HostPath> Paths { get; init; }

    /// <summary>The names that a task can mount without creating a volume, sorted. Shares count.</summary>
    public IEnumerable<string> Names =>
        Volumes.Where(static volume => volume.IsMountable).Select(static volume => volume.Name);

    /// <summary>The names of the volumes whose files the node stores, sorted.</summary>
    public IEnumerable<string> LocalNames => NamesOf(HeldVolumeKind.Live);

    public IEnumerable<string> ShareNames => NamesOf(HeldVolumeKind.Share);

    /// <summary>Returns the inventory of a node that knows no identities.</summary>
    public static NodeInventory OfNames(params IEnumerable<string> names) =>
        new() { Volumes = [.. names.Select(static name => new HeldVolume(name, default))] };

    public bool Has(string name) => Named(name).Any(static volume => volume.IsMountable);

    public bool IsShare(string name) => Named(name).Any(static volume => volume.Kind == HeldVolumeKind.Share);

    /// <summary>Returns the local volume of this name, or null if the node lacks it or does not know its identity.</summary>
    public HeldVolume? Live(string name) =>
        Named(name).FirstOrDefault(static volume => volume is { Kind: HeldVolumeKind.Live, Identity.IsNone: false });

    /// <summary>Returns the entries of this name, of any kind and id.</summary>
    public IEnumerable<HeldVolume> Named(string name) => From(name).TakeWhile(volume => volume.Name == name);

    public bool HasAnyWithPrefix(string prefix) =>
        From(prefix)
            .TakeWhile(volume => volume.Name.StartsWith(prefix, StringComparison.Ordinal))
            .Any(static volume => volume.IsMountable);

    /// <summary>Returns null if the node has nothing there, or has not looked yet.</summary>
    public HostPath? FindPath(string path) => Paths.FirstOrDefault(one => one.Path == path);

    /// <summary>Returns the inventory with this entry in place of all others of its name.</summary>
    public NodeInventory With(HeldVolume volume) =>
        this with
        {
            Volumes = [.. Volumes.Where(other => other.Name != volume.Name), volume],
        };

    /// <summary>Returns only the names of the volumes, and nothing that needs an identity.</summary>
    public NodeInventory WithoutIdentities() =>
        this with
        {
            IsIncomplete = false,
            Volumes =
            [
                .. Volumes
                    .Where(static volume => volume.IsMountable)
                    .Select(static volume => new HeldVolume(volume.Name, default, volume.Kind)),
            ],
        };

    /// <summary>Returns the part that a cluster at this feature level can store.</summary>
    public NodeInventory StorableAt(int level) =>
        level switch
        {
            >= FeatureLevels.Fourth => this,
            FeatureLevels.Third => ReleasedVolumeLists.Of(this).ToInventory(),
            FeatureLevels.Second => ReleasedVolumeLists.Of(WithoutIdentities()).ToInventory(),
            _ => OfNames(Names.Take(ReleasedVolumeLists.MaxNames)),
        };

    /// <summary>Returns why a node's report is refused, or null.</summary>
    public ClusterError? Validate()
    {
        if (Volumes.Count > MaxVolumes || TaskData.Count > MaxTaskData || Paths.Count > MaxPaths)
        {
            return ClusterError.Invalid(
                $"a node may report at most {MaxVolumes} volumes, {MaxTaskData} anonymous volumes and {MaxPaths} paths"
            );
        }

        bool areValid =
            Volumes.All(static volume => volume.IsMountable || !volume.Identity.IsNone)
            && Volumes.All(static volume => IsName(volume.Name) && IsName(volume.Snapshot))
            && TaskData.All(static data => IsName(data.Name) && IsName(data.Service) && IsPath(data.Target))
            && Paths.All(static path => IsPath(path.Path));
        return areValid
            ? null
            : ClusterError.Invalid(
                "the node's description has a volume or path that is too long, lacks its id, or contains control characters"
            );
    }

    /// <summary>Whether a report may contain this path.</summary>
    public static bool IsPath(string path) =>
        path.Length <= MaxPathLength && !Validation.TextRules.IsObeyedByTerminals(path);

    private static bool IsName(string name) => name.Length <= byte.MaxValue && IsPath(name);

    private IEnumerable<string> NamesOf(HeldVolumeKind kind) =>
        Volumes.Where(volume => volume.Kind == kind).Select(static volume => volume.Name);

    /// <summary>Returns the entries from the first whose name is not less than this one.</summary>
    private IEnumerable<HeldVolume> From(string name)
    {
        int low = 0;
        int high = Volumes.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (string.CompareOrdinal(Volumes[middle].Name, name) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        for (int i = low; i < Volumes.Count; i++)
        {
            yield return Volumes[i];
        }
    }
}
