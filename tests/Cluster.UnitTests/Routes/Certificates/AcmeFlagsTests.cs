using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.Routes.Certificates;

/// <summary><c>route config</c> against a real manager that has no ACME server.</summary>
public sealed class AcmeFlagsTests : IAsyncLifetime
{
    private NodeDaemon Daemon { get; set; } = null!;

    public async Task InitializeAsync()
    {
        Daemon = await NodeDaemon.StartAsync();
        await Daemon.InitAsync();
    }

    public async Task DisposeAsync() => await Daemon.DisposeAsync();

    [Fact]
    public async Task The_key_of_a_binding_is_never_shown()
    {
        const string Bind = "route config --acme-eab-kid me --acme-eab-key-file -";
        string shown = await RunAsync(Bind, "c2VjcmV0+/8=\r\n");

        Assert.Matches("ACME EAB key ID: me", shown);
        Assert.DoesNotMatch("c2Vj", shown);
        Assert.Matches("only the HMAC key", await RunAsync(Bind, "key: c2VjcmV0"));
        Assert.Matches("needs both", await RunAsync("route config --acme-eab-kid other"));
        Assert.Matches("auto\nACME profile: +p\n", await RunAsync("route config --acme-eab-kid off --acme-profile p"));
    }

    [Theory]
    [InlineData("--acme-ca-cert")]
    [InlineData("--acme-ca")]
    public async Task The_value_off_of_the_root_CA_is_not_read_as_a_file(string flag)
    {
        Assert.Matches(
            "--acme-ca-cert: - must contain PEM certificates",
            await RunAsync($"route config {flag} -", "off")
        );
        Assert.Matches("^ACME server: +off", await RunAsync($"route config {flag} off"));
    }

    [Fact]
    [Needs("lego")]
    public async Task A_provider_is_checked_and_holds_its_secret()
    {
        const string Use = "route config --acme-dns-secret dns --acme-dns-provider";
        Assert.Matches("secret dns does not exist", await RunAsync($"{Use} httpreq"));
        await RunAsync("secret create dns -", "HTTPREQ_USERNAME=me");
        Assert.Matches("exec is not allowed", await RunAsync($"{Use} exec"));
        Assert.Matches("is not a list", await RunAsync($"{Use} httpreq --acme-dns-resolvers a/b"));
        Assert.Matches("from 0s to 5m", await RunAsync($"{Use} httpreq --acme-dns-wait 1h"));

        Assert.Matches(
            "DNS wait: +30s",
            await RunAsync($"{Use} httpreq --acme-dns-resolvers 127.0.0.1,[::1]:53 --acme-dns-wait 30s")
        );

        Assert.Matches("in use by the ACME DNS provider", await RunAsync("secret rm dns"));
        Assert.DoesNotMatch("DNS", await RunAsync("route config --acme-dns-provider off"));
        Assert.Equal("dns\n", await RunAsync("secret rm dns"));
    }

    private async Task<string> RunAsync(string line, string input = "")
    {
        CliResult result = await CliResult.OfAsync(
            static _ => null,
            secret: null,
            ["--socket", Daemon.Socket, .. line.Split(' ')],
            input
        );
        return result.Output + result.Error;
    }
}
