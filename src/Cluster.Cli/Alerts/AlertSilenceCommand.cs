using Cluster.Api.V1;
using Cluster.Model.Alerts;

namespace Cluster.Cli.Alerts;

/// <summary><c>alert silence</c>: prints the id of the new silence.</summary>
internal sealed class AlertSilenceCommand : CliCommand
{
    private readonly Option<string> _duration;
    private readonly Option<string> _kind;
    private readonly Option<string> _subject;
    private readonly Option<string> _stack;
    private readonly Option<bool> _all;
    private readonly Option<string> _comment;

    public AlertSilenceCommand(CliContext context)
        : base(
            context,
            "silence",
            "Hold back the alerts of matching problems for a time; a problem that lasts longer is sent then"
        )
    {
        _duration = Text("--for", "Duration of the silence, such as 2h (required)");
        _kind = Text("--kind", "Only problems of this kind, such as node-down");
        _subject = Text("--subject", "Only problems of the node, service, volume or route with this name or id");
        _stack = Text("--stack", "Only problems of this stack");
        _all = Switch("--all", "All problems");
        _comment = Text("--comment", "Reason for the silence, shown in the list");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        SilenceSpec spec = new()
        {
            Kind = ReadSelector(flags, _kind),
            Subject = ReadSelector(flags, _subject),
            Stack = ReadSelector(flags, _stack),
            Comment = flags.GetValue(_comment) ?? "",
        };
        bool selectsSome = AlertWords.SelectorOf(spec).Length > 0;
        if (selectsSome == flags.GetValue(_all))
        {
            throw new CliException("give either --all, or one or more of --kind, --subject and --stack");
        }

        string duration = flags.GetValue(_duration)
            ?? throw new CliException("--for is missing: give a duration, such as --for 2h");
        AddSilenceResponse response = await daemon.Alerts.SilenceAsync(
            spec,
            GoDuration.Parse(duration).OrFail(_duration),
            ct
        );
        await Output.WriteLineAsync(HumanText.ShortId(response.Silence.Id));
        await Context.Error.WriteLineAsync(
            $"Silenced until {HumanText.Minute(response.Silence.ToModel().EndsAt)}. Current problems that match: {response.MatchingProblems}."
        );
        await daemon.WarnAsync(response.Warnings);
    }

    /// <summary>An unset variable in a script must not widen the silence.</summary>
    private static string ReadSelector(ParseResult flags, Option<string> flag) =>
        flags.GetValue(flag) switch
        {
            null => "",
            "" => throw new CliException($"{flag.Name} is empty: give a value, or leave the flag out"),
            var value => value,
        };
}
