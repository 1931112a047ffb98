using Cluster.Api.V1;

namespace Cluster.Cli.Login;

/// <summary><c>auth rule create</c>.</summary>
internal sealed class RuleCreateCommand : CliCommand
{
    private readonly Argument<string> _name;
    private readonly Option<string> _provider;
    private readonly Option<string> _group;
    private readonly Option<string> _email;
    private readonly Option<string[]> _claims;
    private readonly RightsFlags _rights;

    public RuleCreateCommand(CliContext context)
        : base(context, "create", "Give a role and scope to the users or jobs that meet all conditions", "add")
    {
        _name = One("NAME", "Rule name");
        _provider = Text("--provider", "Provider whose tokens the rule applies to (required)");
        _group = Text("--group", "Condition: the user is in this group");
        _email = Text("--email", "Condition: the user has this verified email address, or one of '*@example.com'");
        _claims = Texts("--claim", "Condition: CLAIM=VALUE, in which * matches any text; can be repeated");
        _rights = new RightsFlags(this);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LoginRule rule = new()
        {
            Name = flags.GetRequiredValue(_name),
            Provider = flags.GetValue(_provider) ?? throw new CliException("--provider is required"),
            Conditions = { (flags.GetValue(_claims) ?? []).Select(ParseClaim) },
            Rights = await _rights.ReadAsync(flags, daemon, ct),
        };
        if (flags.GetValue(_group) is { } group)
        {
            rule.Conditions.Add(new LoginCondition { Pattern = group });
        }

        if (flags.GetValue(_email) is { } email)
        {
            rule.Conditions.Add(new LoginCondition { Claim = "email", Pattern = email });
        }

        await daemon.ChangeAsync(_ => daemon.Logins.AddLoginRuleAsync(rule, daemon.Soon(ct)), ct);
        await Output.WriteLineAsync(rule.Name);
    }

    private static LoginCondition ParseClaim(string text) =>
        text.Split('=', 2) is [{ Length: > 0 } claim, string pattern]
            ? new LoginCondition { Claim = claim, Pattern = pattern }
            : throw new CliException($"--claim: '{text}' is not CLAIM=VALUE");
}

/// <summary><c>auth rule ls</c>.</summary>
internal sealed class RuleListCommand(CliContext context) : AuthListCommand(context, "List rules", Columns)
{
    private static readonly ListFormat Columns = new(
        [
            new("ID", "NAME"),
            new("Name", "NAME"),
            new("Provider", "PROVIDER"),
            new("Conditions", "CONDITIONS"),
            new("Role", "ROLE"),
            new("Scope", "SCOPE"),
        ],
        "{{.Name}}\t{{.Provider}}\t{{.Conditions}}\t{{.Role}}\t{{.Scope}}"
    );

    protected override IEnumerable<JsonObject> RowsOf(GetLoginSettingsResponse all) =>
        all.Settings.Rules.Select(static rule => new JsonObject
        {
            ["ID"] = rule.Name,
            ["Name"] = rule.Name,
            ["Provider"] = rule.Provider,
            ["Conditions"] = string.Join(' ', rule.Conditions.Select(Describe)),
            ["Role"] = RightsFlags.RoleOf(rule.Rights),
            ["Scope"] = RightsFlags.ScopeOf(rule.Rights),
        });

    private static string Describe(LoginCondition condition) =>
        $"{(condition.Claim.Length > 0 ? condition.Claim : "group")}={condition.Pattern}";
}
