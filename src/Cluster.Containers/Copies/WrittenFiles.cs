using Cluster.Containers.Files;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Copies;

/// <summary>
/// Lists a container's changes to its image. The kernel keeps them in the overlay's upper directory, with whiteouts for
/// removed files.
/// </summary>
/// <param name="image">The image's root.</param>
/// <param name="written">The root of the upper directory.</param>
internal sealed class WrittenFiles(SafeFileHandle image, SafeFileHandle written)
{
    /// <summary>The mount points that the runtime creates for itself.</summary>
    private static readonly string[] OfRuntime = ["/dev", "/proc", "/sys", .. EtcFiles.Places];

    /// <summary>Lists the changes, each directory before its contents.</summary>
    /// <param name="directory">The directory, with a leading slash. Empty means the root.</param>
    public IEnumerable<FileChange> In(string directory = "")
    {
        using SafeFileHandle? own = RootedPath.FindDirectory(written, directory), before = RootedPath.FindDirectory(image, directory);
        if (own is null) yield break;
        foreach (string name in Directory.EnumerateFileSystemEntries(Interop.PathOf(own)).Select(static path => Path.GetFileName(path))
            .Order(StringComparer.Ordinal))
        {
            string path = $"{directory}/{name}";
            if (OfRuntime.Contains(path, StringComparer.Ordinal) || Interop.Look(own, name) is not { } now) continue;
            FoundFile? known = before is null ? null : Interop.Look(before, name);
            FileChange[] within = now.IsDirectory ? [.. In(path)] : [];

            // Skip an unchanged directory, which exists only as the parent of written files.
            if (known is { IsDirectory: true } && now.IsDirectory && within.Length == 0 && known.Value.Mode == now.Mode) continue;
            yield return new FileChange(path, now.IsRemoval ? FileChangeKind.Removed : known is null ? FileChangeKind.Added : FileChangeKind.Changed);
            foreach (FileChange change in within) yield return change;
        }
    }
}
