using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

internal static partial class Interop
{
    public const nuint MsReadOnly = 1, MsNoSetId = 2, MsNoDevices = 4, MsNoExec = 8, MsRemount = 32, MsBind = 4096, MsRecursive = 16384,
        MsPrivate = 1 << 18;

    private const int CloneNewMounts = 0x00020000, CloneWorkingDirectory = 0x00000200;
    private const int DetachLazily = 2, UnmountNoLink = 8;
    private const int NoSuchFile = 2, InvalidArgument = 22;

    private const long OpenTree = 428, MoveMount = 429, SetMountAttributes = 442;
    private const int CloneTree = 1, FromHandle = 0x4, Beneath = 0x200, WholeTree = 0x8000;

    /// <summary>
    /// Gives the calling thread its own mount namespace and working directory. The thread must exit afterwards and
    /// never return to a pool; its mounts disappear with it.
    /// </summary>
    public static void LeaveMountNamespace()
    {
        if (unshare(CloneNewMounts) != 0) throw Failure("unshare the mount namespace");
        Mount("none", "/", "", MsRecursive | MsPrivate, "");
    }

    /// <summary>Opens a mount namespace, which keeps it and its mounts alive until the handle is disposed.</summary>
    /// <param name="process">The process that is in the namespace; by default the calling thread.</param>
    public static SafeFileHandle OpenMountNamespace(string process = "thread-self")
    {
        int result = open($"/proc/{process}/ns/mnt", OpenReadOnly | OpenCloseOnExec);
        return result >= 0 ? new SafeFileHandle(result, ownsHandle: true) : throw Failure("open the mount namespace");
    }

    /// <summary>
    /// Gives the calling thread its own working directory. The thread must exit afterwards and never return to a pool.
    /// </summary>
    public static void LeaveWorkingDirectory()
    {
        if (unshare(CloneWorkingDirectory) != 0) throw Failure("unshare the working directory");
    }

    public static void Mount(string source, string target, string type, nuint flags, string data)
    {
        if (mount(source, target, type, flags, data) != 0) throw Failure($"mount {source} ({type}) at {target}");
    }

    /// <summary>
    /// Atomically replaces a file mount in another namespace with a read-only mount of a new file. The calling thread
    /// stays in that namespace, so it must exit and never return to a pool. Processes there may swap directories or
    /// create links meanwhile; therefore the directory is entered only once, and the replaced file must be on the same
    /// file system as its replacement.
    /// </summary>
    public static void ReplaceMount(SafeFileHandle mountNamespace, string source, string target)
    {
        using SafeFileHandle file = CloneMount(source, MsReadOnly | MsNoSetId | MsNoDevices);
        (uint, uint) memory = FileSystemOf(source);
        LeaveWorkingDirectory();
        if (setns(mountNamespace, CloneNewMounts) != 0) throw Failure("enter a container's mount namespace");
        ChangeDirectory(Path.GetDirectoryName(target)!);
        string name = Path.GetFileName(target);
        if (FileSystemOf(name) != memory) throw new IOException($"mount {target} in a container: something else now exists there");
        if (move_mount(MoveMount, file, "", CurrentDirectory, name, FromHandle | Beneath) == 0) Unmount(name);
        else if (move_mount(MoveMount, file, "", CurrentDirectory, name, FromHandle) != 0) // before Linux 6.5: what it covers stays until the end
            throw Failure($"mount {target} in a container");
    }

    /// <summary>
    /// Mounts an in-memory file system that is not swapped out, as far as the kernel can guarantee that: tmpfs with
    /// noswap (since Linux 6.4), or else ramfs, or else plain tmpfs.
    /// </summary>
    public static void MountMemory(string target)
    {
        const nuint flags = MsNoSetId | MsNoDevices;
        const string mode = "mode=0755";
        if (mount("tmpfs", target, "tmpfs", flags, mode + ",noswap") == 0 || mount("ramfs", target, "ramfs", flags, mode) == 0) return;
        Mount("tmpfs", target, "tmpfs", flags, mode);
    }

    /// <summary>Makes a mount read-only, and all mounts below it.</summary>
    public static void MakeReadOnly(SafeFileHandle mounted)
    {
        MountAttributes attributes = new() { Set = MsReadOnly };
        nuint size = (nuint)Marshal.SizeOf<MountAttributes>();
        if (mount_setattr(SetMountAttributes, mounted, "", EmptyPath | WholeTree, ref attributes, size) != 0) throw Failure("make a mount read-only");
    }

    /// <summary>Stops mount propagation at the target. Succeeds if nothing is mounted there.</summary>
    public static void MakePrivate(string target)
    {
        if (mount("none", target, "", MsRecursive | MsPrivate, "") == 0 || Marshal.GetLastPInvokeError() is InvalidArgument) return;
        throw Failure($"make the mount {target} private");
    }

    /// <summary>Unmounts the target. Succeeds if nothing is mounted there.</summary>
    public static void Unmount(string target)
    {
        if (umount2(target, DetachLazily | UnmountNoLink) == 0) return;
        if (Marshal.GetLastPInvokeError() is NoSuchFile or InvalidArgument) return;
        throw Failure($"unmount {target}");
    }

    /// <summary>Affects only the calling thread, once that has left the mount namespace.</summary>
    public static void ChangeDirectory(string path)
    {
        if (chdir(path) != 0) throw Failure($"change to directory {path}");
    }

    internal static IOException Failure(string operation) =>
        new($"{operation}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}", Marshal.GetLastPInvokeError());

    /// <summary>struct mount_attr. The flags that are used here have the same values as those of mount(2).</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct MountAttributes
    {
        public ulong Set;
        public ulong Clear;
        public ulong Propagation;
        public ulong UserNamespace;
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long open_tree(long number, int directory, string path, int flags);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long mount_setattr(
        long number, SafeFileHandle mount, string path, int flags, ref MountAttributes attributes, nuint size);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial long move_mount(long number, SafeFileHandle from, string fromPath, int directory, string path, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int setns(SafeFileHandle file, int kind);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mount(string source, string target, string type, nuint flags, string data);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int umount2(string target, int flags);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int chdir(string path);
}
