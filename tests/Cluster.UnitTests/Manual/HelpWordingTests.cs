using System.CommandLine;
using System.Text.RegularExpressions;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Daemon;
using Xunit;

namespace Cluster.UnitTests.Manual;

/// <summary>Help uses the terms that an operator would search for.</summary>
public sealed class HelpWordingTests
{
    /// <summary>Patterns of words to avoid, each with the standard term to use instead.</summary>
    private static readonly (string Avoided, string Standard)[] Terms =
    [
        ("figures?", "metrics"),
        ("processors?", "CPU"),
        ("ways? of a request", "request path"),
        ("sites by name|front door", "HTTP routing"),
        ("leads? (to|a)", "forwards to, routes to"),
        ("careful releases?", "deployment strategy"),
        ("(go|goes|take|takes) back", "roll back, revoke"),
        ("exchanges? the root", "rotate the CA"),
        ("(is|are) away", "is down"),
        ("at rest", "idle"),
        ("containers run on", "keep running"),
        ("counts? from", "takes effect at"),
        ("troubles?|needs a look", "problem"),
        ("lately", "recent"),
        ("mend(s|ed)?", "repair"),
        ("answer(s|ed)?", "response, respond"),
        ("native programs?", "binaries"),
        ("home|holders?|guarded", "primary, replica, fenced"),
    ];

    [Fact]
    public void Help_of_every_command_uses_standard_terms()
    {
        CliContext context = new() { RawOutput = TextWriter.Null, RawError = TextWriter.Null };
        Symbol[] symbols = [.. SymbolsOf(CliRoot.Create(context)), .. SymbolsOf(DaemonCommand.Create())];

        IEnumerable<string> findings =
            from term in Terms
            let pattern = new Regex($@"\b({term.Avoided})\b", RegexOptions.IgnoreCase)
            from symbol in symbols
            where pattern.IsMatch(symbol.Description ?? "")
            select $"{symbol.Name}: use '{term.Standard}' in \"{symbol.Description}\"";

        Assert.Contains(symbols, symbol => symbol.Name == "--replicas");
        Assert.Empty(findings);
    }

    private static IEnumerable<Symbol> SymbolsOf(Command command) =>
        [command, .. command.Options, .. command.Arguments, .. command.Subcommands.SelectMany(SymbolsOf)];
}
