using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Copies;

/// <summary>
/// Resolves paths, given with a leading slash, below a container's root. The kernel resolves them as in the container,
/// so no link can escape.
/// </summary>
internal static class RootedPath
{
    /// <summary>Returns null if there is no such directory.</summary>
    public static SafeFileHandle? FindDirectory(SafeFileHandle root, string path) =>
        Interop.OpenInRoot(root, "." + path, Interop.OpenPath | Interop.OpenDirectory);

    /// <summary>Opens the directory, creating it and its parents if they are missing.</summary>
    public static SafeFileHandle EnsureDirectory(SafeFileHandle root, string path)
    {
        if (FindDirectory(root, path) is { } known) return known;
        int slash = path.LastIndexOf('/');
        if (slash < 0) throw new IOException("the container's root is not a directory");
        using SafeFileHandle parent = EnsureDirectory(root, path[..slash]);
        string name = path[(slash + 1)..];
        if (Interop.Look(parent, name) is null) Directory.CreateDirectory(Of(parent, name));
        return FindDirectory(root, path) ?? throw new IOException($"{path} in the container is not a directory");
    }

    /// <summary>Returns a path for calls that do not follow a link in the last component.</summary>
    public static string Of(SafeFileHandle directory, string name) => $"{Interop.PathOf(directory)}/{name}";
}
