namespace Cluster.Cli.Alerts;

/// <summary><c>alert rm</c>, <c>resume</c> and <c>unsilence</c>, which do one thing for each of their arguments.</summary>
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

    private static Argument<string[]> Receivers() => Names("RECEIVER", "Receiver name");

    private static Argument<string[]> Names(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.OneOrMore };
}
