using System.Text;

namespace Cluster.Network.Verification;

/// <summary>
/// Flattens the output of <c>nft list table</c> to one line per object, prefixed with its location: table, chain, rule.
/// It is for our own tables, where rules are shown to users in nft's words. Set elements added by packets are omitted.
/// Pure.
/// </summary>
internal static class RulesetText
{
    public static IEnumerable<string> Lines(string text)
    {
        Stack<string> places = new();
        StringBuilder statement = new();
        int open = 0;
        bool isFilledByPackets = false;
        // Newer versions of nft append remarks, such as "# count 1".
        foreach (string line in text.Split('\n').Select(static line => line.Split('#')[0].Trim()).Where(static line => line.Length > 0))
        {
            if (statement.Length == 0 && line.EndsWith(" {", StringComparison.Ordinal) && !line.Contains('=', StringComparison.Ordinal))
            {
                places.Push(line[..^2]);
                yield return Describe(places, "");
                continue;
            }

            if (statement.Length == 0 && line.Equals("}", StringComparison.Ordinal))
            {
                places.TryPop(out _);
                isFilledByPackets = false;
                continue;
            }

            // A set's elements continue over several lines, until the closing brace.
            statement.Append(statement.Length > 0 ? " " : "").Append(line);
            open += line.Count(letter => letter == '{') - line.Count(letter => letter == '}');
            if (open > 0) continue;
            string whole = statement.ToString();
            isFilledByPackets |= whole.StartsWith("flags dynamic", StringComparison.Ordinal);
            if (!isFilledByPackets || !whole.StartsWith("elements", StringComparison.Ordinal)) yield return Describe(places, whole);
            statement.Clear();
            open = 0;
        }
    }

    private static string Describe(Stack<string> places, string statement) => string.Join(": ", places.Reverse().Append(statement)).TrimEnd(':', ' ');
}
