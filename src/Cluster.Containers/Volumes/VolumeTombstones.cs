using Cluster.Model.Volumes;
using Line = Cluster.Containers.Volumes.RecordLines.Line;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Remembers the volumes that users have most recently removed, so that the managers can tell a removal from a loss.
/// A missing tombstone is safe: the service then waits for a command instead of starting empty. Thread-safe.
/// </summary>
internal sealed class VolumeTombstones(string directory)
{
    public const int MaxCount = 64;

    private const string FileName = ".tombstones";

    private readonly RecordLines _files = new(directory, "cluster-volume-tombstones");
    private readonly Lock _lock = new();

    /// <summary>Returns the newest first.</summary>
    public List<HeldVolume> List()
    {
        List<HeldVolume> removed = [];
        foreach (Line line in _files.Read(FileName) ?? [])
        {
            if (VolumeIdentity.TryParse(line.Value, out VolumeIdentity identity))
            {
                removed.Add(new HeldVolume(line.Key, identity, HeldVolumeKind.Removed));
            }
        }

        return removed;
    }

    /// <summary>Returns false if the tombstone cannot be stored, as on a full disk.</summary>
    public bool TryAdd(string name, VolumeIdentity identity)
    {
        lock (_lock)
        {
            try
            {
                IEnumerable<HeldVolume> others = List().Where(other => !IsOf(other, name, identity));
                Write(others.Prepend(new HeldVolume(name, identity)).Take(MaxCount));
                return true;
            }
            catch (IOException)
            {
                return false;
            }
        }
    }

    /// <summary>Must be called before the data returns, so that a later loss does not look like that removal.</summary>
    public void Remove(string name, VolumeIdentity identity)
    {
        lock (_lock)
        {
            List<HeldVolume> removed = List();
            if (removed.RemoveAll(volume => IsOf(volume, name, identity)) > 0)
            {
                Write(removed);
            }
        }
    }

    private static bool IsOf(HeldVolume volume, string name, VolumeIdentity identity) =>
        volume.Name == name && volume.Identity.Id == identity.Id;

    private void Write(IEnumerable<HeldVolume> removed) =>
        _files.Write(FileName, _ => removed.Select(volume => new Line(volume.Name, volume.Identity.ToString())));
}
