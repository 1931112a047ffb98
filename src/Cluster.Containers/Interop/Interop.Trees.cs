using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

/// <summary>
/// Calls that read and build directory trees without following links. Names are raw: each character stands for one
/// byte (Latin-1), so names that are not UTF-8 survive.
/// </summary>
internal static partial class Interop
{
    private const int OpenCreate = 0x40, OpenExclusively = 0x80, NoAttribute = 61, ExchangeNames = 2;
    private const uint BasicStatus = 0x7FF, OwnerMayAll = 0b111_000_000;
    private const int MostAttributeBytes = 64 << 10;

    private static readonly int OpenNoLink =
        RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x8000 : 0x20000;

    /// <summary>Lists a directory that was opened for reading and has not been listed before.</summary>
    public static List<string> ListNames(SafeFileHandle directory, byte[] buffer)
    {
        const int lengthAt = 16, nameAt = 19;
        List<string> names = [];
        for (nint filled; (filled = getdents64(directory, buffer, (nuint)buffer.Length)) != 0;)
        {
            if (filled < 0 && Marshal.GetLastPInvokeError() == NoSuchFile) break; // it was removed meanwhile
            if (filled < 0) throw Failure("list a directory");
            for (int at = 0; at < filled; at += BitConverter.ToUInt16(buffer, at + lengthAt))
            {
                Span<byte> rest = buffer.AsSpan(at + nameAt);
                string name = Encoding.Latin1.GetString(rest[..rest.IndexOf((byte)0)]);
                if (name is not ("." or "..")) names.Add(name);
            }
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    /// <summary>Describes an entry, or the handle itself if the name is empty. Null if there is none.</summary>
    public static InodeStatus? InodeOf(SafeFileHandle directory, string name)
    {
        const uint wanted = BasicStatus | MountNumber;
        const int maxNameBytes = 255;

        // This runs for each file while a snapshot pauses its containers, so it allocates nothing.
        Span<byte> raw = name.Length <= maxNameBytes ? stackalloc byte[name.Length + 1] : new byte[name.Length + 1];
        raw[Encoding.Latin1.GetBytes(name, raw)] = 0;
        if (statx_raw(directory, raw, FollowNoLink | EmptyPath, wanted, out InodeStatus status) == 0)
            return status;
        return Marshal.GetLastPInvokeError() is NoSuchFile ? null : throw Failure($"stat {Shown(name)}");
    }

    /// <summary>Describes what a link leads to, without asking a remote file system. Null if that fails.</summary>
    public static InodeStatus? InodeBehind(SafeFileHandle directory, string name)
    {
        const int dontSync = 0x4000;
        return statx_raw(directory, Raw(name), dontSync, BasicStatus | MountNumber, out InodeStatus status) == 0 ? status : null;
    }

    /// <summary>Returns null if the entry is gone, or is a link or not a directory although one was wanted.</summary>
    public static SafeFileHandle? OpenEntry(SafeFileHandle directory, string name, int flags)
    {
        int result = openat(directory, Raw(name), flags | OpenNoLink | OpenCloseOnExec, 0);
        if (result >= 0) return new SafeFileHandle(result, ownsHandle: true);
        bool isGone = Marshal.GetLastPInvokeError() is NoSuchFile or NotADirectory or TooManyLinks;
        return isGone ? null : throw Failure($"open {Shown(name)}");
    }

    /// <summary>Opens a file without the advisory lock that .NET takes, which a container could notice.</summary>
    public static SafeFileHandle OpenFile(string path, bool writes = false)
    {
        int result = open(path, (writes ? OpenReadWrite : OpenReadOnly) | OpenCloseOnExec);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : throw Failure($"open {path}");
    }

    public static SafeFileHandle CreateFile(SafeFileHandle directory, string name)
    {
        const int flags = OpenReadWrite | OpenCreate | OpenExclusively | OpenCloseOnExec;
        int result = openat(directory, Raw(name), flags, OwnersOnly);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : throw Failure($"create {Shown(name)}");
    }

    public static void CreateDirectory(SafeFileHandle directory, string name) =>
        Check(mkdirat(directory, Raw(name), OwnerMayAll), "create", name);

    public static void CreateSpecialFile(SafeFileHandle directory, string name, uint mode, uint major, uint minor)
    {
        ulong device = ((major & 0xFFFFF000UL) << 32) | ((major & 0xFFFUL) << 8)
            | ((minor & 0xFFFFFF00UL) << 12) | (minor & 0xFFUL);
        long number = RuntimeInformation.ProcessArchitecture is Architecture.Arm64 ? 33 : 259; // glibc: only since 2.33
        Check((int)mknodat(number, directory, Raw(name), mode, device), "create", name);
    }

    public static void CreateSymbolicLink(SafeFileHandle directory, string name, string target) =>
        Check(symlinkat(Raw(target), directory, Raw(name)), "create", name);

    public static void CreateHardLink(SafeFileHandle root, string existing, SafeFileHandle directory, string name) =>
        Check(linkat(root, Raw(existing), directory, Raw(name), 0), "link", name);

    public static void Unlink(SafeFileHandle directory, string name) =>
        Check(unlinkat(directory, Raw(name), 0), "remove", name);

    /// <summary>Reads the target of a link that was opened as a path.</summary>
    public static string TargetOf(SafeFileHandle link, byte[] buffer)
    {
        nint length = readlinkat(link, Raw(""), buffer, (nuint)buffer.Length);
        return length >= 0 ? Encoding.Latin1.GetString(buffer, 0, (int)length) : throw Failure("read a link");
    }

    /// <summary>Reads the extended attributes of an entry; "." is the directory itself.</summary>
    public static List<(string Name, byte[] Value)> AttributesOf(SafeFileHandle directory, string name, byte[] buffer)
    {
        byte[] path = Raw($"{PathOf(directory)}/{name}");
        nint length = llistxattr(path, buffer, MostAttributeBytes);
        if (length < 0 && Marshal.GetLastPInvokeError() is NotSupported or NoSuchFile) return [];
        if (length < 0) throw Failure($"list the attributes of {Shown(name)}");
        List<(string, byte[])> attributes = [];
        string keys = Encoding.Latin1.GetString(buffer, 0, (int)length);
        foreach (string key in keys.Split('\0', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal))
        {
            nint size = lgetxattr(path, Raw(key), buffer, MostAttributeBytes);
            if (size >= 0) attributes.Add((key, buffer[..(int)size]));
            else if (Marshal.GetLastPInvokeError() is not (NoAttribute or NoSuchFile)) throw Failure($"read {key}");
        }

        return attributes;
    }

    public static void SetAttribute(SafeFileHandle directory, string name, string key, byte[] value) => Check(
        lsetxattr(Raw($"{PathOf(directory)}/{name}"), Raw(key), value, (nuint)value.Length, 0), $"set {key} of", name);

    public static void SetOwner(SafeFileHandle directory, string name, uint uid, uint gid) =>
        Check(fchownat(directory, Raw(name), uid, gid, FollowNoLink), "set the owner of", name);

    /// <summary>The entry must not be a link.</summary>
    public static void SetMode(SafeFileHandle directory, string name, uint mode) =>
        Check(fchmodat(directory, Raw(name), mode & 0xFFF, 0), "set the mode of", name);

    public static void SetTimes(SafeFileHandle directory, string name, FileTime accessed, FileTime modified) => Check(
        utimensat(
            directory, Raw(name), [accessed.Seconds, accessed.Nanoseconds, modified.Seconds, modified.Nanoseconds],
            FollowNoLink),
        "set the times of", name);

    /// <summary>Atomically swaps two entries of one file system, whatever their types.</summary>
    public static void Exchange(string one, string other) =>
        Check(renameat2(CurrentDirectory, one, CurrentDirectory, other, ExchangeNames), "replace", other);

    /// <summary>Renames an entry of any type, and does not follow a link.</summary>
    public static void Rename(string from, string to) =>
        Check(renameat2(CurrentDirectory, from, CurrentDirectory, to, 0), "rename", from);

    /// <summary>Moves an entry to another directory of the same file system.</summary>
    public static void Move(SafeFileHandle from, string name, SafeFileHandle to) =>
        Check(renameat(from, Raw(name), to, Raw(name)), "move", name);

    /// <summary>Makes a file, or the entries of a directory, durable.</summary>
    public static void Sync(string path)
    {
        using SafeFileHandle file = OpenFile(path);
        Check(fsync(file), "sync", path);
    }

    private static byte[] Raw(string name) => Encoding.Latin1.GetBytes(name + '\0');

    private static string Shown(string name) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(name));

    private static void Check(int result, string operation, string name)
    {
        if (result != 0) throw Failure($"{operation} {Shown(name)}");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint getdents64(SafeFileHandle directory, Span<byte> entries, nuint size);

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static partial int statx_raw(SafeFileHandle at, ReadOnlySpan<byte> name, int flags, uint mask, out InodeStatus status);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int openat(SafeFileHandle directory, byte[] name, int flags, uint mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int mkdirat(SafeFileHandle directory, byte[] name, uint mode);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long mknodat(long number, SafeFileHandle directory, byte[] name, uint mode, ulong device);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int symlinkat(byte[] target, SafeFileHandle directory, byte[] name);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int linkat(SafeFileHandle from, byte[] existing, SafeFileHandle to, byte[] name, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int unlinkat(SafeFileHandle directory, byte[] name, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint readlinkat(SafeFileHandle directory, byte[] name, Span<byte> target, nuint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint llistxattr(byte[] path, Span<byte> names, nuint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint lgetxattr(byte[] path, byte[] name, Span<byte> value, nuint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int lsetxattr(byte[] path, byte[] name, byte[] value, nuint size, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchownat(SafeFileHandle directory, byte[] name, uint uid, uint gid, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchmodat(SafeFileHandle directory, byte[] name, uint mode, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int utimensat(SafeFileHandle directory, byte[] name, ReadOnlySpan<long> times, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int renameat2(int fromDirectory, string from, int toDirectory, string to, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fsync(SafeFileHandle file);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int renameat(SafeFileHandle from, byte[] existing, SafeFileHandle to, byte[] name);
}

/// <summary>struct statx_timestamp.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FileTime(long Seconds, uint Nanoseconds);

/// <summary>struct statx (linux/stat.h), with the fields that a snapshot keeps or compares.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal struct InodeStatus
{
    [FieldOffset(16)]
    public uint Links;

    [FieldOffset(20)]
    public uint Uid;

    [FieldOffset(24)]
    public uint Gid;

    [FieldOffset(28)]
    public ushort Mode;

    [FieldOffset(32)]
    public ulong Number;

    [FieldOffset(40)]
    public long Size;

    /// <summary>The allocated space, in units of 512 bytes.</summary>
    [FieldOffset(48)]
    public long Blocks;

    [FieldOffset(64)]
    public FileTime Accessed;

    [FieldOffset(96)]
    public FileTime Changed;

    [FieldOffset(112)]
    public FileTime Modified;

    [FieldOffset(128)]
    public uint DeviceMajor;

    [FieldOffset(132)]
    public uint DeviceMinor;

    /// <summary>The major and the minor number of the file system's device.</summary>
    [FieldOffset(136)]
    public ulong FileSystem;

    [FieldOffset(144)]
    public ulong Mount;
}
