using System.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli.Reports;

/// <summary>A new command must either have <c>--format</c>, or be listed here as one that reports nothing.</summary>
public sealed class FormatCoverageTests
{
    /// <summary>They change something, and print at most its name, progress or advice. Another command reports the new state.</summary>
    private static readonly string[] Acting =
    [
        .. Verbs("node", "init join leave promote demote unlock rm add"),
        .. Verbs("service", "create update rollback scale restart rm"),
        .. Verbs("stack", "rm"),
        .. Verbs("stack git", "sync pause resume unfollow"),
        .. Verbs("network", "create rm prune connect disconnect"),
        .. Verbs("secret", "create update rm"),
        .. Verbs("config", "create update rm"),
        .. Verbs("task", "kill"),
        .. OfContainers("create start stop restart kill wait rm rename pause unpause commit"),
        .. Verbs("container", "prune"),
        .. Verbs("image", "pull push build tag load rm prune"),
        .. Verbs("volume", "create load restore rm prune update move adopt"),
        .. Verbs("volume snapshot", "create rm prepare"),
        .. Verbs("volume backup", "create restore"),
        .. Verbs("registry", "login logout"),
        .. Verbs("alert", "add silence unsilence resume rm"),
        .. Verbs("backup", "schedule unschedule"),
        .. Verbs("cert", "update revoke unblock"),
        .. Verbs("auth team", "create update rm"),
        .. Verbs("auth provider", "add rm"),
        .. Verbs("auth rule", "create rm"),
        .. Verbs("auth link", "create rm"),
        .. Verbs("context", "create use rm"),
        .. Verbs("system", "prune"),
        "login",
        "logout",
    ];

    /// <summary>They pass bytes through, serve connections, or write a file that has its own format.</summary>
    private static readonly string[] Streaming =
    [
        .. OfContainers("run exec attach cp"),
        .. Verbs("volume", "cp save"),
        "service run",
        "task exec",
        "image save",
        "secret encrypt",
        "backup create",
        "cert issue",
        "forward",
        "dashboard",
        "completion",
        "help",
    ];

    private readonly (string Path, Command Command)[] _commands =
    [
        .. new CommandTree().All.Where(static one => one.Command.Subcommands.Count == 0),
    ];

    [Fact]
    public void Every_command_has_a_format_or_reports_nothing()
    {
        string[] without =
        [
            .. _commands.Where(static one => !Has(one.Command, "--format")).Select(static one => one.Path),
        ];
        string[] listed = [.. Acting, .. Streaming];

        Assert.Empty(without.Except(listed, StringComparer.Ordinal));
        Assert.Empty(listed.Except(without, StringComparer.Ordinal));
    }

    [Fact]
    public void Every_plan_has_a_format()
    {
        (string Path, Command Command)[] plans = [.. _commands.Where(static one => Has(one.Command, "--dry-run"))];

        Assert.Contains(plans, static one => one.Path == "stack deploy");
        Assert.Empty(plans.Where(static one => !Has(one.Command, "--format")).Select(static one => one.Path));
    }

    private static bool Has(Command command, string flag) =>
        command.Options.Any(option => option.Name == flag && !option.Hidden);

    private static IEnumerable<string> Verbs(string noun, string verbs) =>
        verbs.Split(' ').Select(verb => $"{noun} {verb}");

    private static IEnumerable<string> OfContainers(string verbs) => verbs.Split(' ').Concat(Verbs("container", verbs));
}
