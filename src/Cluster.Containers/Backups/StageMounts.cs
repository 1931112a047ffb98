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

        string spare = Path.Combine(volumes, label);
        string lease = spare + BackupJobLayout.LeaseSuffix;
        if (!SpareName().IsMatch(label) || !Directory.Exists(spare) || !Directory.Exists(lease))
        {
            throw new RuntimeException("the node has given up this restore: restore again", IsTemporary: false);
        }

        string tree = Directory.ResolveLinkTarget(spare, returnFinalTarget: true)?.FullName ?? spare;
        return
        [
            new(BackupJobLayout.Data, "bind", tree, ["rbind", "rprivate", "rw"]),
            new(BackupJobLayout.LeaseDirectory, "bind", lease, ["rbind", "rprivate", "ro"]),
        ];
    }

    [GeneratedRegex(@"\A\.spare-[0-9a-f]{32}\z")]
    private static partial Regex SpareName();
}
