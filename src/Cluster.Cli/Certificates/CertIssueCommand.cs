using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.Model.Ids;
using Google.Protobuf;

namespace Cluster.Cli.Certificates;

/// <summary>
/// <c>cert issue</c>: lets a user access the cluster from another machine. The key is generated locally and never sent.
/// </summary>
internal sealed class CertIssueCommand : CliCommand
{
    public const string GrantForms =
        "secret:NAME, config:NAME, volume:NAME, network:NAME, image:NAME, build:NAME, registry:HOST, "
            + "hostname:NAME, port:PORT[-PORT], priority:NUMBER, node-access, bind:PATH or host";

    /// <summary>The password's length in base 36: short enough to type, and too long to guess.</summary>
    private const int PasswordDigits = 16;

    private readonly Option<string> _role;
    private readonly Option<string> _expiry;
    private readonly Option<string[]> _teams;
    private readonly Option<string[]> _stacks;
    private readonly Option<string[]> _grants;
    private readonly Option<string> _output;
    private readonly Option<bool> _browser;
    private readonly Argument<string> _name;

    public CertIssueCommand(CliContext context)
        : base(context, "issue", "Issue a user certificate, for 'cluster context create' on another machine. It is valid until it expires, "
            + "is revoked ('cluster cert revoke'), or the root CA is rotated")
    {
        _role = Text("--role",
            "reader (read-only), operator (changes workloads; the default) or administrator (grants access, sees keys, takes backups). "
                + "Required in a production cluster, except with --team or --stack");
        _expiry = Text("--expiry", "Validity period, such as 30d, at most that of your own certificate (default: same as node certificates)");
        _teams = Texts("--team", "Limit the identity to the rights of this team (see 'cluster auth team')");
        _stacks = Texts("--stack", "Limit the identity to the stacks that match this pattern, such as 'staging*' (default: the whole cluster)");
        _grants = Texts("--grant", $"With --stack, also allow something outside those stacks: {GrantForms}");
        _output = Text("--output", "Output file (default: NAME.cluster.pem, or NAME.p12 for a browser)", "-o");
        _browser = Switch(
            "--browser",
            "Write a PKCS#12 file for browsers and print its password; for the dashboard that managers serve with 'clusterd --dashboard-addr'");
        _name = One("NAME", "User name; it is logged with every change that the user makes");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string name = flags.GetRequiredValue(_name);
        string path = flags.GetValue(_output) ?? (flags.GetValue(_browser) ? $"{name}.p12" : $"{name}.cluster.pem");
        if (File.Exists(path)) throw new CliException($"{path} already exists: choose another name with --output");
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        IssueUserCertificateRequest request = new()
        {
            CsrDer = ByteString.CopyFrom(new CertificateRequest(new X500DistinguishedName(""), key, HashAlgorithmName.SHA256).CreateSigningRequest()),
            Name = name,
            Role = ParseRole(flags.GetValue(_role)),
            LifetimeTicks = flags.GetValue(_expiry) is { } expiry ? GoDuration.Parse(expiry).OrFail().Ticks : 0,
            Teams = { flags.GetValue(_teams) ?? [] },
            Stacks = { flags.GetValue(_stacks) ?? [] },
            Grants = { flags.GetValue(_grants) ?? [] },
        };
        if (request is { Stacks.Count: 0, Grants.Count: > 0 })
            throw new CliException(request.Teams.Count > 0
                ? "--grant needs --stack: 'cluster auth team update --grant-add' changes the grants of a team"
                : "--grant needs --stack: an identity without --stack may use the whole cluster");
        if (flags.GetValue(_role) is null && request is { Teams.Count: 0, Stacks.Count: 0 }) await CheckDefaultRoleAsync(daemon, ct);
        IssueUserCertificateResponse issued = await daemon.CallAsync(() => daemon.Control.IssueUserCertificateAsync(request, daemon.Soon(ct)));
        byte[][] roots = issued.NextRootCertificateDer.IsEmpty
            ? [issued.RootCertificateDer.ToByteArray()]
            : [issued.RootCertificateDer.ToByteArray(), issued.NextRootCertificateDer.ToByteArray()];
        IdentityBundle identity = IdentityBundle.Create(issued.Managers, issued.CertificateDer.Span, key, roots);
        if (request.Stacks.Count + request.Teams.Count > 0 && !identity.Person.IsScoped)
        {
            // A manager of an earlier release ignores the scope. The key is dropped, so nobody can use the certificate.
            throw Model.FeatureLevels.TooLow($"identities cannot be limited to {(request.Teams.Count > 0 ? "teams" : "stacks")}").ToRpcException();
        }

        if (flags.GetValue(_browser)) await WriteForBrowserAsync(identity, path);
        else await identity.WriteAsync(path);
        await Output.WriteLineAsync(path);
    }

    /// <summary>An operator without a scope can mount any directory of any node, so a production cluster makes none by default.</summary>
    private static async Task CheckDefaultRoleAsync(DaemonConnection daemon, CancellationToken ct)
    {
        GetClusterResponse response = await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new GetClusterRequest(), daemon.Soon(ct)));
        if (response.Cluster.Spec.Production)
            throw new CliException(
                "--role is required in a production cluster, because an operator without a scope can become root on every node: "
                    + "give --role reader, operator or administrator, or limit the identity with --team or --stack");
    }

    private async Task WriteForBrowserAsync(IdentityBundle identity, string path)
    {
        string password = new RequestId(Context.Ids.Next()).ToString()[^PasswordDigits..];
        byte[] content = identity.ToPkcs12(password);
        await WholeFile.WriteAsync(path, replaces: true, WholeFile.Private, file => file.WriteAsync(content).AsTask());
        await Context.Error.WriteLineAsync(
            $"The browser will ask for its password: {password}\n"
                + "The browser shows a certificate warning once for each manager: accept it to continue.");
    }

    private static UserRole ParseRole(string? text) => text?.ToLowerInvariant() switch
    {
        null or "operator" => UserRole.Operator,
        "reader" => UserRole.Reader,
        "administrator" => UserRole.Administrator,
        _ => throw new CliException($"unknown role '{text}': you can use reader, operator and administrator"),
    };
}
