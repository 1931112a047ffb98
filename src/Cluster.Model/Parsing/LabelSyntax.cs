namespace Cluster.Model.Parsing;

/// <summary>
/// Parses the values of <c>--label</c> and similar flags: <c>key=value</c>, or <c>key</c> for an empty value.
/// </summary>
public static class LabelSyntax
{
    public static Result<Labels> Parse(IEnumerable<string> entries)
    {
        Labels labels = Labels.Empty;
        foreach (string entry in entries)
        {
            int equals = entry.IndexOf('=', StringComparison.Ordinal);
            string key = (equals < 0 ? entry : entry[..equals]).Trim();
            if (key.Length == 0) return ClusterError.Invalid($"label '{entry}' has no key: write key=value");
            labels = labels.With(key, equals < 0 ? "" : entry[(equals + 1)..]);
        }

        return labels;
    }

    /// <summary>Returns the key that a flag such as <c>--label-rm</c> means: it takes <c>key</c> or <c>key=value</c>.</summary>
    /// <param name="exists">Whether a label has this key. A key from the API may itself contain an equals sign.</param>
    public static string KeyOf(string entry, Func<string, bool> exists) => exists(entry) ? entry : entry.Split('=')[0].Trim();
}
