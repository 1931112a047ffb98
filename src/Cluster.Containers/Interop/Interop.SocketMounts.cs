using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

internal static partial class Interop
{
    private const uint InodeNumber = 0x100;
    private const ushort SocketFile = 0xC000;

    /// <summary>Identifies a socket file. Returns null for any other file, and for none. Follows links.</summary>
    public static SocketIdentity? FindSocket(string path) => FindSocket(path, flags: 0);

    /// <summary>
    /// Mounts a socket in another mount namespace, in place of the socket that is mounted there. The calling thread
    /// stays in that namespace, so it must exit and never return to a pool. Processes there may create links meanwhile;
    /// therefore the directory is entered only once, and nothing but a socket is unmounted.
    /// </summary>
    /// <returns>False if this socket is already mounted there.</returns>
    public static bool RemountSocket(SafeFileHandle mountNamespace, string source, string target, bool isReadOnly)
    {
        SocketIdentity wanted = FindSocket(source) ?? throw new IOException($"{source} is not a socket");
        using SafeFileHandle clone = CloneMount(source, isReadOnly ? MsReadOnly : 0);
        LeaveWorkingDirectory();
        if (setns(mountNamespace, CloneNewMounts) != 0)
        {
            throw Failure("enter a container's mount namespace");
        }

        // runc followed a link at the target too.
        string resolved = File.ResolveLinkTarget(target, returnFinalTarget: true)?.FullName ?? target;
        ChangeDirectory(Path.GetDirectoryName(resolved)!);
        string name = Path.GetFileName(resolved);
        SocketIdentity? present = FindSocket(name, FollowNoLink);
        if (present == wanted)
        {
            return false;
        }

        // The kernel mounts nothing on top of a deleted file.
        if (present is not null)
        {
            Unmount(name);
        }

        if (move_mount(MoveMount, clone, "", CurrentDirectory, name, FromHandle) != 0)
        {
            throw Failure($"mount {target} in a container");
        }

        return true;
    }

    private static SocketIdentity? FindSocket(string path, int flags)
    {
        bool exists = statx(CurrentDirectory, path, flags, TypeAndMode | InodeNumber, out FileStatus status) == 0;
        if (!exists || (status.Mode & TypeMask) != SocketFile)
        {
            return null;
        }

        return new SocketIdentity(status.FileSystemMajor, status.FileSystemMinor, status.Inode);
    }

    /// <summary>Returns a private bind mount of the file, which is not attached anywhere yet.</summary>
    private static SafeFileHandle CloneMount(string source, nuint flags)
    {
        long result = open_tree(OpenTree, CurrentDirectory, source, CloneTree | OpenCloseOnExec);
        if (result < 0)
        {
            throw Failure($"clone the mount of {source}");
        }

        SafeFileHandle clone = new((nint)result, ownsHandle: true);
        MountAttributes attributes = new() { Set = flags, Propagation = MsPrivate };
        nuint size = (nuint)Marshal.SizeOf<MountAttributes>();
        if (mount_setattr(SetMountAttributes, clone, "", EmptyPath, ref attributes, size) == 0)
        {
            return clone;
        }

        using (clone)
        {
            throw Failure($"set the options of the mount of {source}");
        }
    }
}

internal readonly record struct SocketIdentity(uint FileSystemMajor, uint FileSystemMinor, ulong Inode);
