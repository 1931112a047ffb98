using System.Numerics;
using Cluster.Volumes.Checksums;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// Repairs content files from another node. Both nodes divide a file into parts and sum them, and the sender sends
/// the parts that differ, in the format of <see cref="SnapshotTransfer"/> but without a header.
/// </summary>
internal static class RepairTransfer
{
    private const long MaxParts = 1024;

    /// <summary>Stands for a part that the disk does not return.</summary>
    private const ulong Unreadable = ulong.MaxValue;

    public static RepairRequest Describe(TreeEntry entry, SafeFileHandle file, CancellationToken ct)
    {
        List<ulong> sums = [];
        foreach (FileRange part in PartsOf(entry.Size))
        {
            try
            {
                sums.Add(ContentChecksum.OfRange(file, part.Offset, part.End, ct));
            }
            catch (IOException)
            {
                sums.Add(Unreadable);
            }
        }

        return new RepairRequest(entry.Content, [.. sums]);
    }

    /// <exception cref="InvalidDataException">This node's content is damaged too.</exception>
    public static void Send(
        string name,
        Manifest manifest,
        IReadOnlyList<RepairRequest> repairs,
        SnapshotStore shelf,
        Stream output,
        CancellationToken ct
    )
    {
        Dictionary<Guid, TreeEntry> files = manifest.Contents.ToDictionary(static file => file.Content);
        List<(Guid Content, List<FileRange> Ranges)> plan = [];
        List<DamagedFile> damaged = [];
        foreach (RepairRequest repair in repairs)
        {
            TreeEntry entry = files.GetValueOrDefault(repair.Content)
                ?? throw new InvalidDataException($"snapshot {name} has other files on this node");
            using SafeFileHandle file = shelf.Open(entry.Content);
            ulong[] own = Describe(entry, file, ct).Parts;
            ulong checksum = own.Aggregate(0UL, static (sum, part) => sum + part);
            if (entry.Checksum is { } expected && checksum != expected)
            {
                shelf.Health.MarkDamaged(entry.Content, DamagedFile.WrongChecksum);
                damaged.Add(new DamagedFile(entry, DamagedFile.WrongChecksum));
                continue;
            }

            IEnumerable<FileRange> differing = PartsOf(entry.Size)
                .Where((_, index) => index >= repair.Parts.Length || repair.Parts[index] != own[index]);
            plan.Add((entry.Content, [.. differing.SelectMany(part => FileRanges.Replacing(file, part))]));
        }

        if (damaged.Count > 0)
        {
            throw DamagedFile.ErrorOf(name, damaged);
        }

        using BinaryWriter writer = SnapshotTransfer.Compressing(output);
        SnapshotTransfer.WriteFiles(writer, plan, shelf, ct);
    }

    /// <summary>Patches the files in <paramref name="work"/>, in the order in which they were requested.</summary>
    public static void Receive(
        Stream input,
        IEnumerable<TreeEntry> files,
        string work,
        Action<long, long> progress,
        CancellationToken ct
    )
    {
        using BinaryReader reader = SnapshotTransfer.Decompressing(input);
        RangeReader ranges = RangeReader.Begin(reader, progress);
        foreach (TreeEntry entry in files)
        {
            string path = Path.Combine(work, SnapshotStore.FileNameOf(entry.Content));
            using SafeFileHandle file = Interop.OpenFile(path, writes: true);
            ranges.Patch(file, entry.Size, ct);
        }

        ranges.End();
    }

    private static IEnumerable<FileRange> PartsOf(long size)
    {
        long length = Math.Max(FileRanges.ChunkBytes, (long)BitOperations.RoundUpToPowerOf2((ulong)(size / MaxParts)));
        for (long at = 0; at < size; at += length)
        {
            yield return new FileRange(at, Math.Min(length, size - at), IsHole: false);
        }
    }
}
