using Cluster.Client;

namespace Cluster.Cli.Containers.Copying;

/// <summary>Reads and sets the attributes of local files that Linux has, as far as this system has them too.</summary>
internal static class LocalFiles
{
    /// <summary>Windows has no modes. As in Docker, its files are executable, because some of them may be scripts.</summary>
    private const UnixFileMode WindowsMode = (UnixFileMode)0b111_101_101;

    private const UnixFileMode LinkMode = (UnixFileMode)0b111_111_111;

    public static UnixFileMode ModeOf(FileSystemInfo file)
    {
        if (file.LinkTarget is not null)
        {
            return LinkMode;
        }

        return OperatingSystem.IsWindows() ? WindowsMode : file.UnixFileMode;
    }

    public static void SetMode(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, mode);
        }
    }

    /// <summary>Returns null unless the file is a symbolic link.</summary>
    public static string? LinkTargetOf(FileSystemInfo file) =>
        file.LinkTarget is { } target ? SlashPath.FromLocal(target) : null;

    public static (int User, int Group) OwnerOf(string path) =>
        OperatingSystem.IsLinux() ? Interop.OwnerOf(path) : throw NoOwners();

    public static void SetOwner(string path, int user, int group)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw NoOwners();
        }

        Interop.ChangeOwner(path, user, group);
    }

    public static CliException NoOwners() => new("owners can be kept only on Linux: leave out --archive");

    /// <summary>Returns null if there is no such file. Does not follow symbolic links.</summary>
    public static Interop.FileStatus? StatusOf(string path) =>
        OperatingSystem.IsLinux() ? Interop.StatusOf(path) : PortableStatusOf(path);

    /// <summary>Returns what .NET knows on every system. Root owns the file, and a special file counts as an empty one.</summary>
    internal static Interop.FileStatus? PortableStatusOf(string path)
    {
        FileSystemInfo file = Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path);
        bool isLink = file.LinkTarget is not null;
        if (!isLink && !file.Exists)
        {
            return null;
        }

        uint type = file switch
        {
            _ when isLink => FileTypes.SymbolicLink,
            DirectoryInfo => FileTypes.Directory,
            _ => FileTypes.Regular,
        };
        DateTimeOffset modifiedAt = file.LastWriteTimeUtc;
        return new Interop.FileStatus
        {
            Mode = (ushort)(type | (uint)ModeOf(file)),
            Size = type == FileTypes.Regular ? ((FileInfo)file).Length : 0,
            ModifiedAtSeconds = modifiedAt.ToUnixTimeSeconds(),
            ModifiedAtNanoseconds = (uint)(modifiedAt.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick),
        };
    }
}
