using Cluster.Compose.Yaml;

namespace Cluster.Compose.Reading;

/// <summary>
/// A map with predefined keys. Reading a key marks it as allowed, and <see cref="Done"/> rejects all others, so that
/// nothing in a file is silently ignored.
/// </summary>
internal sealed class FieldMap(Field owner, IReadOnlyList<YamlEntry> entries)
{
    /// <summary>The prefix of extension keys for other tools.</summary>
    private const string Extension = "x-";

    /// <summary>The prefix of Cluster's own extension keys.</summary>
    private const string OwnExtension = "x-cluster-";

    private readonly SortedSet<string> _known = new(StringComparer.Ordinal);

    /// <summary>The map itself.</summary>
    public Field Field => owner;

    public Field this[string key]
    {
        get
        {
            _known.Add(key);
            YamlEntry? entry = entries.FirstOrDefault(e => e.Key == key);
            return entry is null ? owner.Absent(key) : owner.Of(entry);
        }
    }

    /// <param name="refused">Compose keys that the stack would depend on, each with an alternative.</param>
    /// <param name="idle">Compose keys that can safely be ignored, each with the reason.</param>
    public void Done(IReadOnlyDictionary<string, string>? refused = null, IReadOnlyDictionary<string, string>? idle = null)
    {
        foreach (YamlEntry entry in entries.Where(e => !_known.Contains(e.Key) && !IsForOthers(e.Key)))
        {
            if (refused?.GetValueOrDefault(entry.Key) is { } advice)
            {
                owner.ErrorAt(entry, $"{entry.Key} is not supported: {advice}");
                continue;
            }

            if (idle?.GetValueOrDefault(entry.Key) is { } reason)
            {
                owner.Of(entry).Warn($"this has no effect: {reason}");
                continue;
            }

            string? nearest = NearestName.Of(entry.Key, _known);
            owner.ErrorAt(entry, $"unknown key '{entry.Key}'{(nearest is null ? "" : $": did you mean {nearest}?")}; "
                + $"you can use {string.Join(", ", _known)}");
        }
    }

    private static bool IsForOthers(string key) =>
        key.StartsWith(Extension, StringComparison.Ordinal) && !key.StartsWith(OwnExtension, StringComparison.Ordinal);
}
