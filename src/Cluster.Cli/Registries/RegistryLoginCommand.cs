using Cluster.Api.V1;
using Cluster.Model.Specs;
using Cluster.Model.Validation;

namespace Cluster.Cli.Registries;

/// <summary>
/// <c>registry login</c>: logs in once for the whole cluster. The password is never an argument, which other users
/// could see and the shell history would keep.
/// </summary>
internal sealed class RegistryLoginCommand : CliCommand
{
    private readonly Option<string> _user;
    private readonly Option<bool> _fromInput;
    private readonly Option<string> _roots;
    private readonly Option<string[]> _mirrors;
    private readonly Option<bool> _unchecked;
    private readonly Option<bool> _insecure;
    private readonly Option<bool> _isToken;
    private readonly Option<string> _helper;
    private readonly Argument<string> _registry;

    public RegistryLoginCommand(CliContext context)
        : base(
            context, "login",
            "Log in to a registry for the whole cluster. The cluster stores the login, and gives it to managers and to nodes that run images "
                + "for which it applies; read-only credentials are enough")
    {
        _registry = Added(new Argument<string>("REGISTRY")
        {
            Description = "Registry as in image names, such as registry.example.org:5000, or REGISTRY/PATH for only the repositories at and "
                + "below that path",
            DefaultValueFactory = _ => RegistryName.Default,
        });
        _user = Text("--username", "User name", "-u");
        _fromInput = Switch("--password-stdin", "Read the password from standard input (default: prompt for it)");
        _roots = Text("--ca-cert", "PEM file with additional CA certificates that nodes trust for this registry");
        _mirrors = Texts("--mirror", "Mirror to try first, as HOST or HOST/PATH; it also resolves tags, so use one that you trust; can be repeated");
        _insecure =
            Switch("--insecure", "Allow plain HTTP if the registry does not support HTTPS; use only on trusted networks");
        _isToken =
            Switch("--identity-token", "Log in with an identity token, which is read like a password, instead of a user name");
        _helper = Text(
            "--credential-helper",
            "NAME of a program docker-credential-NAME, installed on every manager, that supplies and renews the login; for administrators");
        _unchecked = Switch("--no-check", "Do not verify the login; use this for a registry that managers cannot reach");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        RepositoryPrefix name = RepositoryPrefix.Parse(flags.GetRequiredValue(_registry)).OrFail();
        string helper = ReadHelper(flags);
        string user = flags.GetValue(_user) ?? "";
        string roots = flags.GetValue(_roots) is { } file
            ? await InputFile.ReadTextAsync(Context, file, RegistryValidator.MaxRoots, ct)
            : "";
        if (flags.GetValue(_roots) is { } empty && roots.Length == 0)
            throw new CliException($"--ca-cert: '{empty}' is empty, but must contain a PEM certificate");
        if (flags.GetValue(_isToken))
        {
            if (user.Length > 0) throw new CliException("--identity-token cannot be combined with --username");
            user = Model.Objects.Registry.IdentityTokenUser;
        }

        bool isInsecure = flags.GetValue(_insecure);
        ValueList<string> mirrors =
            (flags.GetValue(_mirrors) ?? []).Select(mirror => RepositoryPrefix.ParseMirror(mirror).OrFail().ToString()).ToValueList();
        bool hasLogin = user.Length > 0 || helper.Length > 0;
        if (!hasLogin && roots.Length == 0 && mirrors.IsEmpty && !isInsecure)
            throw new CliException(
                "--username is missing; without a login, use --ca-cert to trust the registry, "
                    + "--insecure to use it without TLS, or --mirror to add mirrors");
        if (name.Path.Length > 0 && (!hasLogin || !mirrors.IsEmpty))
            throw new CliException($"only a login can be limited to {name}: give --mirror, --ca-cert and --insecure for {name.Registry}");
        if (name.Path.Length > 0 || helper.Length > 0 || mirrors.Any(static mirror => mirror.Contains('/', StringComparison.Ordinal)))
            await RegistryFeatures.RequireAsync(daemon, "the cluster cannot store credential helpers, or logins and mirrors with a path", ct);
        Model.Objects.Registry registry = new()
        {
            Name = name.Registry, User = user, Password = user.Length == 0 ? "" : await ReadPasswordAsync(flags, user, name.ToString(), ct),
            Roots = roots, Mirrors = mirrors, IsInsecure = isInsecure,
        };
        if (!registry.IsEmpty() && RegistryValidator.Validate(registry) is { } error) throw new CliException(error.Message);
        SetRegistryRequest request = new()
        {
            Registry = registry.ToProto(), Repository = name.Path, CredentialHelper = helper,
            Unchecked = flags.GetValue(_unchecked) || (!hasLogin && roots.Length == 0),
        };
        await daemon.ChangeAsync(
            id => daemon.Control.SetRegistryAsync(new SetRegistryRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
        await Output.WriteLineAsync(name.ToString());
    }

    private string ReadHelper(ParseResult flags)
    {
        if (flags.GetValue(_helper) is not { } helper) return "";
        if (flags.GetValue(_user) is not null || flags.GetValue(_fromInput) || flags.GetValue(_isToken))
            throw new CliException("--credential-helper cannot be combined with --username, --password-stdin or --identity-token");
        return RegistryValidator.CredentialHelper(helper) is { } error ? throw new CliException(error.Message) : helper;
    }

    /// <summary>Some passwords are whole files with several lines.</summary>
    private async Task<string> ReadPasswordAsync(ParseResult flags, string user, string registry, CancellationToken ct) => flags.GetValue(_fromInput)
        ? (await InputFile.ReadTextAsync(Context, "-", RegistryValidator.MaxPassword, ct)).TrimEnd('\r', '\n')
        : Context.ReadSecret(
            flags.GetValue(_isToken) ? $"Identity token for {registry}: " : $"Password for {user} at {registry}: ")
            ?? "";
}
