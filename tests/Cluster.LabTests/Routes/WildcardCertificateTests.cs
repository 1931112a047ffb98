using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class WildcardCertificateTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task Every_node_serves_a_name_with_the_certificate_that_covers_it() => fixture.RunAsync(output, VisitAsync);

    private static async Task VisitAsync(Lab lab, CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("*.wild.test");
        CertificateRequest request = new("CN=wild", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(30));
        string root = certificate.ExportCertificatePem();
        (
            await lab.ClusterWithInputAsync(
                "m1",
                $"{root}\n{key.ExportPkcs8PrivateKeyPem()}",
                ["secret", "create", "wild", "-"],
                ct
            )
        ).OrThrow();
        string[] routes = ["--route", "a.wild.test,cert=wild", "--route", "b.wild.test"];
        (await lab.ClusterAsync(["service", "create", "--name", "wild", .. routes, "lab/web:1"], ct)).OrThrow();

        using NamespaceThread lan = await NamespaceThread.StartAsync("wild", lab.LanNamespace);
        foreach (string host in lab.Hosts)
        {
            using HttpClient visitor = SiteVisitor.Create(lan, host, root);
            await visitor.GetsAsync("https://b.wild.test/cgi-bin/ready.cgi", ["200 ready"], ct);
        }

        string[] inspect = ["route", "inspect", "--no-resolve", "-f", "{{.Issuer}}", "b.wild.test"];
        Assert.Equal("secret wild", (await lab.ClusterAsync(inspect, ct)).Output);
        (await lab.ClusterAsync(["service", "rm", "--wait", "wild"], ct)).OrThrow();
        await lab.RemoveSecretAsync("wild", ct);
    }
}
