using System.Globalization;
using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>
/// The restic snapshots of one run, which share its id as a tag. The state is written first and the record last, so a
/// run that was cut off has no record. A run that meets a deployment writes some parts again, and the last ones count.
/// The tags are a stored format.
/// </summary>
internal sealed class ClusterBackup
{
    public const string StateFile = "cluster.backup";
    public const string ImagesFile = "images.tar";
    public const string RecordFile = "backup.json";

    /// <summary>The series of the volume backups, which the jobs of single volumes never expire.</summary>
    public const string Series = "cluster";

    public const string IdTag = "backup=";
    public const string ClusterTag = Model.Backups.TeamShare.ClusterTag;

    /// <summary>Has the <see cref="SavedVolume.Id"/> of a place that has no identity.</summary>
    public const string PlaceTag = "place=";

    /// <summary>On the state: <see cref="SavedState.Incarnation"/>.</summary>
    public const string IncarnationTag = "incarnation=";

    private const string FileTag = "file=";
    private const string ErrorsTag = "errors=";
    private const string SnapshotsTag = "snapshots=";

    /// <param name="id">The id of the run.</param>
    /// <param name="snapshots">Its snapshots, with the state among them.</param>
    public ClusterBackup(string id, IReadOnlyList<VolumeBackup> snapshots)
    {
        Id = id;
        Snapshots = snapshots;
        State = snapshots.Last(IsState);
        Images = snapshots.LastOrDefault(static snapshot => snapshot.Tags.Contains(FileTag + ImagesFile));
        Record = snapshots.FirstOrDefault(static snapshot => snapshot.Tags.Contains(FileTag + RecordFile));
    }

    public string Id { get; }

    public IReadOnlyList<VolumeBackup> Snapshots { get; }

    public VolumeBackup State { get; }

    public VolumeBackup? Images { get; }

    public VolumeBackup? Record { get; }

    public string ClusterId => BackupTags.ValueOf(State.Tags, ClusterTag) ?? "";

    /// <summary>Tells a cluster from one that was restored from it. Null if an earlier release has made the backup.</summary>
    public ulong? Incarnation =>
        ulong.TryParse(BackupTags.ValueOf(State.Tags, IncarnationTag), CultureInfo.InvariantCulture, out ulong number)
            ? number
            : null;

    public bool IsComplete => Status == "complete";

    public bool IsDamaged => Status == "damaged";

    /// <summary>complete; failed: something was not saved; unfinished; damaged: a snapshot was deleted since.</summary>
    public string Status
    {
        get
        {
            if (Record is null)
            {
                return "unfinished";
            }

            if (NumberOf(Record, ErrorsTag) != 0)
            {
                return "failed";
            }

            return Snapshots.Count > NumberOf(Record, SnapshotsTag) ? "complete" : "damaged";
        }
    }

    public static bool IsState(VolumeBackup snapshot) => snapshot.Tags.Contains(FileTag + StateFile);

    public static string TagOfFile(string file) => FileTag + file;

    /// <summary>Returns the tags that tell a list how the run has ended, so that it need not read the record.</summary>
    /// <param name="record">The run's record.</param>
    /// <param name="snapshots">The number of the run's other snapshots.</param>
    public static string[] TagsOf(BackupRecord record, int snapshots) =>
        [TagOfFile(RecordFile), $"{ErrorsTag}{record.Errors.Count}", $"{SnapshotsTag}{snapshots}"];

    /// <summary>Returns the <see cref="SavedVolume.Id"/> of a snapshot's data.</summary>
    public static string DataIdOf(VolumeBackup snapshot) =>
        BackupTags.ValueOf(snapshot.Tags, PlaceTag) ?? snapshot.About.Identity.IdText;

    private static int? NumberOf(VolumeBackup snapshot, string tag) =>
        int.TryParse(BackupTags.ValueOf(snapshot.Tags, tag), CultureInfo.InvariantCulture, out int number)
            ? number
            : null;
}
