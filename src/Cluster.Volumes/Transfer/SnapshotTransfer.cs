using System.IO.Compression;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// The stream in which a snapshot travels between nodes: a header, the number of data bytes, and for each content file
/// that the base lacks, its difference to the base's file at the same path. The header has a marker, the id of a base
/// that both nodes have, and the <see cref="ManifestFile"/> with its length. If either node is too old for checksums,
/// it has only the id and the <see cref="Manifest"/>.
/// The stream is compressed: that costs less than to send the bytes through a manager, even if the network is fast.
/// </summary>
internal static class SnapshotTransfer
{
    /// <summary>Changed blocks lie all over the disk, so many are requested before the first is needed.</summary>
    private const int RangesAhead = 256;

    /// <summary>Stands where the older format has the id of the base.</summary>
    private static readonly Guid ChecksumsMarker = new("CLUSTER-XFER-v02"u8);

    public static void Send(
        Manifest manifest, Manifest? common, bool withChecksums, SnapshotStore shelf, Stream output, CancellationToken ct)
    {
        List<(Guid Content, List<FileRange> Ranges)> plan = [];
        foreach ((TreeEntry entry, Guid former) in Missing(manifest, common))
            plan.Add((entry.Content, ChangesOf(entry, former, shelf, ct)));

        using BinaryWriter writer = Compressing(output);
        if (withChecksums) writer.Write(ChecksumsMarker.ToByteArray());
        writer.Write((common?.Head.Id ?? Guid.Empty).ToByteArray());
        if (withChecksums)
        {
            ReadOnlyMemory<byte> bytes = ManifestFile.Encode(manifest);
            writer.Write(bytes.Length);
            writer.Write(bytes.Span);
        }
        else
        {
            manifest.Write(writer);
        }

        WriteFiles(writer, plan, shelf, ct);
    }

    public static TransferHeader ReadHeader(BinaryReader reader)
    {
        Guid first = ReadBase(reader);
        if (first != ChecksumsMarker) return new TransferHeader(first, Manifest.Read(reader), CanRepair: false);

        Guid baseId = Manifest.ReadId(reader);
        int length = reader.ReadInt32();
        Manifest.Require(length > 0 && length <= Array.MaxLength, "its manifest has an invalid length");
        byte[] bytes = new byte[length];
        reader.BaseStream.ReadExactly(bytes);
        return new TransferHeader(baseId, ManifestFile.Decode(bytes), CanRepair: true);
    }

    public static BinaryWriter Compressing(Stream output) =>
        new(new BufferedStream(new BrotliStream(output, new BrotliCompressionOptions { Quality = 0 }, leaveOpen: true), 256 << 10));

    public static BinaryReader Decompressing(Stream input) =>
        new(new BufferedStream(new BrotliStream(input, CompressionMode.Decompress), 256 << 10));

    /// <summary>Writes what <see cref="RangeReader"/> reads.</summary>
    public static void WriteFiles(
        BinaryWriter writer, List<(Guid Content, List<FileRange> Ranges)> plan, SnapshotStore shelf, CancellationToken ct)
    {
        writer.Write(plan.SelectMany(static file => file.Ranges).Sum(static range => range.IsHole ? 0 : range.Length));
        byte[] buffer = new byte[FileRanges.ChunkBytes];
        foreach ((Guid content, List<FileRange> ranges) in plan)
        {
            using SafeFileHandle file = shelf.Open(content);
            writer.Write(ranges.Count);
            for (int i = 0, ahead = 0; i < ranges.Count; i++)
            {
                for (; ahead < Math.Min(ranges.Count, i + RangesAhead); ahead++)
                    Interop.ReadAhead(
                        file, ranges[ahead].Offset, Math.Min(ranges[ahead].Length, FileRanges.ChunkBytes));
                Write(writer, file, ranges[i], buffer, ct);
            }
        }
    }

    private static List<FileRange> ChangesOf(TreeEntry entry, Guid former, SnapshotStore shelf, CancellationToken ct)
    {
        using SafeFileHandle file = shelf.Open(entry.Content);
        if (former == Guid.Empty) return FileRanges.Changes(file, null, ct);

        // A damaged base does not tell what the receiver has.
        if (shelf.Health.IsDamaged(former) || !File.Exists(shelf.PathOf(former)))
            return FileRanges.Replacing(file, new FileRange(0, entry.Size, IsHole: false));
        using SafeFileHandle before = shelf.Open(former);
        return FileRanges.Changes(file, before, ct);
    }

    private static Guid ReadBase(BinaryReader reader)
    {
        try
        {
            return Manifest.ReadId(reader);
        }
        catch (InvalidOperationException e) // how Brotli refuses a stream
        {
            throw new InvalidDataException("the other node sends a format that this version does not support", e);
        }
    }

    /// <summary>Creates the content file of an entry, with what is left of the former content in it.</summary>
    public static SafeFileHandle Create(TreeEntry entry, Guid former, SnapshotStore shelf, string work, CancellationToken ct)
    {
        string name = SnapshotStore.FileNameOf(entry.Content), path = Path.Combine(work, name);
        if (shelf.Health.IsDamaged(former)) return shelf.Salvage(entry with { Content = former }, work, entry.Content, ct);
        using SafeFileHandle? before = former == Guid.Empty ? null : shelf.Open(former);
        if (before is not null && shelf.TryTakeSpare(entry.Path, path))
        {
            using SafeFileHandle spare = Interop.OpenFile(path, writes: true);
            new SharedFile().Update(before, Interop.ExtentsOf(before)!, spare, RandomAccess.GetLength(before), isLast: true, ct);
        }
        else
        {
            using SafeFileHandle directory = Interop.OpenDirectoryPath(work), created = Interop.CreateFile(directory, name);
            if (before is not null) FileRanges.Copy(before, created, ct);
        }

        return Interop.OpenFile(path, writes: true);
    }

    private static void Write(
        BinaryWriter writer, SafeFileHandle file, FileRange range, byte[] buffer, CancellationToken ct)
    {
        writer.Write(range.Offset);
        writer.Write(range.Length);
        writer.Write(range.IsHole);
        for (long at = range.Offset; !range.IsHole && at < range.End; at += buffer.Length)
        {
            ct.ThrowIfCancellationRequested();
            int length = (int)Math.Min(buffer.Length, range.End - at);
            FileRanges.Read(file, buffer.AsSpan(0, length), at);
            writer.Write(buffer, 0, length);
        }
    }

    /// <summary>Sender and receiver derive the same list, so the stream need not name the files.</summary>
    public static IEnumerable<(TreeEntry Entry, Guid Former)> Missing(Manifest manifest, Manifest? common)
    {
        Dictionary<string, Guid> former = new(StringComparer.Ordinal);
        foreach (TreeEntry file in common?.Files ?? []) former[file.Path] = file.Content;
        HashSet<Guid> present = [.. former.Values];
        foreach (TreeEntry file in manifest.Files)
        {
            Manifest.Require(file.Content != Guid.Empty, "a file has no content");
            if (present.Add(file.Content)) yield return (file, former.GetValueOrDefault(file.Path));
        }
    }
}

/// <param name="BaseId">The snapshot to which the data are the difference, or empty.</param>
/// <param name="CanRepair">Whether the sender is new enough for a <see cref="RepairTransfer"/>.</param>
internal sealed record TransferHeader(Guid BaseId, Manifest Manifest, bool CanRepair);
