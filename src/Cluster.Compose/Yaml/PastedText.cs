using System.Text.RegularExpressions;

namespace Cluster.Compose.Yaml;

/// <summary>
/// Finds characters that come along when a file is copied from a web page or a chat. They are allowed within values, so
/// they are reported only for a file that has errors, whose cause nobody would see otherwise.
/// </summary>
internal static partial class PastedText
{
    public static IEnumerable<ComposeProblem> Find(string file, string text)
    {
        foreach ((int index, string line) in TextFileDecoder.Lines(text).Index())
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
                return [new(file, index + 1, 1, "", "``` marks code in Markdown and is not YAML: remove this line")];
            if (OddSpace().Match(line) is not { Success: true } match) continue;
            int character = line[match.Length - 1];
            string kind = character == 0xA0 ? "a no-break space" : "an invisible character";
            string message = $"{kind} (U+{character:X4}) is not white space in YAML: replace all of them with spaces";
            return [new(file, index + 1, match.Length, "", message)];
        }

        return [];
    }

    /// <summary>In the indentation, or directly after the dash of an item or the colon of a key.</summary>
    [GeneratedRegex(@"^(?>[ -]*)([A-Za-z0-9_.-]+: *)?[\u00A0\u2000-\u200D\u202F\u2060\u3000\uFEFF]")]
    private static partial Regex OddSpace();
}
