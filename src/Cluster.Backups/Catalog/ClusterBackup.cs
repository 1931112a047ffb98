using System.Globalization;
using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>
/// The restic snapshots of one run, which share its id as a tag. The state is written first and the record last, so a
/// run that was cut off has no record. The tags are a stored format.
/// </summary>
internal sealed class ClusterBackup
{
    public const string StateFile = "cluster.backup";
    public const string ImagesFile = "images.tar";
    public const string RecordFile = "backup.json";

    /// <summary>The series of the volume backups, which the jobs of single volumes never expire.</summary>
    public const string Series = "cluster";

    public const string IdTag = "backup=";
    public const string ClusterTag = "cluster=";

    private const string FileTag = "file=";
    private const string ErrorsTag = "errors=";
    private const string SnapshotsTag = "snapshots=";

    /// <param name="id">The id of the run.</param>
    /// <param name="snapshots">Its snapshots, with the state among them.</param>
    public ClusterBackup(string id, IReadOnlyList<VolumeBackup> snapshots)
    {
        Id = id;
        Snapshots = snapshots;
        State = snapshots.First(IsState);
        Images = snapshots.FirstOrDefault(static snapshot => snapshot.Tags.Contains(FileTag + ImagesFile));
        Record = snapshots.FirstOrDefault(static snapshot => snapshot.Tags.Contains(FileTag + RecordFile));
    }

    public string Id { get; }

    public IReadOnlyList<VolumeBackup> Snapshots { get; }

    public VolumeBackup State { get; }

    public VolumeBackup? Images { get; }

    public VolumeBackup? Record { get; }

    public string ClusterId => BackupTags.ValueOf(State.Tags, ClusterTag) ?? "";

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
    public static string[] TagsOf(BackupRecord record)
    {
        int images = record.Images.Count > 0 ? 1 : 0;
        int others = 1 + images + record.Volumes.Count(static volume => volume.Snapshot.Length > 0);
        return [TagOfFile(RecordFile), $"{ErrorsTag}{record.Errors.Count}", $"{SnapshotsTag}{others}"];
    }

    private static int? NumberOf(VolumeBackup snapshot, string tag) =>
        int.TryParse(BackupTags.ValueOf(snapshot.Tags, tag), CultureInfo.InvariantCulture, out int number)
            ? number
            : null;
}
