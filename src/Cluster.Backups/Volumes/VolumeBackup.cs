using System.Globalization;
using System.Text.Json;
using Cluster.Model.Time;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Volumes;

/// <summary>A backup in a repository. restic calls it a snapshot, and its volume a host.</summary>
internal sealed record VolumeBackup(string Id, string Volume, DateTimeOffset TakenAt, IReadOnlyList<string> Tags)
{
    private const int ShortIdLength = 8;

    public string ShortId => Id[..Math.Min(Id.Length, ShortIdLength)];

    public BackupTags About { get; } = BackupTags.Parse(Tags);

    /// <summary>False for what others have saved in the repository, which cannot be restored as a volume.</summary>
    public bool IsOfVolume { get; init; } = true;

    /// <summary><see cref="TakenAt"/> in whole seconds.</summary>
    public ClusterTime Time => ClusterTime.FromUtc(DateTimeOffset.FromUnixTimeSeconds(TakenAt.ToUnixTimeSeconds()));

    /// <summary>Reads the output of <c>restic snapshots --json</c>, and returns the oldest backup first.</summary>
    public static IReadOnlyList<VolumeBackup> ParseList(string json) =>
        [.. ReadList(json).Select(static one => one.Backup).OrderBy(static backup => backup.TakenAt)];

    /// <summary>Returns that output with only the backups that a team may read.</summary>
    public static string FilterList(string json, Model.Backups.TeamShare share)
    {
        IEnumerable<string> included =
            from one in ReadList(json)
            where one.Backup.IsOfVolume && share.Includes(one.Backup.Volume, one.Backup.Tags)
            select one.Json.ToJsonString();
        return $"[{string.Join(',', included)}]\n";
    }

    private static (JsonNode Json, VolumeBackup Backup)[] ReadList(string json)
    {
        try
        {
            JsonArray backups = JsonNode.Parse(json)?.AsArray() ?? [];
            return [.. backups.OfType<JsonNode>().Select(static node => (node, Parse(node)))];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new CliException($"cannot parse the output of restic: {e.Message}");
        }
    }

    private static VolumeBackup Parse(JsonNode backup)
    {
        DateTimeOffset time = DateTimeOffset.Parse((string?)backup["time"] ?? "", CultureInfo.InvariantCulture);
        return new VolumeBackup(
            (string?)backup["id"] ?? "",
            (string?)backup["hostname"] ?? "",
            time,
            Texts(backup["tags"])
        )
        {
            IsOfVolume = Texts(backup["paths"]) is [BackupJobLayout.Data],
        };
    }

    private static string[] Texts(JsonNode? list) =>
        [.. (list?.AsArray() ?? []).Select(static item => (string?)item ?? "")];
}
