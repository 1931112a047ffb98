using System.Text.Json;
using System.Text.Json.Serialization;

namespace Cluster.Backups.Catalog;

/// <summary>What belongs to one cluster backup. A run writes it to the repository last, as JSON.</summary>
/// <param name="Format">The version of this layout.</param>
/// <param name="Volumes">The volumes that the run had to save, also those that it could not.</param>
/// <param name="Images">The images in the run's archive.</param>
/// <param name="Errors">What failed. The backup is complete only if nothing did.</param>
internal sealed record BackupRecord(
    int Format,
    IReadOnlyList<SavedVolume> Volumes,
    IReadOnlyList<SavedImage> Images,
    IReadOnlyList<string> Errors
)
{
    public const int CurrentFormat = 1;

    public static BackupRecord Parse(ReadOnlySpan<byte> json, string backup)
    {
        BackupRecord? record;
        try
        {
            record = JsonSerializer.Deserialize(json, BackupRecordJson.Default.BackupRecord);
        }
        catch (JsonException e)
        {
            throw new CliException($"the record of backup {backup} cannot be read: {e.Message}");
        }

        return record is { Format: CurrentFormat }
            ? record
            : throw new CliException($"backup {backup} has an unknown format: use the version of Cluster that made it");
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, BackupRecordJson.Default.BackupRecord);
}

/// <param name="Name">The image's name, or empty if services know it only by its digest.</param>
/// <param name="Digest">The image's digest.</param>
internal sealed record SavedImage(string Name, string Digest);

[JsonSourceGenerationOptions(
    WriteIndented = true,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(BackupRecord))]
internal sealed partial class BackupRecordJson : JsonSerializerContext;
