using System.Globalization;
using Cluster.Containers.Spec;
using Cluster.Model.States;

namespace Cluster.Containers.Files;

/// <summary>A file of a container, where it stands below the directory of its task's files, and where the container has it.</summary>
internal sealed record PlacedFile(string Path, string Target, ContainerFile File)
{
    /// <summary>The container has this very file, not what is in a directory under its name.</summary>
    public bool IsMountedAlone => !Path.Contains('/', StringComparison.Ordinal);
}

/// <summary>
/// Where a container's secrets and configs go. What belongs below /run/secrets is in one directory that is mounted there; each other file is
/// mounted at its place, which runc makes in the container's layer, with its parents, before it makes the root read-only. Pure.
/// </summary>
internal sealed record FileLayout(IReadOnlyList<PlacedFile> Files, IReadOnlyList<OciMount> Mounts)
{
    private const string SecretsTarget = "/run/secrets", SecretsDirectory = "secrets";
    private static readonly string[] Options = ["bind", "rprivate", "ro", "nosuid", "nodev"];

    /// <param name="files">What the container is to have.</param>
    /// <param name="directory">Of the task's files, on the host.</param>
    /// <param name="others">The container's other mounts.</param>
    public static FileLayout Of(IEnumerable<ContainerFile> files, string directory, IReadOnlyList<OciMount> others)
    {
        List<PlacedFile> placed = [];
        List<OciMount> mounts = [];
        SortedSet<string> targets = new(others.Select(mount => mount.Destination), StringComparer.Ordinal);
        foreach (ContainerFile file in files)
        {
            string target = TargetOf(file);
            if (!targets.Add(target)) throw Twice(target);
            bool isBelow = target.StartsWith(SecretsTarget + "/", StringComparison.Ordinal);
            string path = isBelow ? SecretsDirectory + target[SecretsTarget.Length..] : placed.Count.ToString(CultureInfo.InvariantCulture);
            placed.Add(new PlacedFile(path, target, file));
            if (!isBelow) mounts.Add(new OciMount(target, "bind", Path.Combine(directory, path), Options));
            else if (!mounts.Exists(mount => mount.Destination == SecretsTarget))
                mounts.Add(new OciMount(SecretsTarget, "bind", Path.Combine(directory, SecretsDirectory), Options));
        }

        if (mounts.Exists(mount => mount.Destination == SecretsTarget) && targets.Contains(SecretsTarget)) throw Twice(SecretsTarget);
        return new FileLayout(placed, mounts);
    }

    private static string TargetOf(ContainerFile file)
    {
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(file.Target, file.Kind == FileKind.Secret ? SecretsTarget : "/"));
        return target.Length > 1 ? target : throw new RuntimeException(
            $"the target '{file.Target}' of a {file.Kind.ToString().ToLowerInvariant()} is not the path of a file", IsTemporary: false);
    }

    private static RuntimeException Twice(string target) => new($"duplicate mount point: {target}", IsTemporary: false);
}
