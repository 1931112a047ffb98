using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Client.Login;
using Cluster.Model.Certificates;
using Cluster.Rpc;

namespace Cluster.Client.Contexts;

/// <summary>
/// One PEM file with everything that a user needs to access a cluster remotely: the managers' addresses, the user's
/// certificate and key, and the root that signs the managers' certificates (two roots during a rotation).
/// </summary>
internal sealed record IdentityBundle(IReadOnlyList<string> Managers, string CertificatePem, string KeyPem, IReadOnlyList<string> RootsPem)
{
    private const string ManagersPrefix = "# managers: ";
    private const string LoginPrefix = "# login: ";
    private const string CertificateLabel = "CERTIFICATE";

    public LoginState Login { get; init; }

    public DateTime ExpiresUtc => X509Certificate2.CreateFromPem(CertificatePem).NotAfter.ToUniversalTime();

    public UserIdentity Person => UserIdentity.TryRead(X509Certificate2.CreateFromPem(CertificatePem))
        ?? throw new CliException("the identity's certificate is not a user certificate");

    public static IdentityBundle Create(
        IEnumerable<string> managers, ReadOnlySpan<byte> certificateDer, ECDsa key, params IEnumerable<byte[]> rootsDer) =>
        new(
            [.. managers], PemEncoding.WriteString(CertificateLabel, certificateDer), key.ExportPkcs8PrivateKeyPem(),
            [.. rootsDer.Select(der => PemEncoding.WriteString(CertificateLabel, der))]);

    public static IdentityBundle Read(string path)
    {
        string text = InputFile.ReadText(path);
        List<string> certificates = [];
        string? key = null;
        for (ReadOnlySpan<char> rest = text; PemEncoding.TryFind(rest, out PemFields fields); rest = rest[fields.Location.End..])
        {
            string block = rest[fields.Location].ToString();
            if (rest[fields.Label] is CertificateLabel) certificates.Add(block);
            else key ??= block;
        }

        string managers = text.Split('\n').FirstOrDefault(line => line.StartsWith(ManagersPrefix, StringComparison.Ordinal)) ?? "";
        if (key is null || certificates.Count is not (2 or 3) || managers.Length == 0)
            throw new CliException($"{path} is not an identity file from 'cluster cert issue' (managers, certificate, key and root certificate)");
        return new IdentityBundle(
            managers[ManagersPrefix.Length..].Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            certificates[0],
            key,
            certificates[1..])
        {
            Login = Enum.GetValues<LoginState>().FirstOrDefault(state => text.Contains($"{LoginPrefix}{state}", StringComparison.Ordinal)),
        };
    }

    /// <summary>Returns null unless the identity is from a login that has expired, or whose user has logged out.</summary>
    public string? WhyLoginEnded(string context, TimeProvider time) => Login switch
    {
        LoginState.LoggedOut => $"you have logged out of context {context}: run 'cluster login'",
        LoginState.LoggedIn when time.GetUtcNow().UtcDateTime > ExpiresUtc =>
            $"your session in context {context} expired at {ExpiresUtc:u}: run 'cluster login'",
        _ => null,
    };

    public Task WriteAsync(string path)
    {
        string text = $"{ManagersPrefix}{string.Join(",", Managers)}\n{CertificatePem}\n{KeyPem}\n{string.Join('\n', RootsPem)}\n";
        if (Login != LoginState.None) text += $"{LoginPrefix}{Login}\n";
        return WholeFile.WriteAsync(path, replaces: true, WholeFile.Private, file => file.WriteAsync(Encoding.ASCII.GetBytes(text)).AsTask());
    }

    /// <summary>
    /// Exports the bundle as PKCS#12 for browsers, including the roots. It uses the older encryption scheme, because
    /// Apple's keychains read no newer one, so the password must be unguessable.
    /// </summary>
    public byte[] ToPkcs12(string password)
    {
        X509Certificate2Collection all =
            [X509Certificate2.CreateFromPem(CertificatePem, KeyPem), .. RootsPem.Select(static pem => X509Certificate2.CreateFromPem(pem))];
        return all.ExportPkcs12(Pkcs12ExportPbeParameters.Pkcs12TripleDesSha1, password);
    }

    /// <summary>
    /// Returns TLS settings that present the user's certificate and accept only a manager of the same cluster.
    /// </summary>
    /// <param name="time">The clock.</param>
    /// <param name="refused">Called with the reason why a server was rejected.</param>
    public RpcClientTls ToTls(TimeProvider time, Action<ManagerDistrust> refused)
    {
        X509Certificate2 certificate = ClientCertificate.Load(CertificatePem, KeyPem);
        TrustedRoots roots = new(
            RootsPem.Select(pem => ImmutableArray.Create(X509Certificate2.CreateFromPem(pem).RawDataMemory.Span)), [], generation: 0);
        ClusterTrust trust = new(roots, Person.ClusterId, time);
        SslStreamCertificateContext context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        return new RpcClientTls
        {
            ServerName = CertificateIdentity.ManagerUnit,
            Certificate = () => context,
            ValidateServer = (_, server, chain, _) =>
            {
                if (trust.CheckManager(server, chain) is not { } distrust) return true;
                refused(distrust);
                return false;
            },
        };
    }
}
