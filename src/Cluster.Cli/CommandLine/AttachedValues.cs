using System.CommandLine.Parsing;
using Cluster.Model;

namespace Cluster.Cli.CommandLine;

/// <summary>
/// Corrects how the parser reads <c>--flag=VALUE</c>. It would give <c>--user=$UNSET</c> the next word as its value, and
/// switch <c>--force=$UNSET</c> and <c>--force=no</c> on. A container's command stays unchanged.
/// </summary>
internal static class AttachedValues
{
    /// <summary>A value that every flag takes, also a switch.</summary>
    private const string Probe = "false";

    /// <summary>Returns the arguments with each empty value as a word, or the error of a switch.</summary>
    public static Result<string[]> Correct(RootCommand root, IReadOnlyList<string> arguments)
    {
        // Each probe parses the line again, so the values of other flags are not probed: there may be thousands.
        Lazy<Option[]> switches = new(() => SwitchesOf(root.Parse(arguments, CliProgram.AsTyped).CommandResult));
        List<string> words = [];
        foreach (string argument in arguments)
        {
            if (argument.Split('=', 2) is not [['-', ..] name, var value] || bool.TryParse(value, out _))
            {
                words.Add(argument);
                continue;
            }

            bool isSuspect = value.Length == 0 || switches.Value.Any(one => Spelling.Accepts(one, name));
            Option? flag = isSuspect ? FindLastFlag(root.Parse([.. words, name, Probe], CliProgram.AsTyped)) : null;
            if (flag is not null && IsSwitch(flag))
            {
                return ClusterError.Invalid($"{name} '{value}' is not allowed: write true or false, or only {name}");
            }

            words.AddRange(flag is null ? [argument] : [name, value]);
        }

        return words.ToArray();
    }

    private static Option[] SwitchesOf(CommandResult command) =>
        [.. command.Command.Options.Concat(Spelling.InheritedFlagsOf(command)).Where(IsSwitch)];

    private static bool IsSwitch(Option flag) => flag.ValueType == typeof(bool);

    /// <summary>Returns the flag whose value is the last word, or null if that word is an argument.</summary>
    private static Option? FindLastFlag(ParseResult parsed)
    {
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult command; result = command.Parent)
        {
            foreach (OptionResult flag in command.Children.OfType<OptionResult>())
            {
                if (flag.Tokens is [.., var last] && ReferenceEquals(last, parsed.Tokens[^1]))
                {
                    return flag.Option;
                }
            }
        }

        return null;
    }
}
