using Cluster.Api.V1;

namespace Cluster.Backups;

/// <summary>Tells the user what a restore means for identities, and offers to revoke all of them.</summary>
internal static class RestoredIdentities
{
    public const string FlagHelp =
        "Revoke all user certificates, because the backup lacks later revocations; =false keeps them without asking "
        + "(default: ask on a terminal, otherwise keep them)";

    private const string Undone =
        "A restore undoes the revocations, scope changes and CA rotations since the backup, so people who were removed may have access again.";

    /// <param name="context">Gets the question.</param>
    /// <param name="given">The flag's value, or null without the flag.</param>
    /// <param name="ct">Cancels the question.</param>
    /// <returns>Whether to revoke all identities.</returns>
    public static async Task<bool> DecideAsync(CliContext context, bool? given, CancellationToken ct)
    {
        if (given is not null || !Confirmation.CanAsk(context))
        {
            return given ?? false;
        }

        await context.Error.WriteAsync($"{Undone}\nRevoke all user certificates, including those of CI? [y/N] ");
        await context.Error.FlushAsync(ct);
        using StreamReader input = new(context.OpenInput());
        return Confirmation.IsYes(await input.ReadLineAsync(ct) ?? "");
    }

    public static Task ReportAsync(CliContext context, RestoreRequest request, InitResponse response)
    {
        if (response.IdentitiesRevoked)
        {
            return context.Error.WriteLineAsync(
                "All user certificates are revoked: 'cluster cert issue' creates new ones. "
                    + "People who were revoked after the backup can log in again until you repeat 'cluster cert revoke NAME'."
            );
        }

        if (request.RevokeIdentities)
        {
            throw new CliException(
                "the state is restored, but this clusterd is too old to revoke identities: 'cluster node ca --rotate' revokes all of them"
            );
        }

        return context.Error.WriteLineAsync(
            $"warning: {Undone} Repeat 'cluster cert revoke NAME', or revoke all certificates with 'cluster cert revoke --all'."
        );
    }
}
