using System.Security.Cryptography;
using Cluster.Client.Contexts;
using Cluster.Client.Login;
using Grpc.Core;

namespace Cluster.Cli.Login;

/// <summary>
/// <c>logout</c>: revokes the context's identity, and erases its key. The context stays, so that <c>login</c> finds the
/// cluster again, and so that commands do not silently go to this machine's daemon instead.
/// </summary>
internal sealed class LogoutCommand : CliCommand
{
    private const string RegistryHint = "for an image registry, use 'cluster registry logout'";

    private readonly Argument<string> _registry;

    public LogoutCommand(CliContext context)
        : base(context, "logout", "End the session of 'cluster login' in the current context")
    {
        _registry = Added(
            new Argument<string>("REGISTRY")
            {
                Description = "Not accepted",
                Arity = ArgumentArity.ZeroOrOne,
                Hidden = true,
            }
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        if (flags.GetValue(_registry) is not null)
        {
            throw new CliException($"'cluster logout' takes no argument; {RegistryHint}");
        }

        ContextStore contexts = new(Context.Environment);
        string name = daemon.ContextName;
        if (contexts.FindLogin(name) is not { } identity)
        {
            await ConnectionChoice.WarnIfOverriddenAsync(Context);
            throw new CliException($"context {name} is not from 'cluster login'; {RegistryHint}");
        }

        if (identity.WhyLoginEnded(name, Context.Time) is null)
        {
            await RevokeAsync(daemon, ct);
        }

        // An identity file always has a key. This one belongs to no certificate.
        using ECDsa unrelated = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await contexts.ReplaceAsync(
            name,
            identity with
            {
                KeyPem = unrelated.ExportPkcs8PrivateKeyPem(),
                Login = LoginState.LoggedOut,
            }
        );
        await Output.WriteLineAsync(name);
    }

    private static async Task RevokeAsync(DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            await daemon.ChangeAsync(_ => daemon.Logins.LogOutAsync(new(), daemon.Soon(ct)), ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unauthenticated)
        {
            // The cluster no longer accepts the identity, which is what was asked for.
        }
    }
}
