using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Routes;

/// <summary>
/// Pebble, the ACME test server of Let's Encrypt, on the lab's network. It verifies signatures and challenges, and
/// resolves names with a DNS server of its own.
/// </summary>
internal sealed class PebbleServer(Lab lab, NamespaceThread lan) : IAsyncDisposable
{
    public const string DirectoryUrl = $"https://{AcmeAddress}/dir";

    private const string AcmeAddress = $"{Lab.LanAddress}:14000";
    private const string ManagementAddress = $"{Lab.LanAddress}:15000";
    private const string DnsAddress = $"{Lab.LanAddress}:8053";

    private readonly string _directory = Directory.CreateTempSubdirectory("pebble-").FullName;
    private readonly List<RunningProgram> _programs = [];

    /// <summary>The self-signed certificate of Pebble's own HTTPS endpoints.</summary>
    public string CertificateFile => Path.Combine(_directory, "certificate.pem");

    private string KeyFile => Path.Combine(_directory, "key.pem");

    /// <summary>Starts the server. Every name resolves to <paramref name="challengedHost"/>.</summary>
    public async Task StartAsync(string challengedHost, CancellationToken ct)
    {
        await StartDnsAsync(Lab.AddressOf(challengedHost), ct);
        await WriteCertificateAsync(ct);
        string configFile = Path.Combine(_directory, "config.json");
        string config = $$"""
            {
              "pebble": {
                "listenAddress": "{{AcmeAddress}}",
                "managementListenAddress": "{{ManagementAddress}}",
                "certificate": "{{CertificateFile}}",
                "privateKey": "{{KeyFile}}",
                "httpPort": 80,
                "tlsPort": 443
              }
            }
            """;
        await File.WriteAllTextAsync(configFile, config, ct);
        string[] command =
        [
            "PEBBLE_VA_NOSLEEP=1",
            "pebble",
            "-strict",
            "-config",
            configFile,
            "-dnsserver",
            DnsAddress,
        ];
        _programs.Add(await RunningProgram.StartAsync(lan, "env", command, "Listening on", ct));
        await GetAsync(DirectoryUrl, ct);
    }

    /// <summary>Returns the root of the issued certificates in PEM. Pebble generates one at each start.</summary>
    public Task<string> GetRootAsync(CancellationToken ct) => GetAsync($"https://{ManagementAddress}/roots/0", ct);

    public async ValueTask DisposeAsync()
    {
        foreach (RunningProgram program in _programs)
        {
            await program.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private async Task StartDnsAsync(string address, CancellationToken ct)
    {
        // Empty values disable its challenge responders: only the cluster may respond.
        string[] options =
        [
            $"-dns01={DnsAddress}",
            $"-management={Lab.LanAddress}:8055",
            $"-defaultIPv4={address}",
            "-defaultIPv6=",
            "-http01=",
            "-https01=",
            "-tlsalpn01=",
        ];
        _programs.Add(await RunningProgram.StartAsync(lan, "pebble-challtestsrv", options, "Starting", ct));
    }

    private async Task WriteCertificateAsync(CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Parse(Lab.LanAddress));
        CertificateRequest request = new("CN=pebble", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        await File.WriteAllTextAsync(CertificateFile, certificate.ExportCertificatePem(), ct);
        await File.WriteAllTextAsync(KeyFile, key.ExportPkcs8PrivateKeyPem(), ct);
    }

    /// <summary>Retries, because Pebble announces its addresses before it listens on them.</summary>
    private async Task<string> GetAsync(string url, CancellationToken ct)
    {
        string[] curl = ["curl", "-fsS", "--retry", "8", "--retry-connrefused", "--cacert", CertificateFile, url];
        return (await lab.ExecuteAsync("lan", curl, ct)).OrThrow().Output;
    }
}
