namespace Cluster.DockerFormat;

/// <summary>What has happened to a field of a spec.</summary>
public enum FieldAction
{
    /// <summary>A new spec has the value.</summary>
    Set,
    Changed,

    /// <summary>A list has a new item.</summary>
    Added,

    /// <summary>A list has lost an item.</summary>
    Removed,

    /// <summary>A list has the same items in another order.</summary>
    Reordered,
}

/// <summary>One difference between two specs.</summary>
/// <param name="Path">The field as <c>inspect</c> names it, such as <c>Mode.Replicated.Replicas</c>.</param>
/// <param name="Before">The old value or the removed item. Null if there is none.</param>
/// <param name="After">The new value or the added item. Null if there is none.</param>
public sealed record FieldChange(string Path, FieldAction Action, JsonNode? Before, JsonNode? After)
{
    public override string ToString() =>
        Action switch
        {
            FieldAction.Set => $"{Path}: {TextOf(After)}",
            FieldAction.Added => $"{Path}: + {ItemOf(After)}",
            FieldAction.Removed => $"{Path}: - {ItemOf(Before)}",
            FieldAction.Reordered => $"{Path}: in another order",
            _ => $"{Path}: {TextOf(Before)} -> {TextOf(After)}",
        };

    private static string ItemOf(JsonNode? item) => TextOf(item) is { Length: > 0 } text ? text : "\"\"";

    internal static string TextOf(JsonNode? value) =>
        value switch
        {
            null => "(not set)",
            JsonValue single when single.TryGetValue(out string? text) => text,
            _ => JsonText.Compact(value),
        };
}
