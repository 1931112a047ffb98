using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>Looks up the machine's user groups, and assigns files to them: getgrnam(3), chown(2).</summary>
internal static partial class UserGroups
{
    private const int KeepOwner = -1;

    /// <summary>
    /// Returns the id of a group given by name or number, or null if there is none. Not thread-safe: call it before
    /// other threads look up groups.
    /// </summary>
    public static int? Find(string name)
    {
        if (int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int number)) return number;
        nint group = getgrnam(name); // struct group: name, password, number, members
        return group == 0 ? null : Marshal.ReadInt32(group, 2 * IntPtr.Size);
    }

    /// <exception cref="IOException">The kernel rejects the change.</exception>
    public static void Give(string path, int group)
    {
        if (chown(path, KeepOwner, group) != 0)
            throw new IOException($"Cannot give {path} to group {group}: {Marshal.GetPInvokeErrorMessage(Marshal.GetLastPInvokeError())}");
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint getgrnam(string name);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int chown(string path, int owner, int group);
}
