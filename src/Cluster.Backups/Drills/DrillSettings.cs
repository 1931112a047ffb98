using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Model.Specs;

namespace Cluster.Backups.Drills;

/// <summary>What a drill checks. Its job has this as JSON in its only argument, so it is a stored format.</summary>
/// <param name="Stacks">Stacks, and services outside stacks. Empty means all.</param>
/// <param name="Skipped">The services that are not started.</param>
/// <param name="Service">The service in which the command runs, or null.</param>
/// <param name="Command">A program with its arguments, or empty.</param>
/// <param name="Backup">The id of the backup, or null for the latest.</param>
/// <param name="Timeout">How long the whole drill may take.</param>
/// <param name="StartTimeout">How long the services of a clone may take to become healthy.</param>
/// <param name="KeepFailed">How long a clone stays after a failure.</param>
internal sealed record DrillSettings(
    IReadOnlyList<string> Stacks,
    IReadOnlyList<string> Skipped,
    string? Service,
    IReadOnlyList<string> Command,
    string? Backup,
    TimeSpan Timeout,
    TimeSpan StartTimeout,
    TimeSpan KeepFailed
)
{
    public static readonly DrillSettings Default = new(
        Stacks: [],
        Skipped: [],
        Service: null,
        Command: [],
        Backup: null,
        Timeout: TimeSpan.FromHours(3),
        StartTimeout: TimeSpan.FromMinutes(5),
        KeepFailed: TimeSpan.Zero
    );

    public static DrillSettings Of(ServiceSpec job)
    {
        try
        {
            return JsonSerializer.Deserialize(
                string.Concat(job.Container.Args),
                DrillSettingsJson.Default.DrillSettings
            ) ?? throw new JsonException("they are null");
        }
        catch (JsonException e)
        {
            throw new CliException($"the arguments of job {job.Name} are not the settings of a drill: {e.Message}");
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, DrillSettingsJson.Default.DrillSettings);
}

/// <summary>A setting of a later version must not be ignored, or a drill would pass without its check.</summary>
[JsonSourceGenerationOptions(
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow
)]
[JsonSerializable(typeof(DrillSettings))]
internal sealed partial class DrillSettingsJson : JsonSerializerContext;
