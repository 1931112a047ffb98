namespace Cluster.Model.Parsing;

/// <summary>Suggests the name that the user may have meant after a typo.</summary>
public static class NearestName
{
    private const int LongestName = 64, MostNames = 1_000;

    /// <summary>
    /// Returns the name with the smallest edit distance, or null if that distance is too large for its length.
    /// </summary>
    public static string? Of(string typed, IEnumerable<string> names)
    {
        if (typed.Length > LongestName) return null;
        (string? name, int changes) = names.Take(MostNames).Where(name => name.Length <= LongestName)
            .Select(name => ((string?)name, Distance(typed.ToLowerInvariant(), name.ToLowerInvariant())))
            .OrderBy(found => found.Item2).ThenBy(found => found.Item1, StringComparer.Ordinal).FirstOrDefault();
        return name is not null && changes <= Math.Max(1, typed.Length / 3) ? name : null;
    }

    /// <summary>
    /// Returns the Damerau-Levenshtein distance: the number of insertions, deletions, substitutions and adjacent
    /// transpositions.
    /// </summary>
    private static int Distance(string a, string b)
    {
        int[,] changes = new int[a.Length + 1, b.Length + 1];
        for (int i = 0; i <= a.Length; i++) changes[i, 0] = i;
        for (int j = 0; j <= b.Length; j++) changes[0, j] = j;
        for (int i = 1; i <= a.Length; i++)
        {
            for (int j = 1; j <= b.Length; j++)
            {
                int least = Math.Min(changes[i - 1, j], changes[i, j - 1]) + 1;
                least = Math.Min(least, changes[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                bool isSwapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
                changes[i, j] = isSwapped ? Math.Min(least, changes[i - 2, j - 2] + 1) : least;
            }
        }

        return changes[a.Length, b.Length];
    }
}
