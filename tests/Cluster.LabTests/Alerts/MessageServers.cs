using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;

namespace Cluster.LabTests.Alerts;

/// <summary>A mail server (aiosmtpd) and an ntfy server on the lab's network, both with TLS from a private CA.</summary>
internal sealed class MessageServers(Lab lab, NamespaceThread lan) : IAsyncDisposable
{
    public const string StartTlsUrl = $"smtp://{Lab.LanAddress}";
    public const string ImplicitTlsUrl = $"smtps://{Lab.LanAddress}";
    public const string NtfyUrl = $"https://{NtfyAddress}/secret-topic";
    public const string MailPassword = "correct horse";

    private const string NtfyAddress = $"{Lab.LanAddress}:8443";

    private readonly string _directory = Directory.CreateTempSubdirectory("alerts-").FullName;
    private readonly List<RunningProgram> _programs = [];

    public string CertificateFile => Path.Combine(_directory, "certificate.pem");

    private string KeyFile => Path.Combine(_directory, "key.pem");

    private string MailboxFile => Path.Combine(_directory, "mailbox");

    public async Task StartAsync(CancellationToken ct)
    {
        await WriteCertificateAsync(ct);
        await File.WriteAllTextAsync(MailboxFile, "", ct);
        string script = Path.Combine(
            Path.GetDirectoryName(Lab.Script)!,
            "../tests/Cluster.LabTests/Alerts/mail_server.py"
        );
        string[] mail = [script, Lab.LanAddress, "587", "465", CertificateFile, KeyFile, MailPassword, MailboxFile];
        _programs.Add(await RunningProgram.StartAsync(lan, "/usr/bin/python3", mail, "listening", ct));

        string ntfy = Environment.GetEnvironmentVariable("CLUSTER_TEST_NTFY")
            ?? throw new InvalidOperationException(
                "CLUSTER_TEST_NTFY does not name the program ntfy: run 'deploy/test cluster'"
            );

        // It logs to standard error, and must not limit the rate at which the test polls.
        string[] serve =
        [
            "-c",
            "exec \"$@\" 2>&1",
            "sh",
            ntfy,
            "serve",
            "--listen-http=",
            $"--listen-https={NtfyAddress}",
            "--web-root=disable",
            $"--cert-file={CertificateFile}",
            $"--key-file={KeyFile}",
            $"--visitor-request-limit-exempt-hosts={Lab.LanAddress}",
        ];
        _programs.Add(await RunningProgram.StartAsync(lan, "sh", serve, "Listening on", ct));
        await ReadNotificationsAsync(ct);
    }

    /// <summary>Each mail has <c>to</c> from its envelope, <c>headers</c> with names in lower case, and <c>body</c>.</summary>
    public async Task<JsonNode[]> ReadMailsAsync(CancellationToken ct)
    {
        // What follows the last line break is still being written.
        string[] lines = (await File.ReadAllTextAsync(MailboxFile, ct)).Split('\n')[..^1];
        return [.. lines.Select(static line => JsonNode.Parse(line)!)];
    }

    /// <summary>Returns what a subscriber of the topic gets.</summary>
    public async Task<JsonNode[]> ReadNotificationsAsync(CancellationToken ct)
    {
        string[] curl =
        [
            "curl",
            "-fsS",
            "--retry",
            "8",
            "--retry-connrefused",
            "--cacert",
            CertificateFile,
            $"{NtfyUrl}/json?poll=1",
        ];
        return
        [
            .. (await lab.ExecuteAsync("lan", curl, ct)).OrThrow().Lines.Select(static line => JsonNode.Parse(line)!),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (RunningProgram program in _programs)
        {
            await program.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private async Task WriteCertificateAsync(CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Parse(Lab.LanAddress));
        CertificateRequest request = new("CN=receivers", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        await File.WriteAllTextAsync(CertificateFile, certificate.ExportCertificatePem(), ct);
        await File.WriteAllTextAsync(KeyFile, key.ExportPkcs8PrivateKeyPem(), ct);
    }
}
