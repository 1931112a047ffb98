using Cluster.Api.V1;
using Cluster.Model.Login;
using Cluster.Model.Time;

namespace Cluster.Cli.Login;

/// <summary><c>auth link create</c>.</summary>
internal sealed class LinkCreateCommand : CliCommand
{
    private readonly Argument<string> _name;
    private readonly RightsFlags _rights;
    private readonly Option<string> _expiry;
    private readonly Option<string> _session;
    private readonly Option<string> _url;

    public LinkCreateCommand(CliContext context)
        : base(
            context,
            "create",
            "Create a link with which a user logs in once, to the dashboard or with 'cluster login'"
        )
    {
        _name = One("NAME", "User name; it is logged with every change that the user makes");
        _rights = new RightsFlags(this);
        _expiry = Text("--expiry", "How long the link can be used, at most 24h (default: 15m)");
        _session = Text(
            "--session",
            "Length of the session (default: 8h); it ends with your own identity at the latest"
        );
        _url = Text("--url", "The dashboard's URL, such as https://m1:2379 (default: that of its route)");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string? dashboard = ReadUrl(flags);
        CreateLoginLinkRequest request = new()
        {
            Name = flags.GetRequiredValue(_name),
            Rights = await _rights.ReadAsync(flags, daemon, ct),
            ValidityTicks = AuthCommands.TicksOf(flags, _expiry),
            SessionTicks = AuthCommands.TicksOf(flags, _session),
        };
        CreateLoginLinkResponse link = await daemon.ChangeAsync(
            _ => daemon.Logins.CreateLoginLinkAsync(request, daemon.Soon(ct)),
            ct
        );
        if (dashboard is null && link.Options.DashboardHost.Length > 0)
        {
            dashboard = $"https://{link.Options.DashboardHost}";
        }

        LoginLinkText text = new(link.Secret, link.Options.CaFingerprint, link.Options.Managers);
        await Output.WriteLineAsync(text.ToUrl(dashboard ?? LoginLinkText.NoDashboard));
        string use = dashboard is null
            ? "with 'cluster login LINK'. For a browser, give --url or a route to the dashboard"
            : "in a browser or with 'cluster login LINK'";
        await Context.Error.WriteLineAsync(
            $"Until {new ClusterTime(link.ExpiresTicks).ToUtc():u}, it works once, {use}."
        );
    }

    private string? ReadUrl(ParseResult flags)
    {
        if (flags.GetValue(_url) is not { } text)
        {
            return null;
        }

        return Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme == Uri.UriSchemeHttps
            ? url.GetLeftPart(UriPartial.Authority)
            : throw new CliException($"--url: '{text}' is not an https URL");
    }
}

/// <summary><c>auth link ls</c>.</summary>
internal sealed class LinkListCommand(CliContext context) : AuthListCommand(context, "List unused links", Columns)
{
    private static readonly ListFormat Columns = new(
        [
            new("ID", "NAME"),
            new("Name", "NAME"),
            new("Role", "ROLE"),
            new("Scope", "SCOPE"),
            new("IssuedBy", "ISSUED BY"),
            new("Expires", "EXPIRES"),
        ],
        "{{.Name}}\t{{.Role}}\t{{.Scope}}\t{{.IssuedBy}}\t{{.Expires}}"
    );

    protected override IEnumerable<JsonObject> RowsOf(GetLoginSettingsResponse all) =>
        all.Links.Select(static link => new JsonObject
        {
            ["ID"] = link.Name,
            ["Name"] = link.Name,
            ["Role"] = RightsFlags.RoleOf(link.Rights),
            ["Scope"] = RightsFlags.ScopeOf(link.Rights),
            ["IssuedBy"] = link.IssuedBy,
            ["Expires"] = HumanText.Rfc3339(new ClusterTime(link.ExpiresTicks)),
        });
}
