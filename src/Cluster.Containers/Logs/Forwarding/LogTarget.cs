using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>
/// The destination of a task's log lines besides the local copy, and the container details sent with each line. It is
/// stored in a file next to the log while there is something to send, so that the next process can continue.
/// </summary>
/// <param name="Driver"><c>journald</c> or <c>syslog</c>.</param>
/// <param name="Options">The driver's options from the service.</param>
/// <param name="Tag">The expanded tag.</param>
/// <param name="Fields">Additional journal fields, by their journal names.</param>
internal sealed record LogTarget(string Driver, Dictionary<string, string> Options, string Tag, Dictionary<string, string> Fields)
{
    /// <summary>The length of Docker's short container ids.</summary>
    private const int ShortIdLength = 12;

    /// <summary>Field prefixes that the journal interprets itself, or as describing another program.</summary>
    private static readonly string[] Reserved = ["MESSAGE", "PRIORITY", "SYSLOG_", "OBJECT_", "CODE_", "COREDUMP_", "UNIT", "USER_UNIT"];

    /// <param name="plan">The container's plan.</param>
    /// <param name="environment">The complete environment of its first process.</param>
    /// <param name="hostname">The node's host name.</param>
    /// <returns>Null if the lines are not forwarded.</returns>
    public static LogTarget? Of(ContainerPlan plan, IEnumerable<string> environment, string hostname)
    {
        if (plan.LogDriver is not { Name: LogDriver.Journald or LogDriver.Syslog } driver) return null;
        string id = plan.TaskId.ToString(), shortId = id[..Math.Min(ShortIdLength, id.Length)];
        string tag = LogTag.Expand(driver.Options.Get("tag") is { Length: > 0 } given ? given : LogTag.Usual, name => name switch
        {
            ".FullID" => id,
            ".Name" => plan.TaskName,
            ".ImageName" => plan.Container.Image,
            ".DaemonName" => hostname,
            _ => shortId,
        }).Value;
        tag = string.Concat(tag.Select(static letter => char.IsControl(letter) ? ' ' : letter)); // a line end would begin another message
        Dictionary<string, string> fields = new(StringComparer.Ordinal)
        {
            ["CONTAINER_ID"] = shortId,
            ["CONTAINER_ID_FULL"] = id,
            ["CONTAINER_NAME"] = plan.TaskName,
            ["CONTAINER_TAG"] = tag,
            ["IMAGE_NAME"] = plan.Container.Image,
        };
        foreach ((string name, string value) in LogDetails.Choose(driver, plan.Container.Labels, environment))
        {
            string field = JournalEntry.FieldName(name);
            if (field.Length > 0 && !Reserved.Any(own => field.StartsWith(own, StringComparison.Ordinal))) fields.TryAdd(field, value);
        }

        return new LogTarget(driver.Name, driver.Options.Items.ToDictionary(StringComparer.Ordinal), tag, fields);
    }

    /// <summary>Writes and renames the file, so that it is always complete under its final name.</summary>
    public void Write(LogDirectory directory)
    {
        File.WriteAllBytes(directory.Target + ".new", JsonSerializer.SerializeToUtf8Bytes(this, LogTargetContext.Default.LogTarget));
        File.Move(directory.Target + ".new", directory.Target, overwrite: true);
    }

    /// <summary>Returns null if there is no target, or nothing is left to send.</summary>
    public static LogTarget? Read(LogDirectory directory)
    {
        try
        {
            return File.Exists(directory.Target)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(directory.Target), LogTargetContext.Default.LogTarget)
                : null;
        }
        catch (Exception e) when (e is JsonException or IOException)
        {
            return null; // a power failure can take what was written; the lines stay here
        }
    }
}

[JsonSerializable(typeof(LogTarget))]
internal sealed partial class LogTargetContext : JsonSerializerContext;
