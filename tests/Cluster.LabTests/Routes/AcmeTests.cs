using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>Orders certificates from a real ACME server. Needs Debian's package pebble.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class AcmeTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "certified";

    [Theory]
    [InlineData("http")]
    [InlineData("tls-alpn")]
    public Task Every_node_serves_the_ordered_certificate(string challenge) =>
        fixture.RunAsync(output, (lab, ct) => OrderAsync(lab, challenge, ct));

    private static async Task OrderAsync(Lab lab, string challenge, CancellationToken ct)
    {
        string site = $"{challenge}.acme.test";
        string page = $"{site}/cgi-bin/ready.cgi";
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--route", site, "lab/web:1"], ct)).OrThrow();

        // The leader places the order, and another node must respond to the challenge.
        string follower = (await lab.NodesAsync(ct)).First(node => node.ManagerStatus != "Leader").Host;
        using NamespaceThread lan = await NamespaceThread.StartAsync("acme", lab.LanNamespace);
        await using PebbleServer pebble = new(lab, lan);
        await pebble.StartAsync(follower, ct);
        string root = await pebble.GetRootAsync(ct);
        using (HttpClient visitor = SiteVisitor.Create(lan, follower, root))
        {
            await visitor.GetsAsync($"http://{page}", ["200 ready"], ct);
            await visitor.GetsAsync($"https://{page}", ["The remote certificate is invalid"], ct);
        }

        await ConfigureAsync(lab, PebbleServer.DirectoryUrl, pebble.CertificateFile, challenge, ct);
        await WaitForCertificateAsync(lab, site, ct);

        // The visitor has only Pebble's root, so the handshake also proves that the intermediate is served.
        foreach (string host in lab.Hosts)
        {
            using HttpClient visitor = SiteVisitor.Create(lan, host, root);
            await visitor.GetsAsync($"https://{page}", ["200 ready"], ct);
        }

        await ConfigureAsync(lab, server: "off", caFile: "", challenge: "auto", ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        await lab.RemoveSecretAsync($"site:{site}", ct);
    }

    private static async Task ConfigureAsync(
        Lab lab,
        string server,
        string caFile,
        string challenge,
        CancellationToken ct
    )
    {
        string[] command = ["route", "config", "--acme", server, "--acme-ca", caFile, "--acme-challenge", challenge];
        (await lab.ClusterAsync(command, ct)).OrThrow();
    }

    private static Task WaitForCertificateAsync(Lab lab, string site, CancellationToken ct)
    {
        string[] inspect = ["route", "inspect", "--no-resolve", "-f", "{{.Issuer}} {{.CertificateError}}", site];
        return Eventually.HoldsAsync(
            $"{site} has a certificate from Pebble",
            Eventually.Patience,
            async token =>
            {
                CommandResult route = await lab.ClusterAsync(inspect, token);
                return route.Output == PebbleServer.DirectoryUrl ? null : route.Output + route.Errors;
            },
            ct
        );
    }
}
