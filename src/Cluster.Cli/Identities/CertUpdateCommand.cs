using Cluster.Api.V1;
using Cluster.Cli.Certificates;

namespace Cluster.Cli.Identities;

/// <summary><c>cert update</c>: changes the stacks and grants of scoped identities, without new certificates.</summary>
internal sealed class CertUpdateCommand : CliCommand
{
    private readonly Option<string[]> _stackAdd;
    private readonly Option<string[]> _stackRemove;
    private readonly Option<string[]> _grantAdd;
    private readonly Option<string[]> _grantRemove;
    private readonly Option<string> _id;
    private readonly Argument<string?> _name;

    public CertUpdateCommand(CliContext context)
        : base(
            context,
            "update",
            "Change the stacks and grants of a user's certificates that were issued with --stack; it takes effect at once"
        )
    {
        _stackAdd = Texts("--stack-add", "Add a pattern of stack names");
        _stackRemove = Texts("--stack-rm", "Remove a pattern of stack names");
        _grantAdd = Texts("--grant-add", $"Add a grant: {CertIssueCommand.GrantForms}");
        _grantRemove = Texts("--grant-rm", "Remove a grant");
        _id = Text("--id", "Change only the certificate with this id from 'cert ls', instead of NAME");
        _name = Added(new Argument<string?>("NAME") { Description = "User name", Arity = ArgumentArity.ZeroOrOne });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        UpdateIdentitiesRequest request = (flags.GetValue(_name), flags.GetValue(_id)) switch
        {
            ({ } name, null) => new() { Name = name },
            (null, { } id) => new() { IdentityId = id },
            _ => throw new CliException("give either NAME or --id ID: 'cluster cert ls' lists names and ids"),
        };
        request.Add = new()
        {
            Stacks = { flags.GetValue(_stackAdd) ?? [] },
            Grants = { flags.GetValue(_grantAdd) ?? [] },
        };
        request.Remove = new()
        {
            Stacks = { flags.GetValue(_stackRemove) ?? [] },
            Grants = { flags.GetValue(_grantRemove) ?? [] },
        };
        if (request.Add.CalculateSize() + request.Remove.CalculateSize() == 0)
        {
            throw new CliException(
                "nothing to change: you can use --stack-add, --stack-rm, --grant-add and --grant-rm"
            );
        }

        await daemon.UpdateIdentitiesAsync(request, ct);
        await Output.WriteLineAsync(request.HasName ? request.Name : request.IdentityId);
    }
}
