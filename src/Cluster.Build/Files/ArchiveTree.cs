using System.Formats.Tar;
using Cluster.Containers.Archives;
using Cluster.Containers.Images;
using Cluster.Model;
using Cluster.Model.Parsing;

namespace Cluster.Build.Files;

/// <summary>
/// Indexes the files of a tar archive by path, such as <c>app/main.c</c>. The files are never extracted on this
/// machine, so no name or link can point outside the archive. The archive's disk space is freed when the process exits,
/// however it exits.
/// </summary>
internal sealed class ArchiveTree : IDisposable
{
    private const int MostLinks = 40, HeaderBytes = 512, MagicAt = 257;
    private const UnixFileMode UsualMode = (UnixFileMode)0b111_101_101;

    private readonly SortedDictionary<string, TarEntry> _entries = new(StringComparer.Ordinal);
    private readonly Stream? _owned;

    private ArchiveTree(Stream? owned) => _owned = owned;

    /// <summary>Reads a plain or compressed tar archive. Returns null if the content is not one.</summary>
    /// <param name="content">The content, which is read from its beginning.</param>
    /// <param name="directory">The directory in which compressed archives are decompressed.</param>
    /// <param name="isOwned">The stream is disposed with the tree.</param>
    public static ArchiveTree? TryRead(Stream content, string directory, bool isOwned)
    {
        Span<byte> start = stackalloc byte[PackedArchive.MagicBytes];
        content.Position = 0;
        content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        content.Position = 0;
        if (PackedArchive.FormatOf(start) is not { } format) return TryReadPlain(content, isOwned);

        FileStream unpacked = TemporaryFile.Open(directory);
        ArchiveTree? tree = null;
        try
        {
            using (isOwned ? content : null) PackedArchive.Unpack(format, content, unpacked, DiskBudget.Of(directory));
            return tree = TryReadPlain(unpacked, isOwned: true); // packed once: there are files that unpack to themselves
        }
        catch (InvalidDataException e)
        {
            throw new RuntimeException($"not a readable archive: {e.Message}", IsTemporary: false, e);
        }
        finally
        {
            if (tree is null) unpacked.Dispose();
        }
    }

    /// <summary>A tree of one file, which owns the stream.</summary>
    public static ArchiveTree OfFile(string name, Stream content, UnixFileMode mode, DateTimeOffset modifiedAt)
    {
        ArchiveTree tree = new(content);
        tree._entries[name] = new PaxTarEntry(TarEntryType.RegularFile, name)
        {
            DataStream = content, Mode = mode,
            ModificationTime = modifiedAt < DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : modifiedAt,
        };
        return tree;
    }

    /// <summary>Whether a path leads to a file or a directory.</summary>
    public bool Has(string path) => Resolve(path) is not null;

    /// <summary>Returns the entry's content from its beginning, or null if it is not a file.</summary>
    public static Stream? Open(TarEntry? entry)
    {
        if (entry?.DataStream is { } content) content.Position = 0;
        return entry?.DataStream;
    }

    /// <summary>A directory is kept as long as anything in it is kept.</summary>
    public void Remove(Func<string, bool> isUnwanted)
    {
        HashSet<string> kept = new(StringComparer.Ordinal);
        foreach (string path in _entries.Keys.Reverse().ToArray())
        {
            if (!kept.Contains(path) && isUnwanted(path)) _entries.Remove(path);
            else if (path.LastIndexOf('/') is > 0 and var end) kept.Add(path[..end]);
        }
    }

    /// <summary>Returns the entry at the path, following links if they resolve. Null if there is none.</summary>
    public TarEntry? Find(string path) => _entries.GetValueOrDefault(Resolve(path) ?? path);

    /// <summary>Returns the paths that match a pattern or a plain path.</summary>
    public IReadOnlyList<string> Match(string pattern)
    {
        if (!PathPattern.IsIn(pattern)) return Resolve(pattern) is null ? [] : [pattern];
        System.Text.RegularExpressions.Regex regex = PathPattern.Parse(pattern).OrReject();
        return [.. _entries.Keys.Where(path => regex.IsMatch(path))];
    }

    /// <summary>
    /// Returns a directory's contents with relative paths, parents first. Empty if the path is not a directory.
    /// </summary>
    public IEnumerable<(string Path, TarEntry Entry)> Below(string path)
    {
        string prefix = Resolve(path) is { Length: > 0 } real ? real + "/" : "";
        return _entries.Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(entry => (entry.Key[prefix.Length..], entry.Value));
    }

    /// <summary>Returns whether the path is a directory, following links.</summary>
    public bool IsDirectory(string path) => Resolve(path) is { } real && (real.Length == 0 || _entries[real].EntryType == TarEntryType.Directory);

    public void Dispose() => _owned?.Dispose();

    private static ArchiveTree? TryReadPlain(Stream content, bool isOwned)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        content.Position = 0;
        int count = content.ReadAtLeast(header, HeaderBytes, throwOnEndOfStream: false);
        content.Position = 0;
        return count == HeaderBytes && header[MagicAt..].StartsWith("ustar"u8) ? Read(content, isOwned) : null;
    }

    private static ArchiveTree Read(Stream archive, bool isOwned)
    {
        ArchiveTree tree = new(isOwned ? archive : null);
        try
        {
            using ArchiveReader reader = new(archive);
            while (reader.Next() is { } entry) tree.Add(entry);
            return tree;
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or FormatException or ImageFormatException)
        {
            throw new RuntimeException($"not a readable tar archive: {e.Message}", IsTemporary: false, e);
        }
    }

    private void Add(TarEntry entry)
    {
        if (entry.EntryType is TarEntryType.GlobalExtendedAttributes) return;
        string[] parts = entry.Name.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(static part => part != ".").ToArray();
        if (parts.Contains("..")) throw new RuntimeException($"the archive has a file outside its root: {entry.Name}", IsTemporary: false);
        for (int i = 1; i < parts.Length; i++)
            _entries.TryAdd(string.Join('/', parts, 0, i), new PaxTarEntry(TarEntryType.Directory, "directory") { Mode = UsualMode });
        if (parts.Length == 0) return;

        // A hard link is treated as its target file, even if only one of the two is copied.
        string path = string.Join('/', parts);
        if (entry.EntryType != TarEntryType.HardLink) _entries[path] = entry;
        else if (Find(entry.LinkName) is { } same) _entries[path] = same;
    }

    private string? Resolve(string path)
    {
        Stack<string> rest = new(path.Split('/').Reverse());
        List<string> real = [];
        for (int links = 0; rest.TryPop(out string? part);)
        {
            if (part is "" or ".") continue;
            if (part == "..")
            {
                if (real.Count > 0) real.RemoveAt(real.Count - 1);
                continue;
            }

            real.Add(part);
            if (!_entries.TryGetValue(string.Join('/', real), out TarEntry? entry)) return null;
            if (entry.EntryType != TarEntryType.SymbolicLink) continue;
            if (++links > MostLinks) return null;
            if (entry.LinkName.StartsWith('/')) real.Clear();
            else real.RemoveAt(real.Count - 1);
            foreach (string next in entry.LinkName.Split('/').Reverse()) rest.Push(next);
        }

        return string.Join('/', real);
    }
}
