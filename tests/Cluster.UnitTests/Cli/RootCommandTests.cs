using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary><c>node ca</c>.</summary>
public sealed class RootCommandTests
{
    [Fact]
    public async Task Exchanges_the_root_for_that_of_a_file()
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        string directory = Path.GetDirectoryName(daemon.Socket)!;
        string root = Path.Combine(directory, "root.pem"), key = Path.Combine(directory, "root.key");
        using ECDsa pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        DateTimeOffset begin = DateTimeOffset.UnixEpoch;
        using X509Certificate2 certificate =
            new CertificateRequest("CN=root", pair, HashAlgorithmName.SHA256).CreateSelfSigned(begin, begin.AddDays(1));
        await File.WriteAllTextAsync(root, certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(key, pair.ExportPkcs8PrivateKeyPem());
        string[] flags =
        [
            "--rotate", "--ca-cert", root, "--ca-key", key, "--cert-expiry", "48h", "--external-ca", "protocol=cfssl,url=https://ca.test/sign",
        ];

        CliResult waited = await daemon.RunAsync(["node", "ca", .. flags]);
        string note = Cluster.Cli.Nodes.NodeCaCommand.IdentityNote + "\n";
        Assert.Equal((certificate.ExportCertificatePem() + "\n", note + "the root CA has been rotated\n"), (waited.Output, waited.Error));
        RotateRootRequest request = Assert.IsType<RotateRootRequest>(Assert.Single(daemon.Control.Changes));
        Assert.Equal(certificate.RawData, request.CertificateDer.ToByteArray());
        Assert.Equal(pair.ExportPkcs8PrivateKey(), request.KeyPkcs8.ToByteArray());
        Assert.Equal(
            (TimeSpan.FromHours(48).Ticks, "https://ca.test/sign"), (request.CertificateExpiryTicks, Assert.Single(request.ExternalCas).Url));

        Assert.Equal("", (await daemon.RunAsync(["node", "ca", .. flags, "--quiet"])).Error);
        Assert.Equal(note, (await daemon.RunAsync(["node", "ca", .. flags, "--detach"])).Error);
        Assert.Equal(certificate.ExportCertificatePem() + "\n", await daemon.OkAsync("node", "ca"));
    }
}
