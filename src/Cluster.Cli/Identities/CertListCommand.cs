using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Identities;
using Cluster.Model.Validation;

namespace Cluster.Cli.Identities;

/// <summary><c>cert ls</c>: lists the certificates of users.</summary>
internal sealed class CertListCommand : CliCommand
{
    private const int ShownScope = 40;

    private static readonly ListFormat Format = new(
        [
            new("ID", "ID"),
            new("Name", "NAME"),
            new("Role", "ROLE"),
            new("Scope", "SCOPE"),
            new("Origin", "ORIGIN"),
            new("Issuer", "ISSUER"),
            new("IssuerRevoked", "ISSUER REVOKED"),
            new("Teams", "TEAMS"),
            new("Subject", "SUBJECT"),
            new("CreatedAt", "RECORDED"),
            new("Expires", "EXPIRES"),
            new("Status", "STATUS"),
            new("RevokedAt", "REVOKED"),
            new("RevokedBy", "REVOKED BY"),
        ],
        "{{.ID}}\t{{.Name}}\t{{.Role}}\t{{.Scope}}\t{{.Origin}}\t{{.Issuer}}\t{{.Expires}}\t{{.Status}}"
    );

    private readonly Option<bool> _all;
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _noTrunc;
    private readonly Option<bool> _quiet;

    public CertListCommand(CliContext context)
        : base(context, "ls", "List user certificates", "list")
    {
        _all = Switch("--all", "Also show those that have expired recently", "-a");
        _filter = Texts(
            "--filter",
            "Show only those with key=value: name, role, status (valid, expired, revoked, ca-rotated)",
            "-f"
        );
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Status}}'");
        _noTrunc = Switch("--no-trunc", "Do not shorten ids and scopes");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] filters = flags.GetValue(_filter) ?? [];
        ListFilter filter = ListFilter
            .Parse(filters, "name", "role", "status")
            .Only("role", "reader", "operator", "administrator")
            .Only("status", "valid", "expired", "revoked", "ca-rotated");
        bool withExpired = flags.GetValue(_all) || filters.Contains("status=expired");
        ListIdentitiesResponse list = await daemon.ListIdentitiesAsync(withExpired, ct);

        string? format = flags.GetValue(_format);
        bool isQuiet = flags.GetValue(_quiet);
        bool isTable = ListFormat.IsTable(format) && !isQuiet;
        IEnumerable<JsonObject> rows = list
            .Identities.Select(one => RowOf(one, isTable, isShort: isTable && !flags.GetValue(_noTrunc)))
            .Where(row => IsWanted(row, filter));
        await Format.WriteAsync(Output, format, isQuiet, rows);
        if (isTable)
        {
            await Output.FlushAsync(ct);
            foreach (string note in NotesOn(list))
            {
                await Context.Error.WriteLineAsync(note);
            }
        }
    }

    private static bool IsWanted(JsonObject row, ListFilter filter) =>
        filter.Allows("name", name => name == (string?)row["Name"])
        && filter.Allows("role", role => role == (string?)row["Role"])
        && filter.Allows("status", status =>
            status.Replace('-', ' ').Equals((string?)row["Status"], StringComparison.OrdinalIgnoreCase)
        );

    private static JsonObject RowOf(ListedIdentity listed, bool isTable, bool isShort)
    {
        IdentityRecord record = listed.Identity.ToModel();
        Revocation? revocation = listed.Revocation?.ToModel();
        string scope = record.Scope?.ToString() ?? "cluster";
        string issuer = ActorText.Of(record.IssuedBy, static name => name);
        return new JsonObject
        {
            ["ID"] = isShort ? HumanText.ShortId(listed.Identity.Id) : listed.Identity.Id,
            ["Name"] = record.Name,
            ["Role"] = IdentityText.Of(record.Role),
            ["Scope"] = isShort ? TextRules.Truncate(scope, ShownScope) : scope,
            ["Origin"] = IdentityText.Of(record.Origin),
            ["Issuer"] = isTable && listed.IssuerRevoked ? $"{issuer} (revoked)" : issuer,
            ["IssuerRevoked"] = listed.IssuerRevoked,
            ["Teams"] = string.Join(", ", record.Teams),
            ["Subject"] = record.Subject,
            ["CreatedAt"] = TimeOf(record.Meta.CreatedAt),
            ["Expires"] = TimeOf(record.ExpiresAt),
            ["Status"] = IdentityText.Of(IdentityCodec.Decode(listed.State)),
            ["RevokedAt"] = revocation is null ? "" : TimeOf(revocation.At),
            ["RevokedBy"] = ActorText.Of(revocation?.By ?? "", static name => name),
        };

        string TimeOf(Model.Time.ClusterTime time) => isTable ? HumanText.Minute(time) : HumanText.Rfc3339(time);
    }

    private static IEnumerable<string> NotesOn(ListIdentitiesResponse list)
    {
        string[] orphans =
        [
            .. list
                .Identities.Where(static one => one is { IssuerRevoked: true, State: IdentityState.Valid })
                .Select(static one => one.Identity.Name)
                .Distinct(),
        ];
        if (orphans.Length > 0)
        {
            yield return $"warning: still valid, but issued by an administrator who was revoked: {string.Join(", ", orphans)}";
        }

        string[] blocked =
        [
            .. list.RevokedNames.Where(static name => name.BlocksLogins).Select(static name => name.Name),
        ];
        if (blocked.Length > 0)
        {
            yield return $"Revoked names that cannot log in until 'cluster cert unblock NAME': {string.Join(", ", blocked)}";
        }

        if (list.AcceptsUnrecorded)
        {
            yield return "Certificates that an earlier release issued, or that are newer than a restored backup, "
                + "cannot be listed until they are used.";
        }
    }
}
