using Cluster.Api.V1;

namespace Cluster.Cli.Registries;

/// <summary><c>registry logout</c>: removes a login. Containers keep running, and nodes keep their images.</summary>
internal sealed class RegistryLogoutCommand : CliCommand
{
    private readonly Argument<string[]> _registries;

    public RegistryLogoutCommand(CliContext context)
        : base(context, "logout", "Delete a registry's login and settings, or the login for a path, with the logins of services there") =>
        _registries = OneOrMore("REGISTRY", "Registry or REGISTRY/PATH, as shown by 'cluster registry ls'");

    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        return ForEachAsync(flags.GetRequiredValue(_registries), RemoveAsync, ct);

        async Task RemoveAsync(string name)
        {
            if (RepositoryPrefix.Parse(name) is { IsOk: true, Value.Path.Length: > 0 })
                await RegistryFeatures.RequireAsync(daemon, "the cluster has no logins for a path", ct);
            await daemon.ChangeAsync(
                id => daemon.Control.RemoveRegistryAsync(new RemoveRegistryRequest { RequestId = id, Name = name }, daemon.Soon(ct)), ct);
            await Output.WriteLineAsync(name);
        }
    }
}
