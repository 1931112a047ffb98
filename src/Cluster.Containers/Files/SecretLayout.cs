using System.Globalization;
using Cluster.Containers.Spec;
using Cluster.Model.States;

namespace Cluster.Containers.Files;

/// <summary>
/// A secret or config, with its path below the task's secrets directory and its target in the container.
/// </summary>
internal sealed record PlacedSecret(string Path, string Target, ContainerSecret Secret)
{
    /// <summary>The file is bind-mounted on its own, rather than being part of a mounted directory.</summary>
    public bool IsMountedAlone => !Path.Contains('/', StringComparison.Ordinal);
}

/// <summary>
/// Lays out a container's secrets and configs. Those below /run/secrets share one directory that is mounted there.
/// Every other file is mounted at its target, which runc creates in the container's layer, with its parents, before it
/// makes the root read-only. Pure.
/// </summary>
internal sealed record SecretLayout(IReadOnlyList<PlacedSecret> Secrets, IReadOnlyList<OciMount> Mounts)
{
    private const string SecretsTarget = "/run/secrets", SecretsDirectory = "secrets";
    private static readonly string[] Options = ["bind", "rprivate", "ro", "nosuid", "nodev"];

    /// <summary>The secrets that are environment variables. They have no file in the container.</summary>
    public IReadOnlyList<ContainerSecret> Variables { get; private init; } = [];

    /// <param name="files">The container's secrets and configs.</param>
    /// <param name="directory">The task's secrets directory on the host.</param>
    /// <param name="others">The container's other mounts.</param>
    public static SecretLayout Of(IEnumerable<ContainerSecret> files, string directory, IReadOnlyList<OciMount> others)
    {
        List<PlacedSecret> placed = [];
        List<OciMount> mounts = [];
        List<ContainerSecret> variables = [];
        SortedSet<string> targets = new(others.Select(mount => mount.Destination), StringComparer.Ordinal);
        foreach (ContainerSecret file in files)
        {
            if (file.Variable.Length > 0)
            {
                variables.Add(file);
                continue;
            }

            string target = TargetOf(file);
            if (!targets.Add(target)) throw Twice(target);
            bool isBelow = target.StartsWith(SecretsTarget + "/", StringComparison.Ordinal);
            string path = isBelow ? SecretsDirectory + target[SecretsTarget.Length..] : placed.Count.ToString(CultureInfo.InvariantCulture);
            placed.Add(new PlacedSecret(path, target, file));
            if (!isBelow) mounts.Add(new OciMount(target, "bind", Path.Combine(directory, path), Options));
            else if (!mounts.Exists(mount => mount.Destination == SecretsTarget))
                mounts.Add(new OciMount(SecretsTarget, "bind", Path.Combine(directory, SecretsDirectory), Options));
        }

        if (mounts.Exists(mount => mount.Destination == SecretsTarget) && targets.Contains(SecretsTarget)) throw Twice(SecretsTarget);
        return new SecretLayout(placed, mounts) { Variables = variables };
    }

    private static string TargetOf(ContainerSecret file)
    {
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(file.Target, file.Kind == SecretKind.Secret ? SecretsTarget : "/"));
        return target.Length > 1 ? target : throw new RuntimeException(
            $"the target '{file.Target}' of a {file.Kind.ToString().ToLowerInvariant()} is not the path of a file", IsTemporary: false);
    }

    private static RuntimeException Twice(string target) => new($"duplicate mount point: {target}", IsTemporary: false);
}
