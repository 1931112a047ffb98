using Cluster.Api.V1;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Routes.Certificates;

/// <summary>A real manager orders wildcards from real Pebble, through real lego and through a hook.</summary>
[Needs("lego", "pebble", "pebble-challtestsrv", "curl")]
public sealed class DnsChallengeTests : IAsyncLifetime
{
    private const string Route = "x.d.test,cert-domain=*.d.test";

    private CertifyingManager Leader { get; } = new();

    private OrderClock Clock { get; } = new();

    private LoopbackPebble Pebble { get; } = new();

    public async Task InitializeAsync()
    {
        await Leader.StartAsync(Clock);
        await Pebble.StartAsync(Leader.Folder);
        await Leader.ConfigureAsync(
            new()
            {
                AcmeServer = Pebble.DirectoryUrl,
                AcmeRoots = Pebble.Pem,
                Challenge = RouteChallenge.Dns,
            }
        );
    }

    public async Task DisposeAsync()
    {
        await Pebble.DisposeAsync();
        await Leader.DisposeAsync();
    }

    [Fact]
    public async Task Lego_gets_one_wildcard_for_all_covered_names()
    {
        await BindAsync(LoopbackPebble.Key);
        string login = $"HTTPREQ_ENDPOINT={Pebble.ApiUrl}\r\nHTTPREQ_POLLING_INTERVAL=1\r\nHTTPREQ_USERNAME=me\r\n";
        await UseAsync("httpreq", "wrong", $"{login}HTTPREQ_PASSWORD=wrong-password");
        await Leader.AddAsync(Route, "y.d.test");
        Assert.Matches(
            @"waits for \*.d.test: dns-01: lego: .*unknown login me:\*\*\*",
            await Leader.WaitForErrorAsync("y.d.test")
        );

        await UseAsync(
            "httpreq",
            "right",
            $"\uFEFF# DNS\r\n{login}export HTTPREQ_PASSWORD='{LoopbackPebble.Password}' # new\r\n"
        );

        await AssertWildcardAsync("x.d.test");
        await AssertWildcardAsync("y.d.test");
        await CertifyingManager.WaitAsync(
            () => Task.FromResult(Directory.GetFileSystemEntries(Leader.LegoDirectory)),
            static files => files.Length == 0
        );
    }

    [Fact]
    [Needs("traefik")]
    [Trait("Suite", "traefik")]
    public async Task The_certificates_that_Traefik_has_ordered_serve_until_one_is_due()
    {
        await Leader.AddSecretAsync("acme.json", await OrderWithTraefikAsync());
        string due = TestCertificates.SelfSigned("*.due.test", Leader.Clock.GetUtcNow().AddDays(-70));
        await Leader.AddSecretAsync("old-acme.json", AcmeFileTests.FileOf("*.due.test", due));
        await Leader.AddAsync("a.test", "www.a.test", "x.d.test", "x.due.test");
        await Leader.WaitForAsync("x.due.test", static route => route.Issuer == "secret old-acme.json");

        await BindAsync(LoopbackPebble.Key);
        string login = $"HTTPREQ_ENDPOINT={Pebble.ApiUrl}\nHTTPREQ_POLLING_INTERVAL=1\nHTTPREQ_USERNAME=me\n";
        await UseAsync("httpreq", "dns", $"{login}HTTPREQ_PASSWORD={LoopbackPebble.Password}");

        await Leader.WaitForAsync("x.due.test", route => route.Issuer == Pebble.DirectoryUrl);
        foreach (string host in (string[])["a.test", "www.a.test", "x.d.test"])
        {
            Assert.Equal("secret acme.json", (await Leader.WaitForAsync(host, static _ => true)).Issuer);
        }
    }

    [Fact]
    public async Task Orders_take_turns_and_outlast_the_longest_default_propagation_timeout()
    {
        string[] hosts = ["a.d.test", "b.d.test", "e.test"];
        Pebble.OnCall = () => Clock.Pass(TimeSpan.FromMinutes(65));
        await UseApiAsync("");

        await Leader.AddAsync(hosts);

        foreach (string host in hosts)
        {
            await AssertIssuedAsync(host);
        }

        await CertifyingManager.WaitAsync(() => Task.FromResult(Pebble.Calls.Count), static count => count >= 6);
        Assert.All(Pebble.Calls.Chunk(2), static pair =>
            Assert.Equal(pair[0].Replace("present", "cleanup", StringComparison.Ordinal), pair[1])
        );
    }

    [Fact]
    public async Task An_order_outlasts_the_propagation_timeout_of_its_secret()
    {
        Pebble.OnCall = () => Clock.Pass(TimeSpan.FromHours(3));
        await UseApiAsync("HTTPREQ_PROPAGATION_TIMEOUT=10800");

        await Leader.AddAsync(Route);

        await AssertWildcardAsync("x.d.test");
    }

    [Fact]
    public async Task Unusable_providers_and_variables_are_explained()
    {
        RpcException unknown = await Assert.ThrowsAsync<RpcException>(() => UseAsync("nope", "a", "A=b"));
        Assert.Matches("lego has no DNS provider 'nope'", unknown.Message);
        foreach (string name in new[] { "LD_PRELOAD", "PATH", "EXEC_PATH", "LEGO_DEPLOY_HOOK", "RFC2136_TSIG_FILE" })
        {
            RpcException refused = await Assert.ThrowsAsync<RpcException>(() =>
                UseAsync("rfc2136", name, $"RFC2136_TTL=1\n{name}=private")
            );
            Assert.Matches("line 2: .*; use .*RFC2136_NAMESERVER", refused.Message);
            Assert.DoesNotMatch("private", refused.Message);
        }

        // A build that has this provider stops at the missing credentials, before it calls anything.
        await BindAsync(LoopbackPebble.Key);
        if (await Record.ExceptionAsync(() => UseAsync("cloudflare", "empty", "# none")) is { } early)
        {
            // Debian's newer builds do not list what they lack.
            Assert.Matches("lego's own release", early.Message);
            return;
        }

        await Leader.AddAsync(Route);
        Assert.Matches("built without provider cloudflare|credentials", await Leader.WaitForErrorAsync("x.d.test"));
    }

    [Fact]
    public async Task The_hook_gets_a_wildcard_once_the_account_is_bound()
    {
        string script = $$"""
            #!/bin/sh
            curl -fsS --noproxy '*' -u me:{{LoopbackPebble.Password}} -d "{\"fqdn\":\"$2\",\"value\":\"$3\"}" {{Pebble.ApiUrl}}/$1
            """;
        await File.WriteAllTextAsync(Leader.Hook, script);
        File.SetUnixFileMode(Leader.Hook, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string service = await Leader.AddAsync(Route);
        Assert.Matches("requires external account binding", await Leader.WaitForErrorAsync("x.d.test"));
        await BindAsync(new string('A', 44));
        Assert.Matches("verif", await Leader.WaitForErrorAsync("x.d.test"));
        await Leader.RemoveAsync(service);

        RouteConfig shown = await BindAsync(LoopbackPebble.Key);
        await Leader.RestartAsync();
        await Leader.AddAsync(Route);

        await AssertWildcardAsync("x.d.test");
        Assert.DoesNotMatch(LoopbackPebble.Key, shown.ToString());
    }

    private Task<RouteConfig> BindAsync(string key) =>
        Leader.ConfigureAsync(
            new()
            {
                Acme = new() { EabKeyId = LoopbackPebble.KeyId, EabKey = key },
            }
        );

    private async Task UseAsync(string provider, string secret, string variables)
    {
        await Leader.AddSecretAsync(secret, variables);
        AcmeConfig acme = new()
        {
            DnsProvider = provider,
            DnsSecret = secret,
            DnsResolvers = Pebble.Resolver,
            DnsWaitTicks = 1,
        };
        await Leader.ConfigureAsync(new() { Acme = acme });
    }

    private async Task UseApiAsync(string more)
    {
        await BindAsync(LoopbackPebble.Key);
        string login = $"HTTPREQ_USERNAME=me\nHTTPREQ_PASSWORD={LoopbackPebble.Password}";
        await UseAsync(
            "httpreq",
            "dns",
            $"HTTPREQ_ENDPOINT={Pebble.ApiUrl}\nHTTPREQ_POLLING_INTERVAL=1\n{login}\n{more}"
        );
    }

    private async Task<ListedRoute> AssertIssuedAsync(string host)
    {
        ListedRoute listed = await Leader.WaitForAsync(host, route =>
            route.Issuer == Pebble.DirectoryUrl || route.CertificateError.Length > 0
        );
        Assert.True(listed.CertificateError.Length == 0, listed.CertificateError);
        return listed;
    }

    private async Task AssertWildcardAsync(string host)
    {
        Assert.Equal("*.d.test", (await AssertIssuedAsync(host)).CertificateWildcard);
        await CertifyingManager.WaitAsync(() => Task.FromResult(Pebble.Calls.Count), static count => count >= 2);
        Assert.Equal(["present _acme-challenge.d.test.", "cleanup _acme-challenge.d.test."], Pebble.Calls);
    }

    /// <summary>Returns the acme.json of two resolvers, one with an alternative name and one with a wildcard.</summary>
    private async Task<string> OrderWithTraefikAsync()
    {
        string resolver = $$"""
            {
              acme: {
                caServer: "{{Pebble.DirectoryUrl}}", storage: acme.json, keyType: KEY,
                eab: {kid: {{LoopbackPebble.KeyId}}, hmacEncoded: {{LoopbackPebble.Key}} },
                dnsChallenge: {provider: httpreq, resolvers: ["{{Pebble.Resolver}}"], propagation: {disableChecks: true} }
              } }
            """.ReplaceLineEndings(" ");
        string config = $$"""
            global: {checkNewVersion: false, sendAnonymousUsage: false}
            entryPoints: {web: {address: "127.0.0.1:{{Cluster.Testing.FreePorts.Next()}}"} }
            providers: {file: {filename: sites.yml} }
            certificatesResolvers:
              one: {{resolver.Replace("KEY", "RSA2048", StringComparison.Ordinal)}}
              two: {{resolver.Replace("KEY", "EC256", StringComparison.Ordinal)}}
            """;
        const string Sites = """
            http:
              routers:
                a: {rule: "Host(`a.test`) || Host(`www.a.test`)", service: noop@internal, tls: {certResolver: one}}
                d: {rule: "Host(`x.d.test`)", service: noop@internal, tls: {certResolver: two, domains: [{main: "*.d.test"}]}}
            """;
        await File.WriteAllTextAsync(Path.Combine(Leader.Folder, "traefik.yml"), config);
        await File.WriteAllTextAsync(Path.Combine(Leader.Folder, "sites.yml"), Sites);
        Dictionary<string, string> variables = new(StringComparer.Ordinal)
        {
            ["LEGO_CA_CERTIFICATES"] = "pebble.pem",
            ["LEGO_DISABLE_CNAME_SUPPORT"] = "true",
            ["HTTPREQ_ENDPOINT"] = Pebble.ApiUrl,
            ["HTTPREQ_POLLING_INTERVAL"] = "1",
            ["HTTPREQ_USERNAME"] = "me",
            ["HTTPREQ_PASSWORD"] = LoopbackPebble.Password,
        };
        Cluster.Manager.Git.ChildProcess traefik = new(
            ["traefik", "--configfile=traefik.yml"],
            variables,
            Leader.Folder,
            TimeSpan.FromMinutes(10)
        );
        using CancellationTokenSource stop = new();
        Task running = traefik.RunAsync(Console.WriteLine, Console.WriteLine, TimeProvider.System, stop.Token);
        try
        {
            string path = Path.Combine(Leader.Folder, "acme.json");
            return await CertifyingManager.WaitAsync(
                async () => File.Exists(path) ? await File.ReadAllTextAsync(path) : "",
                static text =>
                    text.Split("\"certificate\":").Length == 3 && text.EndsWith("\n}", StringComparison.Ordinal)
            );
        }
        finally
        {
            await stop.CancelAsync();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
