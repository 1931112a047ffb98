using System.Runtime.InteropServices;

namespace Cluster.Containers;

/// <summary>File handles, by which NFS servers recognize a file after a restart. See name_to_handle_at(2).</summary>
internal static partial class Interop
{
    /// <summary>
    /// Returns a text that names the inode for as long as it exists, and no later inode with the same number. Null if
    /// the file system or a seccomp profile offers no handles. Follows links.
    /// </summary>
    public static string? FileHandleOf(string path)
    {
        const int followsLinks = 0x400;
        const int maxHandleBytes = 128;
        const int notPermitted = 1;
        const int notImplemented = 38;
        const int cannotEncode = 75;

        // struct file_handle: the length, the type, and then the bytes.
        const int headerBytes = 2 * sizeof(int);
        byte[] handle = new byte[headerBytes + maxHandleBytes];
        MemoryMarshal.Write(handle, maxHandleBytes);
        if (name_to_handle_at(CurrentDirectory, path, handle, out _, followsLinks) == 0)
        {
            return Convert.ToHexStringLower(handle, headerBytes, MemoryMarshal.Read<int>(handle));
        }

        int error = Marshal.GetLastPInvokeError();
        bool hasNoHandles = error is NotSupported or notPermitted or notImplemented or cannotEncode;
        return hasNoHandles ? null : throw Failure($"identify {path}");
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int name_to_handle_at(
        int directory,
        string path,
        [In, Out] byte[] handle,
        out int mount,
        int flags
    );
}
