using Cluster.Model.Time;
using Cluster.Model.Volumes;

namespace Cluster.Simulation.Volumes;

/// <param name="NextGeneration">Not 0 if the volume has come from another node, and no container has used it yet.</param>
internal sealed record StoredVolume(Content Content, VolumeIdentity Identity, long NextGeneration = 0);

/// <param name="IsSound">False for a plain copy of files that were in use.</param>
/// <param name="ArrivedAt">When this disk had all of it.</param>
internal sealed record StoredSnapshot(StoredVolume Volume, bool IsSound, ClusterTime TakenAt, ClusterTime ArrivedAt)
{
    public Content Content => Volume.Content;
}

/// <summary>What is on the volume disk of one machine. It outlives the machine's membership in the cluster.</summary>
internal sealed class DiskContents
{
    private readonly SortedDictionary<string, SortedDictionary<string, StoredSnapshot>> _snapshots = new(
        StringComparer.Ordinal
    );

    public SortedDictionary<string, StoredVolume> Volumes { get; } = new(StringComparer.Ordinal);

    /// <summary>The volumes of which snapshots are sound while they are in use.</summary>
    public SortedSet<string> Prepared { get; } = new(StringComparer.Ordinal);

    /// <summary>The volumes that users have removed, the newest first.</summary>
    public List<HeldVolume> Tombstones { get; } = [];

    public IEnumerable<string> NamesWithSnapshots => _snapshots.Keys;

    /// <summary>Every state from which a service could go on.</summary>
    public IEnumerable<Content> SoundContents =>
        _snapshots
            .Values.SelectMany(static snapshots => snapshots.Values)
            .Where(static snapshot => snapshot.IsSound)
            .Select(static snapshot => snapshot.Content)
            .Concat(Volumes.Values.Select(static volume => volume.Content));

    public SortedDictionary<string, StoredSnapshot> SnapshotsOf(string volume)
    {
        if (!_snapshots.TryGetValue(volume, out SortedDictionary<string, StoredSnapshot>? snapshots))
        {
            snapshots = new(StringComparer.Ordinal);
            _snapshots[volume] = snapshots;
        }

        return snapshots;
    }

    /// <summary>Whether the disk has this state as the volume or as a replica. A user's snapshot is neither.</summary>
    public bool Offers(Content content) =>
        Volumes.Values.Any(volume => volume.Content == content)
        || _snapshots
            .Values.SelectMany(static snapshots => snapshots)
            .Any(one => one.Value.Content == content && one.Value.IsSound && VolumeSnapshotNames.IsCopy(one.Key));

    /// <summary>Returns an image of the disk, whose snapshots count as having arrived at the given time.</summary>
    public DiskContents Copy(ClusterTime now)
    {
        DiskContents image = new();
        image.Prepared.UnionWith(Prepared);
        image.Tombstones.AddRange(Tombstones);
        foreach ((string name, StoredVolume volume) in Volumes)
        {
            image.Volumes[name] = volume;
        }

        foreach ((string volume, SortedDictionary<string, StoredSnapshot> snapshots) in _snapshots)
        {
            foreach ((string name, StoredSnapshot snapshot) in snapshots)
            {
                image.SnapshotsOf(volume)[name] = snapshot with { ArrivedAt = now };
            }
        }

        return image;
    }
}
