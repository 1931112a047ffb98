using Cluster.Build.Files;
using Cluster.Containers.Copies;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Build.Mounts;

/// <summary>The runtime creates missing mount points in the container's files. They must not reach the layer.</summary>
internal static class MountPoints
{
    /// <summary>The real paths that the image lacks for these targets, each before its parent.</summary>
    public static IReadOnlyList<string> MissingIn(ImageView image, IEnumerable<string> targets)
    {
        SortedSet<string> missing = new(StringComparer.Ordinal);
        foreach (string target in targets)
        {
            string path = "";
            foreach (string part in target.Split('/', StringSplitOptions.RemoveEmptyEntries))
            {
                path = $"{path}/{part}";
                if (image.Look(path[1..]) is { } place) path = place.Path.Length > 0 ? "/" + place.Path : "";
                else missing.Add(path);
            }
        }

        return [.. missing.Reverse()];
    }

    /// <summary>Removes those paths that are still empty.</summary>
    /// <param name="written">The directory with the changes of a container that has ended.</param>
    public static void Remove(string written, IEnumerable<string> missing)
    {
        using SafeFileHandle root = Interop.OpenDirectoryPath(written);
        foreach (string path in missing)
        {
            int slash = path.LastIndexOf('/');
            string name = path[(slash + 1)..];
            using SafeFileHandle? parent = RootedPath.FindDirectory(root, path[..slash]);
            if (parent is null || Interop.Look(parent, name) is not { } found) continue;
            if (found.IsDirectory) Interop.RemoveDirectory(RootedPath.Of(parent, name));
            else if (found.Size == 0) File.Delete(RootedPath.Of(parent, name));
        }
    }
}
