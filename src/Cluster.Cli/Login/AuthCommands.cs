using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Login;

/// <summary>The commands below <c>auth</c>.</summary>
internal static class AuthCommands
{
    public static Command[] Create(CliContext context) =>
        [
            new AuthInfoCommand(context),
            new Command("team", "Manage teams: the stacks, grants and quotas that users share")
            {
                new TeamCreateCommand(context),
                new TeamUpdateCommand(context),
                new TeamListCommand(context),
                new TeamRemoveCommand(context),
            },
            new Command("provider", "Manage OpenID Connect providers, for people and for CI jobs")
            {
                new ProviderAddCommand(context),
                new ProviderListCommand(context),
                new AuthRemoveCommand(
                    context,
                    "Remove providers with their rules, and end the sessions that came from them",
                    "Provider name",
                    static (logins, request, options) => logins.RemoveLoginProviderAsync(request, options)
                ),
            },
            new Command("rule", "Manage the rules that give roles and scopes to a provider's users and jobs")
            {
                new RuleCreateCommand(context),
                new RuleListCommand(context),
                new AuthRemoveCommand(
                    context,
                    "Remove rules, and end the sessions that came from them",
                    "Rule name",
                    static (logins, request, options) => logins.RemoveLoginRuleAsync(request, options)
                ),
            },
            new Command("link", "Manage one-time login links")
            {
                new LinkCreateCommand(context),
                new LinkListCommand(context),
                new AuthRemoveCommand(
                    context,
                    "Remove the unused links of users",
                    "User name",
                    static (logins, request, options) => logins.RemoveLoginLinksAsync(request, options)
                ),
            },
        ];

    /// <summary>Returns 0, which selects the default, if the flag is absent.</summary>
    public static long TicksOf(ParseResult flags, Option<string> flag)
    {
        if (flags.GetValue(flag) is not { } text)
        {
            return 0;
        }

        TimeSpan duration = GoDuration.Parse(text).OrFail();
        return duration > TimeSpan.Zero ? duration.Ticks : throw new CliException($"{flag.Name} must be positive");
    }
}

/// <summary><c>auth info</c>: shows what users need to log in.</summary>
internal sealed class AuthInfoCommand : CliCommand
{
    public AuthInfoCommand(CliContext context)
        : base(context, "info", "Show how users log in: the providers, the dashboard's URL and the CA fingerprint") =>
        FormatsReport("{{.CAFingerprint}}");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LoginOptions options = await daemon.CallAsync(() => daemon.Logins.GetLoginOptionsAsync(new(), daemon.Soon(ct)));
        string providers = options.Providers.Count > 0 ? string.Join(", ", options.Providers) : "none";
        string? dashboard = options.DashboardHost.Length > 0 ? $"https://{options.DashboardHost}" : null;
        string command = $"cluster login {string.Join(',', options.Managers)} --ca-fingerprint {options.CaFingerprint}";
        JsonObject json = new()
        {
            ["Providers"] = JsonText.Of(options.Providers),
            ["Dashboard"] = dashboard ?? "",
            ["CAFingerprint"] = options.CaFingerprint,
            ["Managers"] = JsonText.Of(options.Managers),
            ["Command"] = command,
        };
        await Report.WriteAsync(
            json,
            $"Providers:       {providers} (for people; 'cluster auth provider ls' includes CI)",
            $"Dashboard:       {dashboard ?? "no route"}",
            $"CA fingerprint:  {options.CaFingerprint}",
            $"Command:         {command}"
        );
    }
}

/// <summary>The <c>rm</c> of providers, rules and links.</summary>
internal sealed class AuthRemoveCommand : CliCommand
{
    private readonly Removal _remove;
    private readonly Argument<string[]> _names;

    public AuthRemoveCommand(CliContext context, string description, string nameDescription, Removal remove)
        : base(context, "rm", description, "remove")
    {
        _remove = remove;
        _names = OneOrMore("NAME", nameDescription);
    }

    public delegate AsyncUnaryCall<LoginChanged> Removal(
        Logins.LoginsClient logins,
        RemoveLoginItemRequest request,
        CallOptions options
    );

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ForEachAsync(flags.GetRequiredValue(_names), name => RemoveAsync(daemon, name, ct), ct);

    private async Task RemoveAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        RemoveLoginItemRequest request = new() { Name = name };
        LoginChanged changed = await daemon.ChangeAsync(_ => _remove(daemon.Logins, request, daemon.Soon(ct)), ct);
        await Output.WriteLineAsync(name);
        if (changed.RevokedIdentities > 0)
        {
            await Context.Error.WriteLineAsync($"Sessions ended: {changed.RevokedIdentities}");
        }
    }
}

/// <summary>The <c>ls</c> of providers, rules and links.</summary>
internal abstract class AuthListCommand : CliCommand
{
    private readonly ListFormat _columns;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    protected AuthListCommand(CliContext context, string description, ListFormat columns)
        : base(context, "ls", description, "list")
    {
        _columns = columns;
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected abstract IEnumerable<JsonObject> RowsOf(GetLoginSettingsResponse all);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        GetLoginSettingsResponse all = await daemon.CallAsync(() =>
            daemon.Logins.GetLoginSettingsAsync(new(), daemon.Soon(ct))
        );
        await _columns.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), RowsOf(all));
    }
}
