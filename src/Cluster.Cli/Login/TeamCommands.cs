using Cluster.Api.V1;
using Cluster.Cli.Certificates;
using Cluster.Model.Identities;

namespace Cluster.Cli.Login;

/// <summary><c>auth team create</c>.</summary>
internal sealed class TeamCreateCommand : CliCommand
{
    public const string QuotaForms = "cpus=NUMBER, memory=SIZE, tasks=NUMBER or volumes=SIZE";

    private readonly Argument<string> _name;
    private readonly Option<string[]> _stacks;
    private readonly Option<string[]> _grants;
    private readonly Option<string[]> _quotas;

    public TeamCreateCommand(CliContext context)
        : base(
            context,
            "create",
            "Create a team; --team of 'cert issue', 'auth rule create' and 'auth link create' gives it members"
        )
    {
        _name = One("NAME", "Team name");
        _stacks = Texts("--stack", "A pattern of the team's stacks, such as 'shop*' (default: the stack NAME)");
        _grants = Texts("--grant", $"Also allow something outside those stacks: {CertIssueCommand.GrantForms}");
        _quotas = Texts("--quota", $"Limit all its stacks together: {QuotaForms}");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        ChangeTeamRequest request = new()
        {
            Name = name,
            Add = new()
            {
                Stacks = { flags.GetValue(_stacks) is { Length: > 0 } stacks ? stacks : [name] },
                Grants = { flags.GetValue(_grants) ?? [] },
            },
            Quotas = { flags.GetValue(_quotas) ?? [] },
        };
        await PrintAsync(Context, name, await daemon.CreateTeamAsync(request, ct));
    }

    public static async Task PrintAsync(CliContext context, string name, ChangeTeamResponse changed)
    {
        foreach (string warning in changed.Warnings)
        {
            await context.Error.WriteLineAsync($"warning: {warning}");
        }

        await context.Output.WriteLineAsync(name);
    }
}

/// <summary><c>auth team update</c>.</summary>
internal sealed class TeamUpdateCommand : CliCommand
{
    private readonly Argument<string> _name;
    private readonly Option<string[]> _stackAdd;
    private readonly Option<string[]> _stackRemove;
    private readonly Option<string[]> _grantAdd;
    private readonly Option<string[]> _grantRemove;
    private readonly Option<string[]> _quotas;

    public TeamUpdateCommand(CliContext context)
        : base(context, "update", "Change a team; it takes effect at once for its members and Git sources")
    {
        _name = One("NAME", "Team name");
        _stackAdd = Texts("--stack-add", "Add a pattern of stack names");
        _stackRemove = Texts("--stack-rm", "Remove a pattern of stack names");
        _grantAdd = Texts("--grant-add", $"Add a grant: {CertIssueCommand.GrantForms}");
        _grantRemove = Texts("--grant-rm", "Remove a grant");
        _quotas = Texts("--quota", $"Set a limit: {TeamCreateCommand.QuotaForms}; the amount 'none' removes it");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ChangeTeamRequest request = new()
        {
            Name = flags.GetRequiredValue(_name),
            Add = new() { Stacks = { flags.GetValue(_stackAdd) ?? [] }, Grants = { flags.GetValue(_grantAdd) ?? [] } },
            Remove = new()
            {
                Stacks = { flags.GetValue(_stackRemove) ?? [] },
                Grants = { flags.GetValue(_grantRemove) ?? [] },
            },
            Quotas = { flags.GetValue(_quotas) ?? [] },
        };
        if (request.Add.CalculateSize() + request.Remove.CalculateSize() + request.Quotas.Count == 0)
        {
            throw new CliException(
                "nothing to change: you can use --stack-add, --stack-rm, --grant-add, --grant-rm and --quota"
            );
        }

        await TeamCreateCommand.PrintAsync(Context, request.Name, await daemon.UpdateTeamAsync(request, ct));
    }
}

/// <summary><c>auth team ls</c>.</summary>
internal sealed class TeamListCommand : CliCommand
{
    private static readonly ListFormat Columns = new(
        [
            new("ID", "NAME"),
            new("Name", "NAME"),
            new("Scope", "SCOPE"),
            new("Quota", "USE/QUOTA"),
            new("PersonalTo", "PERSONAL TO"),
        ],
        "{{.Name}}\t{{.Scope}}\t{{.Quota}}\t{{.PersonalTo}}"
    );

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public TeamListCommand(CliContext context)
        : base(context, "ls", "List teams with the use of their quotas; members see their own", "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Quota}}'");
        _quiet = Switch("--quiet", "Print only names", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await Columns.WriteAsync(
            Output,
            flags.GetValue(_format),
            flags.GetValue(_quiet),
            (await daemon.ListTeamsAsync(ct)).Select(RowOf)
        );

    private static JsonObject RowOf(ListedTeam listed)
    {
        TeamRecord team = listed.Team.ToModel();
        return new()
        {
            ["ID"] = team.Name,
            ["Name"] = team.Name,
            ["Scope"] = team.Scope.ToString(),
            ["Quota"] = team.Quota.Describe(listed.Use?.ToModel()),
            ["PersonalTo"] = team.PersonalTo,
        };
    }
}

/// <summary><c>auth team rm</c>.</summary>
internal sealed class TeamRemoveCommand : CliCommand
{
    private readonly Argument<string[]> _names;

    public TeamRemoveCommand(CliContext context)
        : base(
            context,
            "rm",
            "Remove teams that have no members, rules, links or Git sources; their stacks stay",
            "remove"
        ) => _names = OneOrMore("NAME", "Team name");

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ForEachAsync(flags.GetRequiredValue(_names), name => RemoveAsync(daemon, name, ct), ct);

    private async Task RemoveAsync(DaemonConnection daemon, string name, CancellationToken ct)
    {
        await daemon.RemoveTeamAsync(name, ct);
        await Output.WriteLineAsync(name);
    }
}
