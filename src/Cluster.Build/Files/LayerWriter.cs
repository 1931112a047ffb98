using System.Formats.Tar;
using System.Globalization;
using Cluster.Build.Dockerfiles;

namespace Cluster.Build.Files;

/// <summary>
/// Writes a layer that copies files into an image. Targets follow the image's links, and parent directories keep the
/// attributes that they have in the image. Pure, except for reading the image.
/// </summary>
/// <param name="layer">The output archive.</param>
/// <param name="look">Describes a path in the image below. Returns null if it does not exist.</param>
internal sealed class LayerWriter(Stream layer, Func<string, ImagePlace?> look) : IDisposable
{
    private const UnixFileMode NewDirectory = (UnixFileMode)0b111_101_101;

    private readonly TarWriter _tar = new(layer, TarEntryFormat.Pax, leaveOpen: true);

    /// <summary>Maps each directory path to its real location. All of these directories have been written.</summary>
    private readonly Dictionary<string, string> _directories = new(StringComparer.Ordinal) { [""] = "" };

    /// <summary>The timestamp for directories that are in the layer only as parents.</summary>
    public required DateTimeOffset Now { get; init; }

    /// <summary>The owner for the next entries. Null keeps the files' own.</summary>
    public (int Uid, int Gid)? Owner { get; set; }

    /// <summary>The mode for copied files and directories. Null keeps their own.</summary>
    public ModeChange? Mode { get; init; }

    /// <summary>Chooses files to leave out, by their paths below the directory that is copied next.</summary>
    public Func<string, bool> Skips { get; set; } = static _ => false;

    /// <summary>Devices and pipes are left out.</summary>
    public bool SkipsDevices { get; init; }

    /// <summary>Copies a file, or the contents of a directory.</summary>
    /// <param name="files">The tree that contains the source.</param>
    /// <param name="source">The source's path in that tree.</param>
    /// <param name="target">The path in the image, without the leading slash. If it is a directory, files are copied
    /// into it.</param>
    /// <param name="isDirectory">The target is a directory, whether or not it exists.</param>
    public void Copy(ArchiveTree files, string source, string target, bool isDirectory)
    {
        if (files.IsDirectory(source))
        {
            CopyAll(files, source, target);
            return;
        }

        ImagePlace? there = look(target);
        if (isDirectory || there is { IsDirectory: true }) Write(files.Find(source)!, Join(Directory(target), NameOf(source)));
        else Write(files.Find(source)!, there is { } link ? Join(Directory(ParentOf(link.Path)), NameOf(link.Path)) : PlaceOf(target));
    }

    /// <summary>Copies all contents of a directory.</summary>
    public void CopyAll(ArchiveTree files, string source, string target)
    {
        Directory(target);
        foreach ((string path, TarEntry entry) in files.Below(source))
        {
            bool isDevice =
                entry.EntryType is TarEntryType.CharacterDevice or TarEntryType.BlockDevice or TarEntryType.Fifo;
            if (Skips(path) || (SkipsDevices && isDevice)) continue;
            if (entry.EntryType == TarEntryType.Directory) Directory(Join(target, path), entry);
            else Write(entry, PlaceOf(Join(target, path)));
        }
    }

    /// <summary>
    /// Copies a file or directory to a path below the target; the directories of that path are copied too.
    /// </summary>
    /// <param name="name">The end of <paramref name="source"/> that is kept.</param>
    public void CopyWithParents(ArchiveTree files, string source, string target, string name)
    {
        string[] parts = name.Split('/', StringSplitOptions.RemoveEmptyEntries);
        for (int count = 1; count <= parts.Length; count++)
        {
            string path = string.Join('/', parts, 0, count), there = source[..^name.Length] + path;
            if (files.IsDirectory(there)) Directory(Join(target, path), files.Find(there));
        }

        Copy(files, source, Join(target, name), isDirectory: false);
    }

    /// <summary>Writes a directory and its parents. The layer is a readable archive then, even for the root.</summary>
    public void MakeDirectory(string path)
    {
        if (path.Length > 0) Directory(path);
        else layer.Write(new byte[1024]); // the end of an archive, which the writer leaves out without an entry
    }

    public void Dispose() => _tar.Dispose();

    private string PlaceOf(string path) => Join(Directory(ParentOf(path)), NameOf(path));

    /// <summary>Ensures that a directory exists, and returns its real path.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="copied">The source entry that supplies its attributes. Null if there is none.</param>
    private string Directory(string path, TarEntry? copied = null)
    {
        if (_directories.TryGetValue(path, out string? known)) return known;
        string place = PlaceOf(path);
        ImagePlace? there = look(place) is { IsDirectory: true } found ? found : null;
        if (there is { } link && link.Path != place) return _directories[path] = Directory(link.Path, copied);
        if (_directories.TryAdd(place, place))
        {
            PaxTarEntry entry = New(TarEntryType.Directory, place + "/", copied);
            if (copied is null && there is { } kept) (entry.Mode, entry.Uid, entry.Gid) = (kept.Mode, kept.Uid, kept.Gid);
            _tar.WriteEntry(entry);
        }

        return _directories[path] = place;
    }

    private void Write(TarEntry file, string path)
    {
        TarEntryType type = file.EntryType is TarEntryType.V7RegularFile or TarEntryType.ContiguousFile ? TarEntryType.RegularFile : file.EntryType;
        PaxTarEntry entry = New(type, path, file);
        if (type == TarEntryType.SymbolicLink) entry.LinkName = file.LinkName;
        if (type is TarEntryType.CharacterDevice or TarEntryType.BlockDevice && file is PosixTarEntry device)
            (entry.DeviceMajor, entry.DeviceMinor) = (device.DeviceMajor, device.DeviceMinor);
        if (type == TarEntryType.RegularFile) entry.DataStream = ArchiveTree.Open(file);
        _tar.WriteEntry(entry);
    }

    private PaxTarEntry New(TarEntryType type, string path, TarEntry? like)
    {
        DateTimeOffset at = like?.ModificationTime ?? Now;
        string seconds = at.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        return new PaxTarEntry(type, path, [KeyValuePair.Create("atime", seconds), KeyValuePair.Create("ctime", seconds)])
        {
            ModificationTime = at,
            Mode = like is null ? NewDirectory : type == TarEntryType.SymbolicLink ? like.Mode
                : Mode?.Apply(like.Mode, type == TarEntryType.Directory) ?? like.Mode,
            Uid = Owner?.Uid ?? like?.Uid ?? 0,
            Gid = Owner?.Gid ?? like?.Gid ?? 0,
        };
    }

    private static string Join(string directory, string name) => directory.Length == 0 ? name : name.Length == 0 ? directory : $"{directory}/{name}";

    private static string ParentOf(string path) => path.LastIndexOf('/') is > 0 and var slash ? path[..slash] : "";

    private static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];
}
