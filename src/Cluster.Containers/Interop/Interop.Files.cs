using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

internal static partial class Interop
{
    public const int OpenReadOnly = 0, OpenPath = 0x200000, OpenCloseOnExec = 0x80000, OpenNonBlocking = 0x800;

    /// <summary>The only flag here whose value differs between architectures.</summary>
    public static readonly int OpenDirectory = RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x4000 : 0x10000;

    private const long OpenAt2 = 437;
    private const ulong ResolveNoMagicLinks = 0x02, ResolveInRoot = 0x10;
    private const int NotADirectory = 20, NotImplemented = 38, TooManyLinks = 40, NotSupported = 95;
    private const int KeepSize = 1, PunchHole = 2;
    private const short HasInput = 1;
    private const int LockExclusively = 2, LockOrFail = 4, WouldBlock = 11;
    private const uint Modified = 0x2, OnlyOnce = 0x80000000;

    /// <summary>Returns a path to the file for calls that need one. It is valid while the handle is open.</summary>
    public static string PathOf(SafeFileHandle file) => string.Create(CultureInfo.InvariantCulture, $"/proc/self/fd/{file.DangerousGetHandle()}");

    /// <summary>
    /// Opens a path as seen by a process whose root is <paramref name="root"/>: no symlink, <c>..</c> or magic link can
    /// escape it. Returns null if there is no such file.
    /// </summary>
    public static SafeFileHandle? OpenInRoot(SafeFileHandle root, string path, int flags)
    {
        OpenHow how = new() { Flags = (ulong)(flags | OpenCloseOnExec), Resolve = ResolveInRoot | ResolveNoMagicLinks };
        long result = openat2(OpenAt2, root, path, ref how, (nuint)Marshal.SizeOf<OpenHow>());
        if (result >= 0) return new SafeFileHandle((nint)result, ownsHandle: true);
        if (Marshal.GetLastPInvokeError() is NoSuchFile or NotADirectory or TooManyLinks) return null;
        throw Failure($"open {path} inside an image");
    }

    /// <summary>
    /// Opens a regular file for reading, or returns null if there is none. Other file types are never opened: opening a
    /// device may have side effects, and root in a container can create one anywhere.
    /// </summary>
    public static SafeFileHandle? OpenContentInRoot(SafeFileHandle root, string path)
    {
        using SafeFileHandle? place = OpenInRoot(root, path, OpenPath);
        if (place is null || !IsFile(place)) return null;
        int result = open(PathOf(place), OpenReadOnly | OpenCloseOnExec);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : throw Failure($"read {path} inside an image");
    }

    public static SafeFileHandle OpenDirectoryPath(string path)
    {
        int result = open(path, OpenPath | OpenDirectory | OpenCloseOnExec);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : throw Failure($"open directory {path}");
    }

    /// <summary>Makes everything written so far to the directory's file system durable. Blocks on the disk.</summary>
    public static void SyncFileSystem(string directory)
    {
        using SafeFileHandle handle = OpenDirectoryToRead(directory);
        if (syncfs(handle) != 0) throw Failure($"sync the file system of {directory}");
    }

    /// <summary>
    /// Locks the directory as flock(1) does, until the handle is closed or the process exits. Returns null if the lock
    /// is already held.
    /// </summary>
    public static SafeFileHandle? TryLock(string directory)
    {
        SafeFileHandle handle = OpenDirectoryToRead(directory);
        if (flock(handle, LockExclusively | LockOrFail) == 0) return handle;
        bool isLocked = Marshal.GetLastPInvokeError() == WouldBlock;
        IOException failure = Failure($"lock {directory}");
        handle.Dispose();
        return isLocked ? null : throw failure;
    }

    /// <summary>Returns a directory's path with links resolved.</summary>
    public static string RealPath(string directory)
    {
        using SafeFileHandle handle = OpenDirectoryToRead(directory);
        return File.ResolveLinkTarget(PathOf(handle), returnFinalTarget: false)!.FullName;
    }

    private static SafeFileHandle OpenDirectoryToRead(string directory)
    {
        int result = open(directory, OpenReadOnly | OpenDirectory | OpenCloseOnExec);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : throw Failure($"open directory {directory}");
    }

    /// <summary>
    /// Frees the blocks of a part of a file, keeping the file's size. Returns false if that is unsupported, and null if
    /// only this attempt failed.
    /// </summary>
    public static bool? TryFreeBlocks(SafeFileHandle file, long offset, long length)
    {
        if (fallocate(file, PunchHole | KeepSize, offset, length) == 0) return true;
        return Marshal.GetLastPInvokeError() is NotImplemented or NotSupported ? false : null;
    }

    public static void ChangeOwner(SafeFileHandle file, int uid, int gid)
    {
        if (fchown(file, uid, gid) != 0) throw Failure($"change the owner of a file to {uid}:{gid}");
    }

    /// <summary>Changes the owner of the link itself.</summary>
    public static void ChangeLinkOwner(string path, int uid, int gid)
    {
        if (lchown(path, uid, gid) != 0) throw Failure($"change the owner of a link to {uid}:{gid}");
    }

    /// <summary>Creates a hard link.</summary>
    public static void Link(string existing, string path)
    {
        if (link(existing, path) != 0) throw Failure("link a file");
    }

    /// <summary>Returns null if the kernel allows this user no more inotify instances.</summary>
    public static SafeFileHandle? TryOpenWatch()
    {
        int result = inotify_init1(OpenNonBlocking | OpenCloseOnExec);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : null;
    }

    /// <summary>
    /// Watches for the next write to a file in the directory. Returns the watch descriptor, or a negative number on
    /// failure.
    /// </summary>
    public static int WatchOnce(SafeFileHandle watch, string directory) => inotify_add_watch(watch, directory, Modified | OnlyOnce);

    /// <summary>Reads pending events; see inotify(7). Returns 0 or less if there are none.</summary>
    public static int ReadWatch(SafeFileHandle watch, Span<byte> events) => (int)read(watch, events, (nuint)events.Length);

    public static void EndWatch(SafeFileHandle watch, int number) => inotify_rm_watch(watch, number);

    /// <summary>Blocks until an event arrives or the timeout expires.</summary>
    public static void WaitForWatch(SafeFileHandle watch, TimeSpan limit)
    {
        bool isHeld = false;
        try
        {
            watch.DangerousAddRef(ref isHeld);
            PollRequest request = new() { File = (int)watch.DangerousGetHandle(), Events = HasInput };
            poll(ref request, 1, (int)limit.TotalMilliseconds);
        }
        finally
        {
            if (isHeld) watch.DangerousRelease();
        }
    }

    /// <summary>Removes a directory without listing it. Returns false if it is not empty, busy or missing.</summary>
    public static bool RemoveDirectory(string path) => rmdir(path) == 0;

    [StructLayout(LayoutKind.Sequential)]
    internal struct OpenHow
    {
        public ulong Flags;
        public ulong Mode;
        public ulong Resolve;
    }

    private struct PollRequest
    {
        public int File;
        public short Events;
        public short Happened;
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long openat2(long number, SafeFileHandle directory, string path, ref OpenHow how, nuint size);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rmdir(string path);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int lchown(string path, int uid, int gid);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int link(string existing, string path);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchown(SafeFileHandle file, int uid, int gid);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int syncfs(SafeFileHandle file);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fallocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int inotify_init1(int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int inotify_add_watch(SafeFileHandle watch, string path, uint events);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int inotify_rm_watch(SafeFileHandle watch, int number);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int poll(ref PollRequest requests, nuint count, int milliseconds);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint read(SafeFileHandle file, Span<byte> target, nuint size);
}
