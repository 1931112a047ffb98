using Cluster.Api.V1;

namespace Cluster.Cli.Registries;

/// <summary><c>registry logout</c>: removes a login. Containers keep running, and nodes keep their images.</summary>
internal sealed class RegistryLogoutCommand : CliCommand
{
    private readonly Argument<string[]> _registries;

    public RegistryLogoutCommand(CliContext context)
        : base(context, "logout", "Delete the logins and certificates of registries") =>
        _registries = OneOrMore("REGISTRY", "Registry, as shown by 'cluster registry ls'");

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        return ForEachAsync(flags.GetRequiredValue(_registries), RemoveAsync, ct);

        async Task RemoveAsync(string name)
        {
            await daemon.ChangeAsync(
                id => daemon.Control.RemoveRegistryAsync(new RemoveRegistryRequest { RequestId = id, Name = name }, daemon.Soon(ct)), ct);
            await Output.WriteLineAsync(name);
        }
    }
}
