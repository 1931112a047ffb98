using Cluster.Api.V1;

namespace Cluster.Cli.Alerts;

/// <summary><c>alert test</c>, <c>rm</c>, <c>resume</c> and <c>unsilence</c>, which do one thing for each of their arguments.</summary>
internal sealed class AlertNamesCommand : CliCommand
{
    private readonly Argument<string[]> _names;
    private readonly Step _step;

    private AlertNamesCommand(CliContext context, string name, string description, Argument<string[]> names, Step step)
        : base(context, name, description)
    {
        _names = Added(names);
        _step = step;
    }

    /// <summary>Returns the line to print.</summary>
    private delegate Task<string> Step(DaemonConnection daemon, string name, CancellationToken ct);

    public static Command Test(CliContext context) =>
        new AlertNamesCommand(
            context,
            "test",
            "Send a test message from the leader, and print the receiver's response",
            Receivers(),
            TestAsync
        );

    public static Command Remove(CliContext context) =>
        new AlertNamesCommand(
            context,
            "rm",
            "Remove receivers, and discard their pending messages",
            Receivers(),
            static async (daemon, name, ct) =>
            {
                await daemon.Alerts.RemoveAsync(name, ct);
                return name;
            }
        )
        {
            Aliases = { "remove" },
        };

    public static Command Resume(CliContext context) =>
        new AlertNamesCommand(
            context,
            "resume",
            "Resume receivers that a restore has paused",
            Receivers(),
            static async (daemon, name, ct) =>
            {
                await daemon.Alerts.ResumeAsync(name, ct);
                return name;
            }
        );

    public static Command Unsilence(CliContext context) =>
        new AlertNamesCommand(
            context,
            "unsilence",
            "End silences now",
            Names("SILENCE", "Silence id or id prefix"),
            static async (daemon, id, ct) =>
            {
                await daemon.Alerts.EndSilenceAsync(id, ct);
                return id;
            }
        );

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ForEachAsync(
            flags.GetRequiredValue(_names),
            async name => await Output.WriteLineAsync(await _step(daemon, name, ct)),
            ct
        );

    private static async Task<string> TestAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        TestReceiverResponse result = await daemon.Alerts.TestAsync(name, ct);
        await daemon.WarnAsync(result.Warnings);
        string response = result.Response.Length > 0 ? $" ({result.Response})" : "";
        return result.Error.Length == 0
            ? $"{name}: delivered{response}"
            : throw new CliException($"{name}: {result.Error}{response}");
    }

    private static Argument<string[]> Receivers() => Names("RECEIVER", "Receiver name");

    private static Argument<string[]> Names(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.OneOrMore };
}
