using System.CommandLine;
using System.CommandLine.Parsing;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;

namespace Cluster.UnitTests.Cli.Fakes;

/// <summary>The commands of <c>cluster</c>, for tests that hold all of them to a rule.</summary>
internal sealed class CommandTree
{
    public RootCommand Root { get; } =
        CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null });

    /// <summary>All commands that are not hidden, each with its words, such as <c>service ls</c>.</summary>
    public IEnumerable<(string Path, Command Command)> All => Below("", Root);

    /// <summary>All flags that are not hidden, each with the words of its command.</summary>
    public IEnumerable<(string Path, Option Flag)> Flags =>
        All.SelectMany(static one =>
            one.Command.Options.Where(static flag => !flag.Hidden).Select(flag => (one.Path, flag))
        );

    public CommandResult Find(string line) => Root.Parse(line).CommandResult;

    private static IEnumerable<(string Path, Command Command)> Below(string prefix, Command noun) =>
        noun
            .Subcommands.Where(static verb => !verb.Hidden)
            .SelectMany(verb => Below($"{prefix}{verb.Name} ", verb).Prepend((prefix + verb.Name, verb)));
}
