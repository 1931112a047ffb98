using Cluster.Compose;

namespace Cluster.UnitTests.Compose.Fuzzing;

/// <summary>Where a file can have a value: what stands before it, and what after it.</summary>
internal sealed record Place(string Key, string Before, string After)
{
    public string With(string value) => $"{Before}{value}{After}";
}

/// <summary>
/// All places that the reader knows. It is asked itself: to a key that it does not know it answers with those that are allowed, so that a new key is
/// tried here without a word about it.
/// </summary>
internal static class Places
{
    private const int MaxDepth = 6;

    private const string Unknown = "zz", Allowed = "you can use ";

    public static readonly Place[] All = [.. Below(new Place("", "", ""), depth: 0)];

    private static IEnumerable<Place> Below(Place place, int depth)
    {
        if (depth == MaxDepth) yield break;
        foreach ((string open, string close) in new[] { ("{", "}"), ("[{", "}]"), ("{web: {", "}}") })
        {
            foreach (string key in KeysAt(place, open, close))
            {
                Place found = new(key, $"{place.Before}{open}{key}: ", close + place.After);
                yield return found;
                foreach (Place deeper in Below(found, depth + 1)) yield return deeper;
            }
        }
    }

    private static string[] KeysAt(Place place, string open, string close)
    {
        ComposeResult result = FuzzInput.Of(place.With($"{open}{Unknown}: {close}")).Read(DocumentForm.None);
        string? message = result.Errors.Select(error => error.Message)
            .FirstOrDefault(text => text.StartsWith($"unknown key '{Unknown}'", StringComparison.Ordinal));
        return message is null ? [] : message[(message.IndexOf(Allowed, StringComparison.Ordinal) + Allowed.Length)..].Split(", ");
    }
}
