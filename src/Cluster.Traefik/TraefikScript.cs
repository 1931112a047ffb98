using System.Text.RegularExpressions;

namespace Cluster.Traefik;

/// <summary>Finds Traefik's arguments in a start script that does no more than export credentials and prepare files.</summary>
internal static partial class TraefikScript
{
    /// <summary>Stands for text that is known only when the script runs.</summary>
    private const char Unknown = '\0';

    private static readonly string[] Preparations =
    [
        "chmod",
        "chown",
        "echo",
        "mkdir",
        "sleep",
        "touch",
        "update-ca-certificates",
    ];

    /// <summary>Flags whose values do not matter to routes.</summary>
    private static readonly string[] Irrelevant = ["--certificatesresolvers.", "--log.", "--accesslog."];

    public static bool IsTraefik(string program) => program == "/entrypoint.sh" || program.Split('/')[^1] == "traefik";

    /// <summary>Returns the command that starts Traefik; null unless the words run a script that is understood.</summary>
    public static string[]? Unwrap(string[] words, TraefikFileSystem files) =>
        words switch
        {
            [var shell, "-c" or "-ec" or "-euc", var text, .. var rest] when IsShell(shell) => Read(
                text,
                [.. rest.Skip(1)]
            ),
            [var shell, .. var rest] when IsShell(shell) => ReadFile(rest, files),
            _ => ReadFile(words, files),
        };

    private static bool IsShell(string program) => program.Split('/')[^1] is "sh" or "ash" or "bash";

    private static string[]? ReadFile(string[] words, TraefikFileSystem files) =>
        words is [var path, .. var arguments] && files.Read(path) is { Problem: null } file
            ? Read(file.Text, arguments)
            : null;

    private static string[]? Read(string text, string[] arguments)
    {
        if (
            Split(text.ReplaceLineEndings("\n"), arguments) is not [.. var earlier, var last]
            || !earlier.All(IsPreparation)
        )
        {
            return null;
        }

        string[] command = [.. last.SkipWhile(static word => word == "exec" || IsHarmlessAssignment(word))];
        return command is [var program, ..] && IsTraefik(program) && command.All(IsKnown) ? command : null;
    }

    private static bool IsKnown(string word) =>
        !word.Contains(Unknown, StringComparison.Ordinal)
        || Irrelevant.Any(flag => word.StartsWith(flag, StringComparison.OrdinalIgnoreCase));

    private static bool IsPreparation(string[] command) =>
        command switch
        {
            ["set", "-e" or "-eu" or "-ex" or "-eux"] => true,
            ["export", .. var assignments] => assignments.All(IsHarmlessAssignment),
            _ => Preparations.Contains(command[0]) || command.All(IsHarmlessAssignment),
        };

    private static bool IsHarmlessAssignment(string word) =>
        word.Split('=', 2) is [not ("" or "HOME" or "PATH" or "XDG_CONFIG_HOME") and var name, _]
        && name.All(static c => char.IsAsciiLetterOrDigit(c) || c == '_')
        && !name.StartsWith("TRAEFIK_", StringComparison.OrdinalIgnoreCase);

    /// <summary>Splits a script into commands and words. Returns null for pipes, redirections and other syntax.</summary>
    private static List<string[]>? Split(string text, string[] arguments)
    {
        List<List<string>> commands =
        [
            [],
        ];
        int end = 0;
        foreach (Match token in Token().Matches(text))
        {
            end += token.Length;
            if (token.Groups["end"].Success)
            {
                commands.Add([]);
            }
            else if (token.Value is "\"$@\"" or "$@")
            {
                commands[^1].AddRange(arguments);

                // Passing them on twice makes no sense, and would let a short script take much memory.
                arguments = [$"{Unknown}"];
            }
            else if (token.Groups["word"].Success)
            {
                commands[^1].Add(Unquote(token));
            }
        }

        return end < text.Length
            ? null
            : [.. commands.Where(static words => words.Count > 0).Select(static words => words.ToArray())];
    }

    private static string Unquote(Match word)
    {
        IEnumerable<(int Index, string Text)> known = word.Groups["text"]
            .Captures.Select(static part => (part.Index, part.Value));
        IEnumerable<(int Index, string Text)> unknown = word.Groups["unknown"]
            .Captures.Select(static part => (part.Index, $"{Unknown}"));
        return string.Concat(known.Concat(unknown).OrderBy(static part => part.Index).Select(static part => part.Text));
    }

    [GeneratedRegex(
        """
            \G(?: [ \t]+ | \\\n | \#[^\n]* | (?<end> \n | ; | && )
              | (?<word> (?>
                    '(?<text>[^']*)'
                  | " (?> (?<text>[^"$`\\]+) | \\(?<text>["$`\\]) | (?<unknown>\$(?:@|\w+|\{\w+\}|\(cat\ [\w./$-]+\))) )* "
                  | (?<unknown>\$(?:@|\w+|\{\w+\}|\(cat\ [\w./$-]+\)))
                  | \\\n | \\(?<text>.)
                  | (?<text>[^\s'"$`\\;&|<>()]+) )+ ) )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Token();
}
