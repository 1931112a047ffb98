using System.Globalization;
using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Audit;
using Cluster.Model.Time;

namespace Cluster.Cli.Audit;

/// <summary><c>audit</c>: shows who did what, and who was denied.</summary>
internal sealed class AuditCommand : CliCommand
{
    private const string Kinds = "change, exec, identity, login, denied";

    private static readonly ListFormat Format = new(
        [
            new("ID", "ID"),
            new("Time", "TIME"),
            new("User", "USER"),
            new("Actor", "ACTOR"),
            new("Address", "ADDRESS"),
            new("Kind", "KIND"),
            new("Action", "ACTION"),
            new("Target", "TARGET"),
            new("Detail", "DETAIL"),
            new("Count", "COUNT"),
            new("LastTime", "LAST TIME"),
        ],
        "{{.Time}}\t{{.User}}\t{{.Kind}}\t{{.Action}}\t{{.Target}}\t{{.Detail}}"
    );

    private readonly Option<string> _since;
    private readonly Option<string> _until;
    private readonly Option<string[]> _users;
    private readonly Option<string[]> _kinds;
    private readonly Option<string> _tail;
    private readonly Option<string> _format;

    public AuditCommand(CliContext context)
        : base(
            context,
            "audit",
            "Show the audit trail: changes, execs, issued and revoked identities, logins and denials"
        )
    {
        _since = Text("--since", $"Show entries since this time: {PointInTime.Forms}");
        _until = Text("--until", "Show entries until this time");
        _users = Texts("--user", "Show only what this user did; root means root on any manager", "-u");
        _kinds = Texts("--kind", $"Show only this kind: {Kinds}");
        _tail = Text("--tail", "Show only this many of the newest entries (default: all)", "-n");
        _format = Text(
            "--format",
            "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Time}} {{.User}} {{.Address}}'"
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ClusterTime since = PointInTime.Parse("--since", flags.GetValue(_since), Context.Time);
        ClusterTime until = PointInTime.Parse("--until", flags.GetValue(_until), Context.Time);
        if (!until.IsNone && until < since)
        {
            throw new CliException("--until is before --since");
        }

        ListAuditEventsRequest request = new()
        {
            SinceTicks = since.Ticks,
            UntilTicks = until.Ticks,
            Users = { flags.GetValue(_users) ?? [] },
            Kinds = { (flags.GetValue(_kinds) ?? []).Select(ParseKind) },
            Tail = ParseTail(flags.GetValue(_tail)),
        };
        List<AuditEntry> entries = await daemon.ListAuditAsync(request, ct);
        string? format = flags.GetValue(_format);
        bool isTable = ListFormat.IsTable(format);
        await Format.WriteAsync(Output, format, quiet: false, entries.Select(entry => RowOf(entry, isTable)));
    }

    private static AuditEventKind ParseKind(string text) =>
        AuditText.KindOf(text) is { } kind
            ? AuditCodec.Encode(kind)
            : throw new CliException($"--kind: unknown kind '{text}'; you can use {Kinds}");

    private static int ParseTail(string? text)
    {
        if (text is null or "all")
        {
            return 0;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count > 0
            ? count
            : throw new CliException($"--tail: '{text}' is not valid; you can use a number from 1, or all");
    }

    private static JsonObject RowOf(AuditEntry entry, bool isTable)
    {
        bool showsCount = isTable && entry.Count > 1;
        return new JsonObject
        {
            ["ID"] = entry.Id.ToString(),
            ["Time"] = TimeOf(entry.At),
            ["User"] = ActorText.Of(entry.Actor, static name => name),
            ["Actor"] = entry.Actor,
            ["Address"] = entry.Address,
            ["Kind"] = AuditText.Of(entry.Kind),
            ["Action"] = entry.Action,
            ["Target"] = entry.Target,
            ["Detail"] = showsCount ? $"({entry.Count} times) {entry.Detail}" : entry.Detail,
            ["Count"] = entry.Count,
            ["LastTime"] = TimeOf(entry.LastAt),
        };

        string TimeOf(ClusterTime time) =>
            isTable
                ? time.ToUtc().ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture)
                : HumanText.Rfc3339(time);
    }
}
