using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

internal static partial class Interop
{
    private const uint TypeAndMode = 0x3, Owner = 0x18, BirthTime = 0x800, MountNumber = 0x1000;
    private const int CurrentDirectory = -100, EmptyPath = 0x1000, FollowNoLink = 0x100;
    private const uint SizeAndTime = 0x240;
    private const ushort TypeMask = 0xF000, CharacterDevice = 0x2000, BlockDevice = 0x6000, DirectoryType = 0x4000, RegularFile = 0x8000,
        ModeMask = 0x1FF, AllModesMask = 0xFFF;

    /// <summary>Returns null if the file does not exist or is not a device. Follows links.</summary>
    public static HostDevice? FindDevice(string path)
    {
        if (statx(CurrentDirectory, path, 0, TypeAndMode | Owner, out FileStatus status) != 0)
            return Marshal.GetLastPInvokeError() is NoSuchFile or NotADirectory ? null : throw Failure($"stat {path}");
        bool isCharacter = (status.Mode & TypeMask) == CharacterDevice;
        return isCharacter || (status.Mode & TypeMask) == BlockDevice
            ? new HostDevice(isCharacter ? "c" : "b", status.DeviceMajor, status.DeviceMinor, (uint)(status.Mode & ModeMask), status.Uid, status.Gid)
            : null;
    }

    /// <summary>Returns the type, mode and owner of the open file.</summary>
    public static (bool IsDirectory, UnixFileMode Mode, int Uid, int Gid) StatusOf(SafeFileHandle file)
    {
        if (statx((int)file.DangerousGetHandle(), "", EmptyPath, TypeAndMode | Owner, out FileStatus status) != 0) throw Failure("stat a file");
        return ((status.Mode & TypeMask) == DirectoryType, (UnixFileMode)(status.Mode & AllModesMask), (int)status.Uid, (int)status.Gid);
    }

    /// <summary>Returns whether the handle is a regular file, not a directory, device, pipe or socket.</summary>
    private static bool IsFile(SafeFileHandle file) =>
        statx((int)file.DangerousGetHandle(), "", EmptyPath, TypeAndMode, out FileStatus status) == 0 && (status.Mode & TypeMask) == RegularFile;

    /// <summary>Returns the device number of the path's file system, without following a link.</summary>
    private static (uint, uint) FileSystemOf(string path) =>
        statx(CurrentDirectory, path, FollowNoLink, TypeAndMode, out FileStatus status) == 0
            ? (status.FileSystemMajor, status.FileSystemMinor)
            : throw Failure($"stat {path}");

    /// <summary>Describes a directory entry without following a link. Null if there is none.</summary>
    public static FoundFile? Look(SafeFileHandle directory, string name)
    {
        bool isHeld = false;
        try
        {
            directory.DangerousAddRef(ref isHeld);
            if (statx((int)directory.DangerousGetHandle(), name, FollowNoLink, TypeAndMode | SizeAndTime, out FileStatus status) == 0)
            {
                return new FoundFile(status.Mode, (long)status.Size, DateTimeOffset.UnixEpoch.AddSeconds(status.ModifiedSeconds))
                {
                    IsRemoval = (status.Mode & TypeMask) == CharacterDevice && status is { DeviceMajor: 0, DeviceMinor: 0 },
                };
            }

            return Marshal.GetLastPInvokeError() is NoSuchFile or NotADirectory ? null : throw Failure($"stat {name}");
        }
        finally
        {
            if (isHeld) directory.DangerousRelease();
        }
    }

    /// <summary>
    /// Returns the file's creation time, which .NET does not provide on Linux. Null if the file system does not record
    /// it.
    /// </summary>
    public static DateTime? BirthOf(string path) =>
        statx(CurrentDirectory, path, 0, BirthTime, out FileStatus status) == 0 && (status.Known & BirthTime) != 0
            ? DateTime.UnixEpoch.AddSeconds(status.BirthSeconds)
            : null;

    /// <summary>
    /// Returns the id in /proc/self/mountinfo of the mount that contains the path. Null before Linux 5.8.
    /// </summary>
    public static ulong? MountOf(string path)
    {
        if (statx(CurrentDirectory, path, 0, MountNumber, out FileStatus status) != 0) throw Failure($"stat {path}");
        return (status.Known & MountNumber) != 0 ? status.Mount : null;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, out FileStatus status);

    /// <summary>struct statx (linux/stat.h), with only the fields that are read here.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    internal struct FileStatus
    {
        [FieldOffset(0)]
        public uint Known;

        [FieldOffset(20)]
        public uint Uid;

        [FieldOffset(24)]
        public uint Gid;

        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(40)]
        public ulong Size;

        [FieldOffset(80)]
        public long BirthSeconds;

        [FieldOffset(112)]
        public long ModifiedSeconds;

        [FieldOffset(128)]
        public uint DeviceMajor;

        [FieldOffset(132)]
        public uint DeviceMinor;

        [FieldOffset(136)]
        public uint FileSystemMajor;

        [FieldOffset(140)]
        public uint FileSystemMinor;

        [FieldOffset(144)]
        public ulong Mount;
    }
}

/// <param name="Type"><c>c</c> or <c>b</c>.</param>
/// <param name="Mode">Permission bits.</param>
internal readonly record struct HostDevice(string Type, long Major, long Minor, uint Mode, uint Uid, uint Gid);

/// <param name="Mode">The mode including the file type, as in stat(2).</param>
internal readonly record struct FoundFile(uint Mode, long Size, DateTimeOffset ModifiedAt)
{
    private const uint TypeMask = 0xF000, Directory = 0x4000, SymbolicLink = 0xA000;

    public bool IsDirectory => (Mode & TypeMask) == Directory;

    public bool IsLink => (Mode & TypeMask) == SymbolicLink;

    /// <summary>The file is an overlay whiteout: the file in the lower layers has been removed.</summary>
    public bool IsRemoval { get; init; }
}
