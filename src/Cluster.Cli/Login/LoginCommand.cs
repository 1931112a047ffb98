using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.Client.Login;
using Cluster.Model.Login;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Cli.Login;

/// <summary>
/// <c>login</c>: gets a short-lived identity, and saves it as the current context. The key is generated here and never
/// sent.
/// </summary>
internal sealed class LoginCommand : CliCommand
{
    private const int MaxTokenBytes = 32 << 10;
    private const string RegistryHint = "for an image registry, use 'cluster registry login'";

    private readonly Argument<string> _address;
    private readonly Option<string> _fingerprint;
    private readonly Option<string> _managers;
    private readonly Option<string> _name;
    private readonly Option<string> _provider;
    private readonly Option<string> _rule;
    private readonly Option<bool> _device;
    private readonly Option<int> _port;
    private readonly Option<string> _tokenFile;
    private readonly Option<string> _tokenVariable;

    public LoginCommand(CliContext context)
        : base(context, "login", "Log in to a cluster with a browser, a one-time link or the token of a CI job")
    {
        _address = Added(
            new Argument<string>("ADDRESS")
            {
                Description =
                    "The dashboard's URL, a login link ('-' reads it from standard input), or a manager's HOST[:PORT] "
                    + "with --ca-fingerprint (default: the cluster of the current context)",
                Arity = ArgumentArity.ZeroOrOne,
            }
        );
        _fingerprint = Text("--ca-fingerprint", "Fingerprint of the cluster's CA, as 'cluster auth info' shows it");
        _managers = Text("--manager", "Manager addresses, comma-separated, to use instead of the advertised ones");
        _name = Text("--name", "Name of the context (default: the host name)");
        _provider = Text("--provider", "Provider to log in with, if the cluster has several");
        _rule = Text("--rule", "Use only this one of the rules that match you");
        _device = Switch("--device", "Log in with a browser on another device");
        _port = new Option<int>("--port")
        {
            Description = "Local port for the provider's redirect",
            DefaultValueFactory = _ => LoginUrls.CallbackPort,
        };
        Add(_port);
        _tokenFile = Text("--token-file", "File with the OIDC token of a CI job; '-' reads standard input");
        _tokenVariable = Text("--token-env", "Environment variable with the OIDC token of a CI job");
        NotBuiltSince(RegistryHint, "--username", "-u", "--password", "-p", "--password-stdin");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ContextStore contexts = new(Context.Environment);
        LogInRequest request = new() { Provider = flags.GetValue(_provider) ?? "", Rule = flags.GetValue(_rule) ?? "" };
        string? address = flags.GetValue(_address);
        if (address == "-")
        {
            address = await InputFile.ReadTextAsync(Context, "-", MaxTokenBytes, ct);
        }

        LoginLinkText? link = ReadLink(address);
        await ReadProofAsync(flags, link, request, ct);
        ClusterAddress cluster = link is not null
            ? ClusterAddress.OfLink(address!, link)
            : await FindClusterAsync(flags, address, contexts, daemon.ContextName, ct);
        if (flags.GetValue(_managers) is { } managers)
        {
            cluster = cluster with { Managers = ConnectionChoice.ParseHosts(managers) };
        }

        // A link or token works once, so whatever can fail on this machine comes first.
        string name = flags.GetValue(_name) ?? cluster.Name;
        contexts.PrepareLogin(name);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest signing = new(new X500DistinguishedName(""), key, HashAlgorithmName.SHA256);
        request.CsrDer = ByteString.CopyFrom(signing.CreateSigningRequest());
        using AnonymousConnection manager = await AnonymousConnection.OpenAsync(Context, cluster, ct);
        LogInResponse response = await LogInAsync(flags, manager, request, ct);

        // The addresses that worked come first: the advertised ones may be private.
        IssueUserCertificateResponse issued = response.Identity;
        IEnumerable<ByteString> roots = [issued.RootCertificateDer, issued.NextRootCertificateDer];
        IdentityBundle identity = IdentityBundle.Create(
            cluster.Managers.Union(issued.Managers, StringComparer.Ordinal),
            issued.CertificateDer.Span,
            key,
            roots.Where(static root => !root.IsEmpty).Select(static root => root.ToByteArray())
        );
        await contexts.ReplaceAsync(name, identity with { Login = LoginState.LoggedIn });
        contexts.Use(name);
        await Context.Error.WriteLineAsync(
            $"Logged in as {identity.Person.Name} ({RightsFlags.Describe(response.Rights)}) until {identity.ExpiresUtc:u}"
        );
        await ConnectionChoice.WarnIfOverriddenAsync(Context);
        await Output.WriteLineAsync(name);
    }

    private static LoginLinkText? ReadLink(string? address)
    {
        if (address is null || !LoginLinkText.LooksLikeLink(address))
        {
            return null;
        }

        return LoginLinkText.Parse(address)
            ?? throw new CliException("the login link is incomplete: copy all of it, and put it in quotes");
    }

    private static async Task<string> OnlyProviderAsync(ClusterConnection manager, CancellationToken ct)
    {
        LoginOptions options = await manager.CallAsync(() =>
            manager.Logins.GetLoginOptionsAsync(new(), manager.Soon(ct))
        );
        return options.Providers.Count switch
        {
            1 => options.Providers[0],
            0 => throw new CliException(
                "the cluster has no provider for logins: ask an administrator for a link ('cluster auth link create')"
            ),
            _ => throw new CliException($"choose a provider with --provider: {string.Join(", ", options.Providers)}"),
        };
    }

    private async Task ReadProofAsync(
        ParseResult flags,
        LoginLinkText? link,
        LogInRequest request,
        CancellationToken ct
    )
    {
        string? file = flags.GetValue(_tokenFile);
        string? variable = flags.GetValue(_tokenVariable);
        bool[] ways = [link is not null, file is not null, variable is not null, flags.GetValue(_device)];
        if (ways.Count(static isGiven => isGiven) > 1)
        {
            throw new CliException("give only one of a login link, --token-file, --token-env and --device");
        }

        if (link is not null)
        {
            request.LinkSecret = link.Secret;
        }
        else if (file is not null || variable is not null)
        {
            string? token = file is null
                ? Context.Environment(variable!)
                : await InputFile.ReadTextAsync(Context, file, MaxTokenBytes, ct);
            request.JobToken = string.IsNullOrWhiteSpace(token)
                ? throw new CliException($"{file ?? variable} is empty, but must contain the job's OIDC token")
                : token.Trim();
        }
    }

    private async Task<ClusterAddress> FindClusterAsync(
        ParseResult flags,
        string? address,
        ContextStore contexts,
        string current,
        CancellationToken ct
    )
    {
        string? fingerprint = flags.GetValue(_fingerprint)?.ToLowerInvariant();
        if (fingerprint is not null && !CaFingerprint.IsValid(fingerprint))
        {
            throw new CliException("--ca-fingerprint must be 'sha256:' and 64 hexadecimal digits");
        }

        ClusterAddress cluster;
        if (address is null)
        {
            cluster =
                current != ContextStore.Default && !contexts.IsSsh(current)
                    ? ClusterAddress.OfContext(current, contexts.Load(current))
                    : throw new CliException($"give the dashboard's URL or a login link; {RegistryHint}");
        }
        else if (address.Contains("://", StringComparison.Ordinal))
        {
            cluster =
                Uri.TryCreate(address, UriKind.Absolute, out Uri? url) && url.Scheme == Uri.UriSchemeHttps
                    ? await ClusterAddress.DiscoverAsync(url, ct)
                    : throw new CliException($"'{address}' is not the https URL of a dashboard");
        }
        else
        {
            cluster = fingerprint is not null
                ? ClusterAddress.OfManagers(address, fingerprint)
                : throw new CliException(
                    $"cannot verify {address}: give the dashboard's URL (https://…), or a manager's address with "
                        + $"--ca-fingerprint, which 'cluster auth info' shows; {RegistryHint}"
                );
        }

        return fingerprint is null ? cluster : cluster with { Fingerprints = [fingerprint] };
    }

    private async Task<LogInResponse> LogInAsync(
        ParseResult flags,
        AnonymousConnection manager,
        LogInRequest request,
        CancellationToken ct
    )
    {
        try
        {
            if (request.ProofCase != LogInRequest.ProofOneofCase.None)
            {
                return await manager.CallAsync(() => manager.Logins.LogInAsync(request, manager.Soon(ct)));
            }

            if (request.Provider.Length == 0)
            {
                request.Provider = await OnlyProviderAsync(manager, ct);
            }

            return flags.GetValue(_device)
                ? await new DeviceLogin(Context, manager).RunAsync(request, ct)
                : await new BrowserLogin(Context, manager).RunAsync(request, flags.GetValue(_port), ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new CliException(Model.FeatureLevels.TooLow("the cluster has no logins").Message);
        }
    }
}
