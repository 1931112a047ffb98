using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>
/// Sites with certificates from Caddy's ACME server, which runs beside the hosts. Needs chromium in PATH, and a
/// caddy that knows <c>lifetime</c>: version 2.6 of Debian 12 passes over it.
/// </summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "long")]
public sealed class CertifiedSiteTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const int Rate = 1000;
    private const string Directory = $"https://{Lab.LanAddress}:9443/acme/local/directory";

    private const string Stack = """
        services:
          shop: { image: "lab/nginx:1", deploy: { replicas: 3 }, x-cluster-routes: [shop.test] }
          blog: { image: "lab/web:1", deploy: { replicas: 2 }, x-cluster-routes: ["blog.test,tls=required"] }
          api: { image: "lab/web:1", deploy: { replicas: 2 }, x-cluster-routes: [{ route: shop.test/api, strip: true, prefix: /cgi-bin }] }
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public async Task Visitors_notice_no_update_renewal_lost_leader_or_restarted_node() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        var place = System.IO.Directory.CreateTempSubdirectory("sites").FullName;
        using var lan = await NamespaceThread.StartAsync("visitors", lab.LanNamespace);
        await using var caddy = await StartAcmeAsync(lan, place, ct);
        var root = await File.ReadAllTextAsync($"{place}/caddy/pki/authorities/local/root.crt", ct);
        (await lab.ClusterWithInputAsync("m1", Stack, ["stack", "deploy", "-c", "-", "sites"], ct)).OrThrow();
        (await lab.ClusterWithInputAsync("m1", root, ["route", "config", "--acme", Directory, "--acme-ca", "-"], ct))
            .OrThrow();
        HttpClient[] visitors = [.. lab.Hosts.Select(host => SiteVisitor.Create(lan, host, root))];
        foreach (var visitor in visitors)
        {
            await visitor.GetsAsync("https://shop.test/", ["200"], ct);
            await visitor.GetsAsync("https://shop.test/api/ready.cgi", ["200 ready"], ct);
            await visitor.GetsAsync("https://blog.test/cgi-bin/ready.cgi", ["200 ready"], ct);
        }

        Assert.Contains("ready", await BrowseAsync(lab, place, root, "https://shop.test/api/ready.cgi", ct),
            StringComparison.Ordinal);

        // Only the first certificates came by HTTP-01; the renewal needs TLS-ALPN-01 and a new leader.
        (await lab.ClusterAsync(["route", "config", "--acme-challenge", "tls-alpn"], ct)).OrThrow();
        await UnderLoadAsync(visitors, async () =>
        {
            (await lab.ClusterAsync(["service", "update", "--force", "sites_shop"], ct)).OrThrow();
            var expiry = await ExpiryAsync(lab, "m2", ct);
            await lab.KillDaemonAsync("m1", ct);
            await Eventually.HoldsAsync("the certificate is renewed", Limit, async token =>
                string.CompareOrdinal(await ExpiryAsync(lab, "m2", token), expiry) > 0 ? null : expiry, ct);
            await lab.StartAsync("m1", ct);
        });

        // Nobody can answer at the address of a machine that is off, so visitors use the other two meanwhile.
        await UnderLoadAsync(visitors[..2], async () =>
        {
            await lab.RebootAsync("m3", ct);
            await visitors[2].GetsAsync("https://shop.test/", ["200"], ct);
        });

        (await lab.ClusterAsync(["route", "config", "--acme", "off"], ct)).OrThrow();
        (await lab.ClusterAsync(["stack", "rm", "sites"], ct)).OrThrow();
        System.IO.Directory.Delete(place, recursive: true);
    }, more: Limit);

    /// <summary>Requests begin when their time has come, whether or not the earlier ones were answered.</summary>
    private async Task UnderLoadAsync(HttpClient[] visitors, Func<Task> disturb)
    {
        ConcurrentBag<string> failures = [];
        List<Task> open = [];
        var (began, count) = (TimeProvider.System.GetTimestamp(), 0);
        var disturbing = Task.Run(disturb);
        while (!disturbing.IsCompleted)
        {
            for (var due = Rate * TimeProvider.System.GetElapsedTime(began).TotalSeconds; count < due; count++)
                open.Add(VisitAsync(visitors[count % visitors.Length]));
            open.RemoveAll(request => request.IsCompletedSuccessfully);
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, CancellationToken.None);
        }

        await Task.WhenAll([.. open, disturbing]);
        output.WriteLine($"{count} requests in {TimeProvider.System.GetElapsedTime(began)}, {failures.Count} failed");
        Assert.Empty(failures.CountBy(failure => failure));

        async Task VisitAsync(HttpClient visitor)
        {
            var answer = await visitor.VisitAsync("https://shop.test/", CancellationToken.None);
            if (!answer.StartsWith("200", StringComparison.Ordinal)) failures.Add(answer);
        }
    }

    private static async Task<string> ExpiryAsync(Lab lab, string manager, CancellationToken ct) =>
        (await lab.ClusterAsync(
            manager, ["route", "inspect", "--no-resolve", "-f", "{{.NotAfter}}", "sites_shop"], ct)).Output.Trim();

    /// <summary>The server finds the names in a hosts file of its own. Its certificates are due after 3 minutes.</summary>
    private static async Task<RunningProgram> StartAcmeAsync(NamespaceThread lan, string place, CancellationToken ct)
    {
        await File.WriteAllTextAsync($"{place}/hosts", $"{Lab.AddressOf("m2")} shop.test blog.test\n", ct);
        await File.WriteAllTextAsync($"{place}/Caddyfile", $$"""
            {
                admin off
                skip_install_trust
                auto_https disable_redirects
            }
            https://{{Lab.LanAddress}}:9443 {
                tls internal
                acme_server {
                    lifetime 5m
                }
            }
            """, ct);
        const string Script =
            "mount --bind $0/hosts /etc/hosts && HOME=$0 XDG_DATA_HOME=$0 exec caddy run --config $0/Caddyfile 2>&1";
        return await RunningProgram.StartAsync(
            lan, "unshare", ["--mount", "sh", "-c", Script, place], "certificate obtained successfully", ct);
    }

    /// <summary>
    /// Returns the page as Chromium shows it. A policy, which only this process sees, makes it trust the root.
    /// </summary>
    private static async Task<string> BrowseAsync(Lab lab, string place, string root, string url, CancellationToken ct)
    {
        using var certificate = X509Certificate2.CreateFromPem(root);
        var policies = System.IO.Directory.CreateDirectory($"{place}/chromium/policies/managed").FullName;
        await File.WriteAllTextAsync($"{policies}/root.json", $$"""{"CACertificates": ["{{Convert.ToBase64String(certificate.RawData)}}"]}""", ct);
        var script =
            "mount --bind $0/chromium /etc/chromium && HOME=$0 exec chromium --headless=new --no-sandbox --no-proxy-server "
            + $"--disable-dev-shm-usage --host-resolver-rules='MAP *.test {Lab.AddressOf("m3")}, MAP * ~NOTFOUND' --dump-dom {url}";
        var page = await Command.RunAsync(
            "nsenter", [$"--net={lab.LanNamespace}", "unshare", "--mount", "sh", "-c", script, place], ct);
        Assert.DoesNotContain("ERR_CERT", page.OrThrow().Output, StringComparison.Ordinal);
        return page.Output;
    }
}
