using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Import.Steps;
using Cluster.Manager.Routes;
using Cluster.Model.Validation;
using Cluster.Traefik;
using Xunit;

namespace Cluster.UnitTests.Routes.Certificates;

public sealed class AcmeFileTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns a file with one resolver.</summary>
    internal static string FileOf(string host, string pem) =>
        $$$"""{"le": {"Account": {"PrivateKey": "account"}, "Certificates": [{{{Entry(host, pem, pem)}}}]}}""";

    [Fact]
    public void Reads_all_resolvers_and_says_why_entries_are_skipped()
    {
        string valid = TestCertificates.SelfSigned("a.test", Start);
        string expired = TestCertificates.SelfSigned("old.test", Start, days: 2);
        string wildcard = TestCertificates.SelfSigned("*.b.test", Start);
        string staged = Staged();
        string text = $$"""
            {
              "unused": {"Account": null, "Certificates": null},
              "http": {"Certificates": [
                {{Entry("old.test", expired, expired)}}, {{Entry("mixed.test", valid, expired)}}, null,
                {"domain": {"main": "cut.test"}, "certificate": "!"}, {{Entry("a.test", valid, valid)}}]},
              "dns": {"Certificates": [{{Entry("*.b.test", wildcard, wildcard)}}, {{Entry("a.test", staged, staged)}}]}
            }
            """;

        AcmeFile file = AcmeFile.Parse(Encoding.UTF8.GetBytes(text));

        Assert.Equal(["a.test", "*.b.test"], file.UsableAt(Start.AddDays(5)).Select(static entry => entry.Name));
        Assert.Equal(
            [
                "the certificate of old.test is skipped: it expired on 2030-01-03",
                "the certificate of mixed.test is skipped: it is not a certificate with its key",
                "the certificate of cut.test is skipped: it is not a certificate with its key",
                "the certificate of a.test is skipped: browsers do not trust the staging server of Let's Encrypt",
            ],
            file.SkippedAt(Start.AddDays(5))
        );
    }

    [Theory]
    [InlineData("", "not valid JSON")]
    [InlineData("""{"a": 1, "a": 2}""", "not valid JSON")]
    [InlineData("[1]", "no certificates")]
    [InlineData("""{"Account": {}, "Certificates": [{}]}""", "no certificates of Traefik 2 or 3")]
    public void Names_the_fault_of_another_file(string text, string fault)
    {
        AcmeFile file = AcmeFile.Parse(Encoding.UTF8.GetBytes(text));

        Assert.Empty(file.UsableAt(Start));
        Assert.Contains(fault, Assert.Single(file.SkippedAt(Start)), StringComparison.Ordinal);
    }

    [Fact]
    public void Reads_a_file_that_PowerShell_has_saved()
    {
        string text = "\uFEFF" + FileOf("a.test", TestCertificates.SelfSigned("a.test", Start));
        Assert.Equal("a.test", Assert.Single(AcmeFile.Parse(Encoding.Unicode.GetBytes(text)).UsableAt(Start)).Name);
    }

    [Fact]
    public void An_import_divides_many_certificates_among_secrets()
    {
        string pem = TestCertificates.SelfSigned("a.test", Start) + new string('\n', 10_000);
        AcmeEntry one = AcmeFile.Parse(Encoding.UTF8.GetBytes(FileOf("a.test", pem))).UsableAt(Start).Single();
        AcmeEntry[] entries = [.. Enumerable.Range(0, 50).Select(number => one with { Name = $"n{number}" })];

        byte[][] secrets = [.. CertificateTransfer.Pack(entries)];

        Assert.All(secrets, static secret => Assert.InRange(secret.Length, 1, SecretSpecValidator.MaxSecretBytes));
        Assert.Equal(entries, secrets.SelectMany(static secret => AcmeFile.Parse(secret).UsableAt(Start)));
    }

    private static string Entry(string host, string chain, string key) =>
        $$"""{"domain": {"main": "{{host}}"}, "certificate": "{{Encode(chain)}}", "key": "{{Encode(key)}}"}""";

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private static string Staged()
    {
        using ECDsa key = SiteRoot.NewKey();
        CertificateRequest request = new("CN=\"(STAGING) Test\"", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.CreateSelfSigned(Start, Start.AddDays(100));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
    }
}
