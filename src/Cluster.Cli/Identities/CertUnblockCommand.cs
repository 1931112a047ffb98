namespace Cluster.Cli.Identities;

/// <summary><c>cert unblock</c>: lets a revoked user log in again.</summary>
internal sealed class CertUnblockCommand : CliCommand
{
    private readonly Argument<string[]> _names;

    public CertUnblockCommand(CliContext context)
        : base(context, "unblock", "Let a revoked user log in again; their revoked certificates stay revoked") =>
        _names = OneOrMore("NAME", "User name");

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ForEachAsync(
            flags.GetRequiredValue(_names),
            async name =>
            {
                await daemon.UnblockLoginsAsync(name, ct);
                await Output.WriteLineAsync(name);
            },
            ct
        );
}
