using Cluster.Api.V1;
using Cluster.Model.Alerts;

namespace Cluster.Cli.Alerts;

/// <summary><c>alert ls</c>: lists the receivers, and below them the silences.</summary>
internal sealed class AlertListCommand : CliCommand
{
    private static readonly ListFormat Receivers = new(
        [
            new("ID", "NAME"),
            new("Name", "NAME"),
            new("Type", "TYPE"),
            new("Settings", "SETTINGS"),
            new("State", "STATE"),
            new("Firing", "FIRING"),
            new("Pending", "PENDING"),
            new("LastSuccess", "LAST SUCCESS"),
            new("Error", "ERROR"),
            new("SucceededAt", "SUCCEEDED AT"),
            new("FailedAt", "FAILED AT"),
        ],
        "{{.Name}}\t{{.Type}}\t{{.Settings}}\t{{.State}}\t{{.Firing}}\t{{.Pending}}\t{{.LastSuccess}}\t{{.Error}}"
    );

    private static readonly ListFormat Silences = new(
        [
            new("ID", "SILENCE"),
            new("Matches", "MATCHES"),
            new("Kind", "KIND"),
            new("Subject", "SUBJECT"),
            new("Stack", "STACK"),
            new("Ends", "ENDS"),
            new("EndsAt", "ENDS AT"),
            new("CreatedBy", "CREATED BY"),
            new("Comment", "COMMENT"),
        ],
        "{{.ID}}\t{{.Matches}}\t{{.Ends}}\t{{.CreatedBy}}\t{{.Comment}}"
    );

    private readonly Option<bool> _silences;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public AlertListCommand(CliContext context)
        : base(
            context,
            "ls",
            "List receivers with their delivery status, and silences; URLs and credentials are not shown",
            "list"
        )
    {
        _silences = Switch(
            "--silences",
            "List only the silences; without this, --format and --quiet list only the receivers"
        );
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.State}}'");
        _quiet = Switch("--quiet", "Print only names, or the ids of silences", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListAlertsResponse response = await daemon.Alerts.ListAsync(ct);
        IEnumerable<JsonObject> silences = response.Silences.Select(static silence => RowOf(silence.ToModel()));
        string? format = flags.GetValue(_format);
        bool isQuiet = flags.GetValue(_quiet);
        if (flags.GetValue(_silences))
        {
            await Silences.WriteAsync(Output, format, isQuiet, silences);
            return;
        }

        await Receivers.WriteAsync(Output, format, isQuiet, response.Receivers.Select(RowOf));
        if (format is null && !isQuiet && response.Silences.Count > 0)
        {
            await Output.WriteLineAsync("");
            await Silences.WriteAsync(Output, format: null, quiet: false, silences);
        }

        await PausedReceivers.WarnAsync(response, Context.Error);
    }

    private JsonObject RowOf(ListedAlertReceiver listed)
    {
        ReceiverRecord receiver = listed.Receiver.ToModel();
        return new JsonObject
        {
            ["ID"] = receiver.Name,
            ["Name"] = receiver.Name,
            ["Type"] = receiver.Spec.TypeName,
            ["Settings"] = AlertWords.SettingsOf(receiver),
            ["State"] = AlertWords.StateOf(receiver),
            ["Firing"] = listed.Firing,
            ["Pending"] = listed.Pending,
            ["LastSuccess"] = HumanText.Ago(receiver.Status.SucceededAt, Context.Time),
            ["Error"] = receiver.Status.Error,
            ["SucceededAt"] = HumanText.Rfc3339(receiver.Status.SucceededAt),
            ["FailedAt"] = HumanText.Rfc3339(receiver.Status.FailedAt),
        };
    }

    private static JsonObject RowOf(SilenceRecord silence) =>
        new()
        {
            ["ID"] = HumanText.ShortId(silence.Id.ToString()),
            ["Matches"] = AlertWords.SelectorOf(silence.Spec) is { Length: > 0 } selector ? selector : "all",
            ["Kind"] = silence.Spec.Kind,
            ["Subject"] = silence.Spec.Subject,
            ["Stack"] = silence.Spec.Stack,
            ["Ends"] = HumanText.Minute(silence.EndsAt),
            ["EndsAt"] = HumanText.Rfc3339(silence.EndsAt),
            ["CreatedBy"] = silence.CreatedBy,
            ["Comment"] = silence.Spec.Comment,
        };
}
