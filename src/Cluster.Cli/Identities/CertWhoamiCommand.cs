using Cluster.Api.V1;
using Cluster.DockerFormat.Events;
using Cluster.Model.Identities;

namespace Cluster.Cli.Identities;

/// <summary><c>cert whoami</c>: shows the caller as the cluster sees it.</summary>
internal sealed class CertWhoamiCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "ID"),
            new("Name", "NAME"),
            new("Role", "ROLE"),
            new("Scope", "SCOPE"),
            new("Origin", "ORIGIN"),
            new("Expires", "EXPIRES"),
        ],
        "{{.Name}}\t{{.Role}}\t{{.Expires}}\t{{.Scope}}"
    );

    private readonly Option<string> _format;

    public CertWhoamiCommand(CliContext context)
        : base(context, "whoami", "Show your name, role, expiry and scope") =>
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.ID}}'");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        GetOwnIdentityResponse own = await daemon.GetOwnIdentityAsync(ct);
        string? format = flags.GetValue(_format);
        JsonObject row = new()
        {
            ["ID"] = "",
            ["Name"] = ActorText.Of(own.Actor, static name => name),
            ["Role"] = IdentityText.Of(Model.Certificates.UserRole.Administrator),
            ["Scope"] = "cluster",
            ["Origin"] = "",
            ["Expires"] = "never",
        };
        if (own.Identity?.ToModel() is { } record)
        {
            row["ID"] = record.Id.ToString();
            row["Role"] = IdentityText.Of(record.Role);
            row["Scope"] = record.Scope?.ToString() ?? "cluster";
            row["Origin"] = IdentityText.Of(record.Origin);
            row["Expires"] = ListFormat.IsTable(format)
                ? HumanText.Minute(record.ExpiresAt)
                : HumanText.Rfc3339(record.ExpiresAt);
        }

        await Format.WriteAsync(Output, format, quiet: false, [row]);
    }
}
