using Cluster.Api.V1;

namespace Cluster.Cli.Login;

/// <summary>The flags for the role and scope that a rule or link gives.</summary>
internal sealed class RightsFlags
{
    private readonly Option<string> _role = new("--role")
    {
        Description = "reader, operator or administrator (required)",
    };

    private readonly Option<string[]> _teams = new("--team")
    {
        Description = "Limit access to the rights of this team; can be repeated",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string[]> _stacks = new("--stack")
    {
        Description = "Limit access to the stacks that match this pattern, such as 'staging*'; can be repeated",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string[]> _grants = new("--grant")
    {
        Description = "With --stack: also allow KIND:PATTERN, as for 'cluster cert issue'; can be repeated",
        Arity = ArgumentArity.OneOrMore,
    };

    public RightsFlags(Command command)
    {
        command.Add(_role);
        command.Add(_teams);
        command.Add(_stacks);
        command.Add(_grants);
    }

    public static string RoleOf(LoginRights rights) => rights.Role.ToString().ToLowerInvariant();

    public static string ScopeOf(LoginRights rights) =>
        string.Join(
            ' ',
            rights
                .Teams.Select(static team => $"team:{team}")
                .Concat(rights.Stacks.Select(static stack => $"stack:{stack}"))
                .Concat(rights.Grants)
        );

    public static string Describe(LoginRights rights) =>
        ScopeOf(rights) is { Length: > 0 } scope ? $"{RoleOf(rights)}, {scope}" : RoleOf(rights);

    public async Task<LoginRights> ReadAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LoginRights rights = Read(flags);
        await daemon.RequireTeamsAsync(rights, ct);
        return rights;
    }

    private LoginRights Read(ParseResult flags) =>
        new()
        {
            Role = flags.GetValue(_role)?.ToLowerInvariant() switch
            {
                "reader" => UserRole.Reader,
                "operator" => UserRole.Operator,
                "administrator" => UserRole.Administrator,
                _ => throw new CliException("--role must be reader, operator or administrator"),
            },
            Teams = { (flags.GetValue(_teams) ?? []).Distinct() },
            Stacks = { flags.GetValue(_stacks) ?? [] },
            Grants = { flags.GetValue(_grants) ?? [] },
        };
}
