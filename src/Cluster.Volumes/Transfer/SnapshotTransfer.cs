using System.IO.Compression;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// The stream in which a snapshot travels between nodes: the id of a base that both have, the manifest, the number of
/// data bytes, and for each content file that the base lacks, its difference to the base's file at the same path.
/// The stream is compressed: that costs less than to send the bytes through a manager, even if the network is fast.
/// </summary>
internal static class SnapshotTransfer
{
    /// <summary>Changed blocks lie all over the disk, so many are requested before the first is needed.</summary>
    private const int RangesAhead = 256;

    public static void Send(
        Manifest manifest, Manifest? common, SnapshotStore shelf, Stream output, CancellationToken ct)
    {
        List<(Guid Content, List<FileRange> Ranges)> plan = [];
        foreach ((TreeEntry entry, Guid former) in Missing(manifest, common))
        {
            using SafeFileHandle file = shelf.Open(entry.Content);
            using SafeFileHandle? before = former == Guid.Empty ? null : shelf.Open(former);
            plan.Add((entry.Content, FileRanges.Changes(file, before, ct)));
        }

        using BrotliStream compressed = new(output, new BrotliCompressionOptions { Quality = 0 }, leaveOpen: true);
        using BinaryWriter writer = new(new BufferedStream(compressed, 256 << 10));
        writer.Write((common?.Head.Id ?? Guid.Empty).ToByteArray());
        manifest.Write(writer);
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

    /// <summary>Receives the new content files into <paramref name="work"/>, and returns the manifest.</summary>
    /// <param name="input">The stream.</param>
    /// <param name="holdBase">Holds the snapshot that the sender has chosen as the base.</param>
    /// <param name="shelf">Has its content.</param>
    /// <param name="work">The directory for new content files.</param>
    /// <param name="progress">Gets the data bytes received and expected, first with none received.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static Manifest Receive(
        Stream input, Func<Guid, Manifest?> holdBase, SnapshotStore shelf, string work, Action<long, long> progress,
        CancellationToken ct)
    {
        using BinaryReader reader = new(new BufferedStream(new BrotliStream(input, CompressionMode.Decompress), 256 << 10));
        Guid baseId = ReadBase(reader);
        Manifest? common = baseId == Guid.Empty ? null : holdBase(baseId);
        Manifest.Require((common?.Head.Id ?? Guid.Empty) == baseId, "its base is no longer on this node");
        Manifest manifest = Manifest.Read(reader);
        (long done, long total) = (0, reader.ReadInt64());
        progress(done, total);
        byte[] buffer = new byte[FileRanges.ChunkBytes];
        foreach ((TreeEntry entry, Guid former) in Missing(manifest, common))
        {
            using SafeFileHandle file = Create(entry, former, shelf, work, ct);
            RandomAccess.SetLength(file, entry.Size);
            for (int count = reader.ReadInt32(); count > 0; count--)
            {
                FileRange range = new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadBoolean());
                Manifest.Require(
                    range is { Offset: >= 0, Length: > 0 } && range.Length <= entry.Size - range.Offset,
                    "a range lies outside its file");
                if (range.IsHole) FileRanges.Clear(file, range.Offset, range.Length);
                for (long at = range.Offset; !range.IsHole && at < range.End; at += buffer.Length)
                {
                    ct.ThrowIfCancellationRequested();
                    Span<byte> chunk = buffer.AsSpan(0, (int)Math.Min(buffer.Length, range.End - at));
                    reader.BaseStream.ReadExactly(chunk);
                    RandomAccess.Write(file, chunk, at);
                    if ((done + chunk.Length) / buffer.Length > done / buffer.Length)
                        progress(done + chunk.Length, total);
                    done += chunk.Length;
                }
            }
        }

        Manifest.Require(done == total && reader.BaseStream.ReadByte() < 0, "its length differs from the announced length");
        progress(done, total);
        return manifest;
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

    /// <summary>Creates the content file of an entry, with the former content in it.</summary>
    private static SafeFileHandle Create(TreeEntry entry, Guid former, SnapshotStore shelf, string work, CancellationToken ct)
    {
        string name = SnapshotStore.FileNameOf(entry.Content), path = Path.Combine(work, name);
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
    private static IEnumerable<(TreeEntry Entry, Guid Former)> Missing(Manifest manifest, Manifest? common)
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
