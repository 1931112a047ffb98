using Cluster.Api.V1;

namespace Cluster.Dashboard.Nodes;

/// <summary>
/// Saves the form with a node's labels, one <c>key=value</c> per line. Only the user's own changes are applied, so
/// labels that others have set meanwhile stay.
/// </summary>
internal static class NodeLabelForm
{
    private const string Field = "labels";

    public static async Task<JsonNode> SaveAsync(ClusterConnection daemon, JsonObject given, CancellationToken ct)
    {
        Dictionary<string, string> before = Parse(PageActions.TextOf(given, "was") ?? "");
        Dictionary<string, string> wanted = Parse(PageActions.TextOf(given, Field) ?? "");
        await NodeChange.ApplyAsync(daemon, PageActions.Get(given, "node"), spec => Apply(spec, before, wanted), ct);
        return new JsonObject();
    }

    /// <returns>Whether the spec has changed.</returns>
    private static bool Apply(NodeSpec spec, Dictionary<string, string> before, Dictionary<string, string> wanted)
    {
        bool hasChanged = false;
        foreach (string key in before.Keys.Union(wanted.Keys, StringComparer.Ordinal))
        {
            string? oldValue = before.GetValueOrDefault(key);
            string? newValue = wanted.GetValueOrDefault(key);
            string? current = spec.Labels.GetValueOrDefault(key)?.Trim();
            if (newValue == oldValue || newValue == current)
            {
                continue;
            }

            if (current != oldValue)
            {
                throw new PageError($"another user has changed label {key}: close the form and open it again", Field);
            }

            if (newValue is null)
            {
                spec.Labels.Remove(key);
            }
            else
            {
                spec.Labels[key] = newValue;
            }

            hasChanged = true;
        }

        return hasChanged;
    }

    private static Dictionary<string, string> Parse(string text)
    {
        Dictionary<string, string> labels = new(StringComparer.Ordinal);
        foreach (
            string line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        )
        {
            string[] parts = line.Split('=', 2, StringSplitOptions.TrimEntries);
            string key = parts[0];
            if (key.Length == 0)
            {
                throw new PageError($"label '{line}' has no key: write key=value", Field);
            }

            if (!labels.TryAdd(key, parts.ElementAtOrDefault(1) ?? ""))
            {
                throw new PageError($"label {key} is listed twice: a key has one value", Field);
            }
        }

        return labels;
    }
}
