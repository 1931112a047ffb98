using Cluster.Api.V1;

namespace Cluster.Cli.Identities;

/// <summary><c>cert revoke</c>: ends the access of a name, of one certificate, or of everybody.</summary>
internal sealed class CertRevokeCommand : CliCommand
{
    private readonly Option<string[]> _ids;
    private readonly Option<bool> _all;
    private readonly Option<bool> _force;
    private readonly Option<bool> _yes;
    private readonly Argument<string[]> _names;

    public CertRevokeCommand(CliContext context)
        : base(context, "revoke", "Revoke all certificates of a user, end their open sessions, and block their logins")
    {
        _ids = Texts("--id", "Revoke only the certificate with this id from 'cert ls'; its user can still log in");
        _all = Switch(
            "--all",
            "Revoke all certificates of all users, including your own; people can still log in again"
        );
        _force = Switch("--force", "Revoke a NAME that 'cert ls' does not show", "-f");
        _yes = Switch("--yes", "With --all: do not prompt for confirmation", "-y");
        _names = Added(new Argument<string[]>("NAME") { Description = "User name", Arity = ArgumentArity.ZeroOrMore });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] names = flags.GetValue(_names) ?? [];
        string[] ids = flags.GetValue(_ids) ?? [];
        bool isForced = flags.GetValue(_force);
        bool[] choices = [names.Length > 0, ids.Length > 0, flags.GetValue(_all)];
        if (choices.Count(static isChosen => isChosen) != 1)
        {
            throw new CliException("give either NAME, --id ID or --all: 'cluster cert ls' lists names and ids");
        }

        if (flags.GetValue(_all))
        {
            // --force is the released spelling of --yes.
            await RevokeAllAsync(daemon, flags.GetValue(_yes) || isForced, ct);
            return;
        }

        await ForEachAsync(names, name => RevokeAsync(daemon, new() { Name = name, Force = isForced }, name, ct), ct);
        await ForEachAsync(ids, id => RevokeAsync(daemon, new() { IdentityId = id }, id, ct), ct);
    }

    private async Task RevokeAllAsync(DaemonConnection daemon, bool isConfirmed, CancellationToken ct)
    {
        if (!isConfirmed)
        {
            const string Question =
                "This revokes the certificates of all users and CI jobs. Root on a manager can issue new ones. Continue?";
            await Confirmation.AskAsync(Context, Question, "revoked", ct);
        }

        await daemon.RevokeAsync(new() { All = true }, ct);
        await Output.WriteLineAsync("All user certificates are revoked.");
    }

    private async Task RevokeAsync(
        DaemonConnection daemon,
        RevokeIdentitiesRequest request,
        string target,
        CancellationToken ct
    )
    {
        RevokeIdentitiesResponse response = await daemon.RevokeAsync(request, ct);
        await Output.WriteLineAsync(target);
        await Output.FlushAsync(ct);
        if (request.HasName)
        {
            await Context.Error.WriteLineAsync(
                $"Revoked all certificates of {target} ({response.Revoked} listed as valid). "
                    + $"Logins are blocked until 'cluster cert unblock {target}'."
            );
        }

        if (response.IssuedByRevoked.Count > 0)
        {
            IEnumerable<string> issued = response.IssuedByRevoked.Select(static one =>
                $"{one.Name} ({HumanText.ShortId(one.Id)})"
            );
            await Context.Error.WriteLineAsync(
                $"warning: {target} issued these identities, which stay valid, and may have kept their keys: {string.Join(", ", issued)}"
            );
            IEnumerable<string> ids = response.IssuedByRevoked.Select(static one =>
                $"--id {HumanText.ShortId(one.Id)}"
            );
            await Context.Error.WriteLineAsync($"To revoke them too: cluster cert revoke {string.Join(' ', ids)}");
        }
    }
}
