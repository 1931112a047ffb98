using System.Text.Json;
using System.Text.Json.Serialization;
using Cluster.Containers.Wire.Containers;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;

namespace Cluster.Containers.Runtime;

/// <summary>
/// Stores the health check on the container for the next agent. It is an extension, because a test can exceed a label's
/// 4096 bytes.
/// </summary>
internal static class HealthNote
{
    private const string Key = "cluster/health";

    public static void Write(Container container, HealthCheckConfig plan)
    {
        HealthNoteDocument document = new(
            plan.Command.Items, plan.Interval.Ticks, plan.Timeout.Ticks, plan.Retries, plan.StartPeriod.Ticks, plan.StartInterval.Ticks);
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(document, HealthNoteContext.Default.HealthNoteDocument);
        container.Extensions[Key] = new Any { TypeUrl = Key, Value = UnsafeByteOperations.UnsafeWrap(json) };
    }

    /// <summary>Returns null if the container has no health check.</summary>
    public static HealthCheckConfig? Read(Container container)
    {
        if (!container.Extensions.TryGetValue(Key, out Any? note)) return null;
        HealthNoteDocument? document = JsonSerializer.Deserialize(note.Value.Span, HealthNoteContext.Default.HealthNoteDocument);
        return document is null ? null : new HealthCheckConfig
        {
            Command = document.Command.ToValueList(),
            Interval = new TimeSpan(document.Interval),
            Timeout = new TimeSpan(document.Timeout),
            Retries = document.Retries,
            StartPeriod = new TimeSpan(document.StartPeriod),
            StartInterval = new TimeSpan(document.StartInterval),
        };
    }
}

/// <summary>Times are in ticks.</summary>
internal sealed record HealthNoteDocument(
    IReadOnlyList<string> Command, long Interval, long Timeout, int Retries, long StartPeriod, long StartInterval);

[JsonSerializable(typeof(HealthNoteDocument))]
internal sealed partial class HealthNoteContext : JsonSerializerContext;
