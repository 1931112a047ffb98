using Cluster.Containers;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.UnitTests.Volumes;

/// <summary>What a bad disk can do to a snapshot.</summary>
public enum Damage
{
    FlippedByte,
    Truncated,
    Missing,
    ManifestHead,
    ManifestBody,
    ManifestEnd,
}

/// <summary>Damages the snapshots of the volume db on a <see cref="SnapshotNode"/>.</summary>
internal static class SnapshotDamage
{
    public static void Inflict(this SnapshotNode node, Damage damage, string snapshot, string file)
    {
        string directory = Path.Combine(node.Pool.Snapshots, "db");
        string manifestPath = Path.Combine(directory, snapshot);
        Manifest manifest = ManifestFile.Decode(File.ReadAllBytes(manifestPath));
        TreeEntry entry = manifest.Files.Single(one => one.Name == file);
        string contentPath = Path.Combine(directory, ".contents", SnapshotStore.FileNameOf(entry.Content));
        switch (damage)
        {
            case Damage.FlippedByte:
                Flip(contentPath, entry.Size / 2);
                break;
            case Damage.Truncated:
                using (SafeFileHandle content = Interop.OpenFile(contentPath, writes: true))
                {
                    RandomAccess.SetLength(content, entry.Size - 1);
                }

                break;
            case Damage.Missing:
                File.Delete(contentPath);
                break;
            case Damage.ManifestHead:
                Flip(manifestPath, 0);
                break;
            case Damage.ManifestBody:
                Flip(manifestPath, new FileInfo(manifestPath).Length / 2);
                break;
            case Damage.ManifestEnd:
                Flip(manifestPath, new FileInfo(manifestPath).Length - 1);
                break;
        }
    }

    /// <summary>Rewrites a manifest as versions without checksums stored it.</summary>
    public static void RemoveChecksums(this SnapshotNode node, string snapshot)
    {
        string path = Path.Combine(node.Pool.Snapshots, "db", snapshot);
        Manifest manifest = ManifestFile.Decode(File.ReadAllBytes(path));
        using BinaryWriter writer = new(File.Create(path));
        manifest.Write(writer);
    }

    private static void Flip(string path, long offset)
    {
        using SafeFileHandle file = Interop.OpenFile(path, writes: true);
        byte[] one = new byte[1];
        RandomAccess.Read(file, one, offset);
        one[0] ^= 0x20;
        RandomAccess.Write(file, one, offset);
    }
}
