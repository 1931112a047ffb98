using Cluster.Model.Objects;
using Cluster.Model.Volumes;

namespace Cluster.Model.Backups;

/// <summary>
/// The part of the cluster's repository that the job of a team may read. The managers give the job the repository's
/// credentials together with this, and the engine holds the job to it.
/// </summary>
/// <param name="Cluster">The cluster's id. Another cluster with the same repository may have a volume of the same name.</param>
public sealed record TeamShare(string Cluster, string Stack, string Volume)
{
    public const string Variable = "BACKUP_SHARE";

    /// <summary>A team's retention deletes only the backups that the team has made.</summary>
    public const string Series = "team";

    /// <summary>Begins a tag of each snapshot in a backup of the whole cluster.</summary>
    public const string ClusterTag = "cluster=";

    /// <summary>The tag of the backups that teams make. With <see cref="ClusterTag"/>, the cluster's retention would delete them.</summary>
    public string OwnTag => $"team-of={Cluster}";

    public string Setting => $"{Variable}={Cluster} {Stack} {Volume}";

    /// <summary>Reads the value of <see cref="Variable"/>. One that is malformed includes nothing.</summary>
    public static TeamShare Parse(string value) =>
        value.Split(' ') is [var cluster, var stack, var volume] ? new(cluster, stack, volume) : new("", "", "");

    /// <summary>A name can fit two stacks, so the volume's label in the backup counts too.</summary>
    public bool Includes(string volume, IReadOnlyList<string> tags)
    {
        bool isOfCluster = tags.Contains(ClusterTag + Cluster) || tags.Contains(OwnTag);
        string owner = BackupTags.Parse(tags).Labels.Get(StackRecord.Label) ?? Stack;
        return isOfCluster && volume == Volume && owner == Stack;
    }
}
