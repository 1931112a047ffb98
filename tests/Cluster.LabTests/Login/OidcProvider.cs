using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Login;

/// <summary>npm's <c>oidc-provider</c> on the lab's network, with a private CA.</summary>
internal sealed class OidcProvider(Lab lab, NamespaceThread lan, string directory) : IAsyncDisposable
{
    public const string Issuer = $"https://{Lab.LanAddress}:9443";
    public const string ClientSecret = "lab secret+/";

    private static readonly string Script = Path.Combine(
        Path.GetDirectoryName(Lab.Script)!,
        "../tests/Cluster.LabTests/Login/provider/provider.js"
    );

    private RunningProgram? _program;

    public string CertificateFile => Path.Combine(directory, "provider.pem");

    private string KeyFile => Path.Combine(directory, "provider.key");

    /// <summary>Fills in the provider's forms. It asks for consent once for each of its sessions.</summary>
    public static async Task SignInAsync(Browser browser, string user, CancellationToken ct)
    {
        await browser.TypeAsync("//input[@name='login']", user, ct);
        await browser.TypeAsync("//input[@name='password']", "any", ct);
        await browser.ClickAsync("//button[.='Sign-in']", ct);
        await browser.ClickAsync("//button[.='Continue']", ct);
    }

    /// <summary>Ends the provider's own session, so that another user can sign in.</summary>
    public static async Task SignOutAsync(Browser browser, CancellationToken ct)
    {
        await browser.VisitAsync($"{Issuer}/session/end", "sign-out", ct);
        await browser.ClickAsync("//button[@value='yes']", ct);
        await browser.ShowsAsync("Sign-out Success", ct);
    }

    public async Task StartAsync(string[] redirects, CancellationToken ct)
    {
        string modules = Environment.GetEnvironmentVariable("CLUSTER_TEST_OIDC_MODULES")
            ?? throw new InvalidOperationException("CLUSTER_TEST_OIDC_MODULES is not set: run deploy/test");
        await WriteCertificateAsync(ct);
        string[] command = [$"NODE_PATH={modules}", "node", Script, Issuer, CertificateFile, KeyFile, .. redirects];
        _program = await RunningProgram.StartAsync(lan, "env", command, "listening", ct);
    }

    /// <param name="claims">As a query string.</param>
    /// <param name="ct">Gives up.</param>
    public async Task<string> JobTokenAsync(string claims, CancellationToken ct)
    {
        string[] curl = ["curl", "-fsS", "--cacert", CertificateFile, $"{Issuer}/job?{claims}"];
        return (await lab.ExecuteAsync("lan", curl, ct)).OrThrow().Output;
    }

    public ValueTask DisposeAsync() => _program?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task WriteCertificateAsync(CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Parse(Lab.LanAddress));
        CertificateRequest request = new("CN=provider", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        await File.WriteAllTextAsync(CertificateFile, certificate.ExportCertificatePem(), ct);
        await File.WriteAllTextAsync(KeyFile, key.ExportPkcs8PrivateKeyPem(), ct);
    }
}
