using System.Security.Cryptography;
using System.Text;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Describes a snapshot: all names of the tree with their metadata, a directory before its entries. The bytes of each
/// regular file are in a content file, whose random id means the same bytes on every node.
/// </summary>
/// <param name="Labels">The volume's labels, for a node that creates the volume from the snapshot.</param>
internal sealed record Manifest(ManifestHead Head, Labels Labels, IReadOnlyList<TreeEntry> Entries)
{
    public const int MaxDepth = 1000;

    private const uint Magic = 0x4E53_4C43, Version = 1;
    private const int MaxTextBytes = 64 << 10;

    public static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));

    /// <summary>The entries that have a content file.</summary>
    public IEnumerable<TreeEntry> Files => Entries.Where(static entry => entry.HasContent);

    /// <summary>One entry for each content file.</summary>
    public IEnumerable<TreeEntry> Contents => Files.DistinctBy(static file => file.Content);

    public bool HasChecksums => Files.All(static file => file.Checksum is not null);

    /// <summary>Writes the part that all versions read. <see cref="ManifestFile"/> adds the rest.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(Magic);
        writer.Write(Version);
        writer.Write(Head.Id.ToByteArray());
        writer.Write(Head.TakenAt.UtcTicks);
        writer.Write(Head.SizeBytes);
        writer.Write(Head.IsConsistent);
        WritePairs(
            writer, [.. Labels.Items.Select(static label => (RawOf(label.Key), Encoding.UTF8.GetBytes(label.Value)))]);
        writer.Write(Entries.Count);
        foreach (TreeEntry entry in Entries)
        {
            writer.Write7BitEncodedInt(entry.Depth);
            WriteBytes(writer, Encoding.Latin1.GetBytes(entry.Name));
            writer.Write7BitEncodedInt(entry.LinkTo);
            foreach (uint number in (uint[])[entry.Mode, entry.Uid, entry.Gid, entry.DeviceMajor, entry.DeviceMinor])
                writer.Write7BitEncodedInt((int)number);
            foreach (FileTime time in (FileTime[])[entry.Accessed, entry.Modified])
            {
                writer.Write7BitEncodedInt64(time.Seconds);
                writer.Write(time.Nanoseconds);
            }

            writer.Write7BitEncodedInt64(entry.Size);
            writer.Write(entry.Content.ToByteArray());
            WriteBytes(writer, Encoding.Latin1.GetBytes(entry.Target));
            WritePairs(writer, entry.Attributes);
        }
    }

    public static ManifestHead ReadHead(BinaryReader reader)
    {
        if (reader.ReadUInt32() != Magic || reader.ReadUInt32() != Version)
            throw new InvalidDataException("the snapshot has a format that this version does not support");
        (Guid id, long ticks) = (ReadId(reader), reader.ReadInt64());
        Require(ticks >= 0 && ticks <= DateTime.MaxValue.Ticks, "its time is not valid");
        return new ManifestHead(id, new DateTimeOffset(ticks, TimeSpan.Zero), reader.ReadInt64(), reader.ReadBoolean());
    }

    /// <summary>Accepts only a tree in which every name lies in one of its own directories.</summary>
    /// <exception cref="InvalidDataException">The manifest is damaged.</exception>
    public static Manifest Read(BinaryReader reader)
    {
        ManifestHead head = ReadHead(reader);
        Labels labels = ReadLabels(reader);
        List<TreeEntry> entries = [];
        List<string> directories = [];
        for (int count = reader.ReadInt32(); entries.Count < count;)
        {
            int depth = reader.Read7BitEncodedInt();
            string name = Encoding.Latin1.GetString(ReadBytes(reader));
            Require(entries.Count == 0 ? depth == 0 && name == "." : IsName(name), "a name is not valid");
            Require(entries.Count == 0 || (depth > 0 && depth <= directories.Count), "a name is in no directory");
            Require(depth <= MaxDepth, "it is nested too deeply");
            directories.RemoveRange(depth, directories.Count - depth);
            TreeEntry entry = ReadEntry(reader, depth, name, depth == 0 ? name : $"{directories[^1]}/{name}");
            Require(entry.Size >= 0 && (depth > 0 || entry.IsDirectory), "a file is not valid");
            Require(entry.LinkTo >= 0 && (entry.LinkTo == 0 || (entry.LinkTo < entries.Count && !entry.IsDirectory
                && entries[entry.LinkTo].Mode == entry.Mode)), "a hard link is not valid");
            if (entry.IsDirectory) directories.Add(entry.Path);
            entries.Add(entry);
        }

        Require(entries.Count > 0, "it has no root");
        return new Manifest(head, labels, entries);
    }

    /// <summary>Reads what follows the head.</summary>
    public static Labels ReadLabels(BinaryReader reader) => Labels.From(ReadPairs(reader).Select(static pair => KeyValuePair.Create(
        Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(pair.Name)), Encoding.UTF8.GetString(pair.Value))));

    public static Guid ReadId(BinaryReader reader) =>
        reader.ReadBytes(16) is { Length: 16 } bytes ? new Guid(bytes) : throw new EndOfStreamException();

    public static void Require(bool holds, string reason)
    {
        if (!holds) throw new InvalidDataException($"the snapshot is damaged: {reason}");
    }

    private static TreeEntry ReadEntry(BinaryReader reader, int depth, string name, string path) =>
        new(depth, name, path)
    {
        LinkTo = reader.Read7BitEncodedInt(),
        Mode = (uint)reader.Read7BitEncodedInt(),
        Uid = (uint)reader.Read7BitEncodedInt(),
        Gid = (uint)reader.Read7BitEncodedInt(),
        DeviceMajor = (uint)reader.Read7BitEncodedInt(),
        DeviceMinor = (uint)reader.Read7BitEncodedInt(),
        Accessed = new FileTime(reader.Read7BitEncodedInt64(), reader.ReadUInt32()),
        Modified = new FileTime(reader.Read7BitEncodedInt64(), reader.ReadUInt32()),
        Size = reader.Read7BitEncodedInt64(),
        Content = ReadId(reader),
        Target = Encoding.Latin1.GetString(ReadBytes(reader)),
        Attributes = ReadPairs(reader),
    };

    public static bool IsName(string name) =>
        name is not ("" or "." or "..") && name.Length <= 255 && name.AsSpan().IndexOfAny('/', '\0') < 0;

    private static string RawOf(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    private static void WritePairs(BinaryWriter writer, IReadOnlyList<(string Name, byte[] Value)> pairs)
    {
        writer.Write7BitEncodedInt(pairs.Count);
        foreach ((string name, byte[] value) in pairs)
        {
            WriteBytes(writer, Encoding.Latin1.GetBytes(name));
            WriteBytes(writer, value);
        }
    }

    private static List<(string Name, byte[] Value)> ReadPairs(BinaryReader reader)
    {
        List<(string, byte[])> pairs = [];
        for (int count = reader.Read7BitEncodedInt(); pairs.Count < count;)
            pairs.Add((Encoding.Latin1.GetString(ReadBytes(reader)), ReadBytes(reader)));
        return pairs;
    }

    private static void WriteBytes(BinaryWriter writer, byte[] bytes)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        writer.Write(bytes);
    }

    private static byte[] ReadBytes(BinaryReader reader)
    {
        int length = reader.Read7BitEncodedInt();
        Require(length is >= 0 and <= MaxTextBytes, "a text is too long");
        return reader.ReadBytes(length) is var bytes && bytes.Length == length
            ? bytes
            : throw new EndOfStreamException();
    }
}

/// <param name="Id">Tells snapshots apart that people have given the same name on different nodes.</param>
internal sealed record ManifestHead(Guid Id, DateTimeOffset TakenAt, long SizeBytes, bool IsConsistent)
{
    /// <summary>Set by <see cref="SnapshotStore.List"/> if a check has found damage. It is not stored.</summary>
    public bool IsDamaged { get; init; }
}

/// <summary>One name in a tree. Names and targets are raw, as in <see cref="Interop.ListNames"/>.</summary>
/// <param name="Depth">0 for the root, whose name is a dot.</param>
/// <param name="Path">The names from the root on, joined by slashes.</param>
internal sealed record TreeEntry(int Depth, string Name, string Path)
{
    public const uint TypeMask = 0xF000, DirectoryType = 0x4000, FileType = 0x8000, LinkType = 0xA000;

    /// <summary>The index of an earlier entry that is the same inode, or 0.</summary>
    public int LinkTo { get; init; }

    public uint Mode { get; init; }

    public uint Uid { get; init; }

    public uint Gid { get; init; }

    public uint DeviceMajor { get; init; }

    public uint DeviceMinor { get; init; }

    public FileTime Accessed { get; init; }

    public FileTime Modified { get; init; }

    public long Size { get; init; }

    public Guid Content { get; init; }

    /// <summary>See <see cref="Checksums.ContentChecksum"/>. Null in the snapshots of older versions.</summary>
    public ulong? Checksum { get; init; }

    public InodeFlags Flags { get; init; }

    /// <summary>Whether the file had disk space for its whole length.</summary>
    public bool IsAllocated { get; init; }

    public string Target { get; init; } = "";

    public IReadOnlyList<(string Name, byte[] Value)> Attributes { get; init; } = [];

    public bool IsDirectory => (Mode & TypeMask) == DirectoryType;

    public bool IsFile => (Mode & TypeMask) == FileType;

    public bool HasContent => IsFile && LinkTo == 0;

    public bool IsSymbolicLink => (Mode & TypeMask) == LinkType;
}
