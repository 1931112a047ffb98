using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>getgrgid(3).</summary>
internal static partial class Interop
{
    /// <summary>Returns the name of a file's group, or null if it is root's or unknown.</summary>
    [SupportedOSPlatform("linux")]
    public static string? GroupOf(string path)
    {
        if (statx(CurrentDirectory, path, 0, OwnerWanted, out FileFacts facts) != 0 || facts.Group == 0) return null;
        nint group = getgrgid(facts.Group); // struct group, which begins with the name
        return group == 0 ? null : Marshal.PtrToStringUTF8(Marshal.ReadIntPtr(group));
    }

    [LibraryImport("libc")]
    [SupportedOSPlatform("linux")]
    private static partial nint getgrgid(uint number);
}
