using System.CommandLine.Parsing;
using System.Globalization;

namespace Cluster.Cli.Completion;

/// <summary>Computes Tab completions: the commands, flags, values and names that fit at the cursor.</summary>
internal static class LineCompletion
{
    private const string Directive = "[suggest:";

    /// <summary>Returns null if the arguments are not a completion request.</summary>
    /// <param name="arguments">The arguments from the shell: <c>[suggest:POSITION]</c>, then the whole line.</param>
    public static IReadOnlyList<string>? Of(RootCommand root, CliContext context, IReadOnlyList<string> arguments)
    {
        if (arguments.Count == 0 || !arguments[0].StartsWith(Directive, StringComparison.Ordinal)) return null;
        string line = arguments.Count > 1 ? arguments[1] : "";
        string digits = arguments[0][Directive.Length..].TrimEnd(']');
        bool isSaid = int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int given);
        int cursor = isSaid ? Math.Min(given, line.Length) : line.Length;
        string typed = line[..cursor];
        List<string> words = [.. CommandLineParser.SplitCommandLine(typed).Skip(1)];
        string word = typed.Length > 0 && !char.IsWhiteSpace(typed[^1]) && words.Count > 0 ? words[^1] : "";
        if (word.Length > 0) words.RemoveAt(words.Count - 1);
        return [.. Offer(root, context, words, word).Where(one => IsTyped(one) && one.StartsWith(word, StringComparison.Ordinal))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
    }

    private static IEnumerable<string> Offer(RootCommand root, CliContext context, List<string> before, string word)
    {
        if (before is ["help", .. var helped]) before = helped;
        ParseResult parsed = root.Parse(before, CliProgram.AsTyped);
        Command command = parsed.CommandResult.Command;
        if (parsed.UnmatchedTokens.Count > 0 && command.Subcommands.Count > 0) return [];

        // The words after the image of 'run', or the container of 'exec', belong to an unknown program.
        Argument[] arguments = [.. command.Arguments];
        if (arguments.LastOrDefault() is { CaptureRemainingTokens: true } rest && parsed.GetResult(rest) is { Tokens.Count: > 0 }) return [];
        bool isOnlyArguments = before.Contains("--", StringComparer.Ordinal);
        if (!isOnlyArguments && before.Count > 0 && Find(parsed.CommandResult, before[^1]) is { } flag && Spelling.TakesValue(flag))
            return CompletionValues.Of(context, parsed, flag.Name);
        int equals = word.IndexOf('=', StringComparison.Ordinal);
        if (!isOnlyArguments && equals > 0 && Find(parsed.CommandResult, word[..equals]) is { } withValue)
            return CompletionValues.Of(context, parsed, withValue.Name).Select(value => $"{word[..equals]}={value}");
        if (!isOnlyArguments && word.StartsWith('-')) return Flags(parsed.CommandResult).Select(static one => one.Name);
        return
        [
            .. command.Subcommands.Where(static verb => !verb.Hidden).Select(static verb => verb.Name),
            .. Next(parsed, arguments) is { } next ? CompletionValues.Of(context, parsed, next.Name) : [],
        ];
    }

    /// <summary>Returns the first argument that can take more values.</summary>
    private static Argument? Next(ParseResult parsed, IEnumerable<Argument> arguments) => arguments.FirstOrDefault(
        argument => (parsed.GetResult(argument)?.Tokens.Count ?? 0) < argument.Arity.MaximumNumberOfValues);

    private static Option? Find(CommandResult command, string name) =>
        Flags(command).FirstOrDefault(flag => Spelling.Accepts(flag, name));

    /// <summary>Returns the command's own flags and the global ones.</summary>
    private static IEnumerable<Option> Flags(CommandResult command) =>
        command.Command.Options.Concat(Spelling.InheritedFlagsOf(command)).Where(static flag => !flag.Hidden);

    /// <summary>A shell inserts a candidate as if it were typed, and expects one name per line.</summary>
    private static bool IsTyped(string name) => Visible.Value(name) == name;
}
