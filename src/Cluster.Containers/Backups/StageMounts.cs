using System.Text.RegularExpressions;
using Cluster.Containers.Spec;
using Cluster.Model.Backups;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Backups;

/// <summary>
/// Gives a restore job the directories of its stage. Their names are random, and only the caller that holds the stage
/// learns them, so a team needs no right to bind mounts for this.
/// </summary>
internal static partial class StageMounts
{
    /// <summary>Returns no mounts for any other container.</summary>
    /// <param name="volumes">The directory of the node's volumes.</param>
    /// <exception cref="RuntimeException">The stage does not exist.</exception>
    public static OciMount[] Of(ContainerSpec container, string volumes)
    {
        if (container.Labels.Get(BackupLabels.Stage) is not { } label)
        {
            return [];
        }

        if (label.Split(',') is not [var tree, var lease])
        {
            throw Gone();
        }

        return
        [
            new(BackupJobLayout.Data, "bind", Find(volumes, tree), ["rbind", "rprivate", "rw"]),
            new(BackupJobLayout.LeaseDirectory, "bind", Find(volumes, lease), ["rbind", "rprivate", "ro"]),
        ];
    }

    private static string Find(string volumes, string spare)
    {
        string path = Path.Combine(volumes, spare);
        if (!SpareName().IsMatch(spare) || !Directory.Exists(path))
        {
            throw Gone();
        }

        return Directory.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
    }

    private static RuntimeException Gone() =>
        new("the node has given up this restore: restore again", IsTemporary: false);

    [GeneratedRegex(@"\A\.spare-[0-9a-f]{32}\z")]
    private static partial Regex SpareName();
}
