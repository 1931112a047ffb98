using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Volumes.Pool;

namespace Cluster.Volumes.Places;

/// <summary>
/// Gives a host path restored files. They first arrive under a hidden name on the path's file system, and then take
/// its place. That name never has the former files, so a later attempt may delete it. The methods block on the disk.
/// </summary>
internal sealed class PathDelivery
{
    private const int CrossesFileSystems = 18;
    private const int NotSupported = 22;
    private const int MaxLinks = 40;

    /// <summary>A delivery gives up before it takes the last space of a disk.</summary>
    private const long MinFreeBytes = 16L << 20;

    private readonly string _suffix;
    private readonly bool _isMountPoint;
    private readonly MountedDirectory? _mounted;
    private readonly string _incoming;

    /// <param name="path">An absolute path. A link is followed, and stays.</param>
    /// <param name="keepAs">The suffix for what the path has now.</param>
    /// <param name="volumes">The directory of the node's volumes.</param>
    public PathDelivery(string path, string keepAs, string volumes)
    {
        if (!Path.IsPathRooted(path) || path.Contains('\0', StringComparison.Ordinal))
        {
            throw new InvalidDataException("the path is not absolute");
        }

        if (!VolumeStore.IsName(keepAs.TrimStart('.', '-', '_')))
        {
            throw new InvalidDataException(
                $"'{keepAs}' is not a suffix for its current files: use letters, digits, '_', '.' and '-'"
            );
        }

        _suffix = char.IsAsciiLetterOrDigit(keepAs[0]) ? "." + keepAs : keepAs;
        Target = Resolve(path, MaxLinks);
        if (HostPath.Overlap(Target, Resolve(volumes, MaxLinks)))
        {
            throw new InvalidDataException($"it overlaps {volumes}, which has the node's volumes");
        }

        HostPath? present = HostPath.Find(Target);
        if (present is { IsDirectory: false, IsFile: false })
        {
            throw new InvalidDataException("it is neither a directory nor a regular file");
        }

        List<string> mounts = present?.FindMounts() ?? [];
        if (mounts.Find(mount => mount != Target) is { } below)
        {
            throw new InvalidDataException($"another file system is mounted at {below}: unmount it first");
        }

        _isMountPoint = mounts.Count > 0;
        _mounted = _isMountPoint && present!.IsDirectory ? new MountedDirectory(Target) : null;
        _incoming = _mounted?.Incoming ?? Path.Combine(Parent, $".{Path.GetFileName(Target)}.cluster-incoming");
    }

    /// <summary>The path without links.</summary>
    public string Target { get; }

    private string Parent => Path.GetDirectoryName(Target)!;

    /// <summary>Returns the name, or the first free one with a number after it.</summary>
    public static string FreeName(string name)
    {
        string free = name;
        for (int number = 2; Path.Exists(free); number++)
        {
            free = $"{name}-{number}";
        }

        return free;
    }

    /// <summary>Moves or copies the files next to the path, durably. The path itself does not change.</summary>
    public void Receive(string source, bool isFile, CancellationToken ct)
    {
        bool isLink = isFile && new FileInfo(source).LinkTarget is not null;
        if (isLink || HostPath.Find(source) is not { } files || files.IsFile != isFile)
        {
            throw new InvalidDataException("the backup does not have the file");
        }

        if (_isMountPoint && files.IsDirectory != Directory.Exists(Target))
        {
            throw new InvalidDataException(
                $"it is a mount point, and the backup has a {(isFile ? "file" : "directory")}: unmount it first"
            );
        }

        Directory.CreateDirectory(Parent);
        DeleteIncoming();
        try
        {
            Interop.Rename(files.Path, _incoming);
        }
        catch (IOException e) when (e.HResult == CrossesFileSystems)
        {
            RequireRoom(TreeSize.Of(files, ct).UsedBytes);
            Copy(files.Path, _incoming);
        }

        Interop.SyncFileSystem(Path.GetDirectoryName(_incoming)!);
    }

    /// <summary>Gives the path the received files.</summary>
    /// <returns>Where its former files are, or null if it had none.</returns>
    public string? Commit()
    {
        string? kept = _mounted is null ? Replace() : _mounted.Replace(_suffix);
        Interop.SyncFileSystem(Parent);
        Interop.Sync(Target);
        return kept;
    }

    public void DeleteIncoming()
    {
        FileTrees.Delete(_incoming);
        if (File.Exists(_incoming))
        {
            File.Delete(_incoming);
        }
    }

    /// <summary>Naming the attributes makes cp fail if it cannot keep them.</summary>
    private static void Copy(string source, string target) =>
        SystemProgram.Run("cp", ["--archive", "--preserve=xattr", "--no-target-directory", "--", source, target]);

    /// <summary>Resolves the links of a path whose end may be missing.</summary>
    private static string Resolve(string path, int linksLeft)
    {
        if (HostPath.Find(path) is { } found)
        {
            return found.Path;
        }

        path = path.TrimEnd('/');
        string parent = Resolve(Path.GetDirectoryName(path)!, linksLeft);
        string direct = Path.GetFullPath(Path.GetFileName(path), parent);
        if (new FileInfo(direct).LinkTarget is not { } target)
        {
            return direct;
        }

        return linksLeft > 0
            ? Resolve(Path.Combine(parent, target), linksLeft - 1)
            : throw new InvalidDataException("its links form a loop");
    }

    private void RequireRoom(long bytes)
    {
        long free = new DriveInfo(Path.GetDirectoryName(_incoming)!).AvailableFreeSpace;
        if (free < bytes + MinFreeBytes)
        {
            throw new IOException(
                $"its disk is too full: {(bytes + MinFreeBytes) >> 20} MiB are needed beside the current files, and {free >> 20} MiB are free"
            );
        }
    }

    private string? Replace()
    {
        bool isEmpty = VolumeStore.IsEmpty(Target) && Directory.Exists(_incoming);
        if (isEmpty || !Path.Exists(Target))
        {
            Interop.Rename(_incoming, Target);
            return null;
        }

        string kept = FreeName(Target + _suffix);
        if (_isMountPoint)
        {
            // A mounted file can only be overwritten.
            Copy(Target, kept);
            Interop.SyncFileSystem(Parent);
            Copy(_incoming, Target);
            return kept;
        }

        Swap(kept);
        return kept;
    }

    /// <summary>The new files first take the name for the former ones, so that one exchange completes the delivery.</summary>
    private void Swap(string kept)
    {
        Interop.Rename(_incoming, kept);
        Interop.Sync(Parent);
        try
        {
            Interop.Exchange(kept, Target);
        }
        catch (IOException e)
        {
            Interop.Rename(kept, _incoming);
            if (e.HResult != NotSupported)
            {
                throw;
            }

            // Network file systems have no exchange.
            Interop.Rename(Target, kept);
            Interop.Rename(_incoming, Target);
        }
    }
}
