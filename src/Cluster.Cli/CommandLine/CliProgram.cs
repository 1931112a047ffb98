using System.CommandLine.Parsing;
using Cluster.Cli.Completion;
using Cluster.Cli.Help;

namespace Cluster.Cli.CommandLine;

/// <summary>Runs one command line. The exit code is 0 on success, and 1 on failure, with one line on stderr.</summary>
internal static class CliProgram
{
    /// <summary>An argument that begins with '@' is literal, not a response file.</summary>
    internal static readonly ParserConfiguration AsTyped = new() { ResponseFileTokenReplacer = null };

    /// <summary>Other commands are ended two seconds after Ctrl-C.</summary>
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(30);

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, CliContext context, CancellationToken ct)
    {
        RootCommand root = CliRoot.Create(context, arguments.Count > 0 ? arguments[0] : null);
        if (LineCompletion.Of(root, context, arguments) is { } offered)
        {
            foreach (string one in offered) await context.Output.WriteLineAsync(one);
            return 0;
        }

        Model.Result<string[]> corrected = AttachedValues.Correct(root, arguments);
        if (corrected.Error is { } error) return await FailAsync(root.Parse(arguments, AsTyped), error.Message, context);
        ParseResult parsed = Parse(root, corrected.Value);
        if (IsOnlyANoun(parsed)) parsed = root.Parse([.. arguments, "--help"], AsTyped);
        InvocationConfiguration invocation = new() { Output = context.Output, Error = context.Error, EnableDefaultExceptionHandler = false };
        if (parsed.CommandResult.Command is CliCommand { CleansUp: true }) invocation.ProcessTerminationTimeout = CleanUpTimeout;
        if (parsed.Action is System.CommandLine.Help.HelpAction && !NamesNoCommand(parsed))
        {
            int? width = context.IsOutputTerminal ? context.Width() : null;
            IEnumerable<string> help = HelpText.LinesOf(HelpPage.Of(parsed.CommandResult), width);
            await context.Output.WriteLineAsync(string.Join(CliContext.LineEnd, help));
            return 0;
        }

        if (parsed.Errors.Count == 0 && !NamesNoCommand(parsed)) return await parsed.InvokeAsync(invocation, ct);
        return await FailAsync(parsed, Describe(parsed), context);
    }

    private static async Task<int> FailAsync(ParseResult parsed, string problem, CliContext context)
    {
        await context.Error.WriteLineAsync($"cluster: {problem}");
        return (parsed.CommandResult.Command as CliCommand)?.FailureCode ?? 1;
    }

    /// <summary>
    /// Detects a case like <c>cluster servcie --help</c>, where showing the parent's help would hide the typo.
    /// </summary>
    private static bool NamesNoCommand(ParseResult parsed) => parsed is { UnmatchedTokens.Count: > 0, CommandResult.Command.Subcommands.Count: > 0 };

    /// <summary>
    /// The parser expands <c>-it</c> to <c>-i -t</c> even in a container's command, which needs it unchanged, so "--"
    /// is inserted before that command.
    /// </summary>
    private static ParseResult Parse(RootCommand root, IReadOnlyList<string> arguments)
    {
        ParseResult parsed = root.Parse(arguments, AsTyped);
        if (parsed.CommandResult.Command.Arguments.LastOrDefault() is not { CaptureRemainingTokens: true } command) return parsed;
        int end = arguments.TakeWhile(static argument => argument != "--").Count();
        if (!Reaches(end)) return parsed;

        // The command begins with the last word of the shortest line that reaches it. Halving finds that among thousands of flags.
        int before = 0;
        while (end - before > 1)
        {
            int middle = (before + end) / 2;
            (before, end) = Reaches(middle) ? (before, middle) : (middle, end);
        }

        return root.Parse([.. arguments.Take(before), "--", .. arguments.Skip(before)], AsTyped);

        bool Reaches(int count) => root.Parse([.. arguments.Take(count)], AsTyped).GetResult(command) is { Tokens.Count: > 0 };
    }

    /// <summary>Detects a case like <c>cluster service</c>, which should show the subcommands.</summary>
    private static bool IsOnlyANoun(ParseResult parsed) =>
        parsed.Errors.Count > 0 && parsed.UnmatchedTokens.Count == 0
        && parsed.CommandResult.Command is { Subcommands.Count: > 0, Action: null };

    private static string Describe(ParseResult parsed)
    {
        ParseError? first = parsed.Errors.MaxBy(static error => UnsupportedFlag.IsMeant(error.Message)); // else the first
        CommandResult command = Meant(parsed);
        Stack<string> names = CommandPath.Of(command);
        string path = string.Join(' ', names);
        string problem = first?.Message.TrimEnd('.') ?? "";
        if (first?.SymbolResult is OptionResult { IdentifierToken: { } flag, Tokens: [.., var value] }
            && problem.StartsWith("Cannot parse", StringComparison.Ordinal))
            problem = $"{flag.Value} '{value.Value}' is not a number";
        else if (parsed.UnmatchedTokens is [var unknown, ..])
        {
            if (DockerWords.Answer([.. names.Skip(1), .. parsed.UnmatchedTokens]) is { } answer) return answer;

            // An unknown flag is parsed as an argument, which makes the next argument look like the surplus one.
            string? flagLike = parsed.CommandResult.Tokens.Select(token => token.Value).Concat(parsed.UnmatchedTokens)
                .FirstOrDefault(token => token.StartsWith('-'));
            problem = flagLike is null
                ? UnknownWord.DescribeCommand(unknown, command.Command)
                : UnknownWord.DescribeFlag(flagLike, command.Command);
        }

        return $"{problem}; see '{path} --help'";
    }

    /// <summary>
    /// A verb after an unknown noun is not the top-level verb: <c>servcie ls</c> is unrelated to <c>ls</c>.
    /// </summary>
    private static CommandResult Meant(ParseResult parsed)
    {
        CommandResult command = parsed.CommandResult;
        if (parsed.UnmatchedTokens is not [var unknown, ..]) return command;
        List<string> words = [.. parsed.Tokens.Select(token => token.Value)];
        while (command.Parent is CommandResult noun && words.IndexOf(unknown) < words.IndexOf(command.IdentifierToken.Value)) command = noun;
        return command;
    }
}
