using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Mounts;

/// <summary>Copies an image's directory into a volume that is mounted at that path.</summary>
internal static class ImageContent
{
    /// <summary>
    /// Also copies the directory's own owner and mode. Creates nothing if the image has no such directory.
    /// </summary>
    /// <param name="place">Names the destination in an error.</param>
    public static async Task CopyAsync(OverlayMount overlay, string mountPoint, string target, string destination, string place)
    {
        try
        {
            await ImageRoot.VisitAsync(overlay, mountPoint, root => CopyOut(root, target, destination));
        }
        catch (IOException e)
        {
            throw new RuntimeException($"the image's content at {target} cannot be copied into {place}: {e.Message}", IsTemporary: true, e);
        }
    }

    /// <summary>The source is opened inside the image's root first, so that no symlink of the image leads to a file of the host.</summary>
    private static bool CopyOut(SafeFileHandle root, string target, string destination)
    {
        using SafeFileHandle? source = Interop.OpenInRoot(root, target.TrimStart('/'), Interop.OpenReadOnly | Interop.OpenDirectory);
        if (source is null) return false;
        FileTrees.Copy(string.Create(CultureInfo.InvariantCulture, $"/proc/{Environment.ProcessId}/fd/{source.DangerousGetHandle()}"), destination);
        return true;
    }
}
