using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Cli.Routes;
using Cluster.Cli.Settings;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;
using ClusterSpec = Cluster.Api.V1.ClusterSpec;

namespace Cluster.UnitTests.Settings;

/// <summary><c>node settings export</c> and <c>apply</c> against real managers.</summary>
public sealed class SettingsCommandTests : IAsyncLifetime
{
    private const string Export = "node settings export";
    private const string Apply = "node settings apply -";
    private const string Unchanged = "The cluster already has these settings.\n";
    private const string Binding = "ACME EAB key ID: me\n";

    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-settings-").FullName;
    private NodeDaemon _node = null!;

    public async Task InitializeAsync()
    {
        _node = await NodeDaemon.StartAsync();
        await _node.InitAsync();
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Theory]
    [InlineData("yaml")]
    [InlineData("json")]
    public async Task Another_cluster_gets_the_same_settings_and_no_secret(string format)
    {
        await ConfigureAsync();
        string path = Path.Combine(_directory, "settings");
        await OkAsync($"{Export} --format {format} -o {path}");
        await using NodeDaemon other = await NodeDaemon.StartAsync();
        await other.InitAsync();

        CliResult applied = await RunAsync($"node settings apply {path}", node: other);

        Assert.Equal((0, ""), (applied.ExitCode, applied.Error));
        Assert.Contains("log-retention-size: 1g -> 1234567\n", applied.Output, StringComparison.Ordinal);
        Assert.Matches(@"registry.r.test.ca-cert: """" -> \(PEM \w+\)\n", applied.Output);
        Assert.Equal(
            (await _node.Control.GetClusterAsync(new())).Cluster.Spec,
            (await other.Control.GetClusterAsync(new())).Cluster.Spec
        );
        Assert.Equal(await OkAsync(Export), (await RunAsync(Export, node: other)).Output);
        CliResult routes = await RunAsync("route config", node: other);
        Assert.Equal((await OkAsync("route config")).Replace(Binding, "", StringComparison.Ordinal), routes.Output);
        Assert.DoesNotMatch("hunter2|c2VjcmV0|PRIVATE KEY", await File.ReadAllTextAsync(path));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Applying_an_export_changes_nothing(bool isConfigured)
    {
        if (isConfigured)
        {
            await ConfigureAsync();
        }

        ClusterSpec before = (await _node.Control.GetClusterAsync(new())).Cluster.Spec;

        Assert.Equal(Unchanged, await OkAsync(Apply, await OkAsync(Export)));
        Assert.Equal(before, (await _node.Control.GetClusterAsync(new())).Cluster.Spec);
    }

    [Fact]
    public async Task Changes_only_what_the_file_mentions_and_keeps_logins()
    {
        await ConfigureAsync();
        const string Text =
            "\uFEFF# ours\r\ncert-expiry: 10d\r\nvolume-copies: 3\r\nroute:\r\n  trusted-proxies: []\r\nregistry:\r\n  r.test:\r\n    mirror: []\r\n";
        const string Changes =
            "cert-expiry: 720h -> 240h\nroute.trusted-proxies: [10.0.0.0/8, fd00::/8] -> []\nregistry.r.test.mirror: [m.test/hub] -> []\n";
        JsonNode expected = JsonNode.Parse(await OkAsync($"{Export} --format json"))!;

        Assert.Equal(Changes + "Nothing was changed.\n", await OkAsync($"{Apply} --dry-run", Text));
        Assert.Equal(Changes + "Cluster updated.\n", await OkAsync(Apply, Text));

        expected["cert-expiry"] = "240h";
        expected["route"]!["trusted-proxies"] = new JsonArray();
        expected["registry"]!["r.test"]!["mirror"] = new JsonArray();
        Assert.Equal(expected.ToJsonString(), JsonNode.Parse(await OkAsync($"{Export} --format json"))!.ToJsonString());
        Assert.Equal("ann", Assert.Single((await _node.Control.ListRegistriesAsync(new())).Registries).User);
        Assert.Contains(Binding, await OkAsync("route config"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "cert-expirey: 1h",
        "input:2: unknown key 'cert-expirey' (did you mean cert-expiry?): use production, autolock,"
    )]
    [InlineData("route:\n  acme: off\n  acme-eab-kid: me", "input:4: unknown key 'route.acme-eab-kid'")]
    [InlineData("route: off", "input:2: route must have indented lines")]
    [InlineData("autolock: yes", "input:2: autolock: unknown value 'yes': use true or false")]
    [InlineData("volume-copies: [2]", "input:2: volume-copies: give a single value")]
    [InlineData("auto-rebalance: two", "input:2: auto-rebalance: 'two' is not a whole number")]
    [InlineData("cert-expiry: 1m", "input:2: cert-expiry: certificate expiry 1m0s is not allowed")]
    [InlineData(
        "data-path-port: 4000",
        "input:2: data-path-port: 'cluster node init' has set it to 4789, and it cannot change"
    )]
    [InlineData(
        "route:\n  trusted-proxies:",
        "input:3: route.trusted-proxies: give a list of single values, or [] for none"
    )]
    [InlineData("route: {access-log: some}", "route.access-log: unknown value 'some': use on, errors, off")]
    [InlineData("route: {acme-ca-cert: ca.pem}", "must be the text of PEM certificates")]
    [InlineData("route: {health-port: 443}", "443")]
    [InlineData("route: {acme-dns-provider: httpreq, acme-dns-secret: dns}", "secret dns does not exist")]
    [InlineData(
        "route: {access-log: 'off'}\nregistry: {r.test: {mirror: r.test}}",
        "'r.test' is not the name of another registry"
    )]
    [InlineData(
        "registry: {r.test: {password: x}}",
        "unknown key 'registry.r.test.password': use mirror, insecure, ca-cert"
    )]
    [InlineData("task-history-limit: 8", "invalid YAML at line 2")]
    public async Task A_mistake_anywhere_changes_nothing(string mistake, string expected)
    {
        string before = await OkAsync(Export);

        CliResult result = await RunAsync(Apply, $"task-history-limit: 9\n{mistake}\n");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
        Assert.Equal(before, await OkAsync(Export));
    }

    [Fact]
    public async Task An_empty_file_is_no_success() =>
        Assert.Contains("standard input has no settings", (await RunAsync(Apply)).Error, StringComparison.Ordinal);

    [Fact]
    public async Task Autolock_prints_the_unlock_key_beside_the_json()
    {
        CliResult result = await RunAsync($"{Apply} --format json", "autolock: true");

        Assert.Equal(
            """{"DryRun":false,"Changes":[{"Key":"autolock","Old":false,"New":true}]}""" + "\n",
            result.Output
        );
        Assert.Contains(await _node.UnlockKeyAsync(), result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(await _node.UnlockKeyAsync(), await OkAsync(Export), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Production_is_previewed_and_needs_consent()
    {
        string path = Path.Combine(_directory, "settings.yml");
        await File.WriteAllTextAsync(path, "production: true\nencrypt-traffic: false\n");

        CliResult unasked = await RunAsync($"node settings apply {path}");

        Assert.Equal(1, unasked.ExitCode);
        Assert.StartsWith(
            "production: false -> true\nvolume-copies: 1 -> 2\n- ",
            unasked.Output,
            StringComparison.Ordinal
        );
        Assert.Contains("encrypt-traffic stays false, as the file says", unasked.Error, StringComparison.Ordinal);
        Assert.False((await _node.Control.GetClusterAsync(new())).Cluster.Spec.Production);

        await OkAsync($"node settings apply --yes {path}");

        ClusterSpec spec = (await _node.Control.GetClusterAsync(new())).Cluster.Spec;
        Assert.Equal((true, 2, false), (spec.Production, spec.VolumeCopies, spec.EncryptTraffic));
        Assert.Equal(Unchanged, await OkAsync($"node settings apply {path}"));
    }

    [Fact]
    public async Task An_identity_with_a_scope_gets_no_partial_file()
    {
        string identity = Path.Combine(_directory, "ci.pem");
        await OkAsync($"cert issue ci --stack shop -o {identity}");

        CliResult result = await CliResult.OfAsync(["--identity", identity, .. Export.Split(' ')]);

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains("sees only a part of the settings", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_external_ca_is_written_with_its_certificate()
    {
        Setting<ClusterSpec> setting = ClusterSpecSettings.Table.Settings.Single(static one =>
            one.Key == "external-ca"
        );
        ClusterSpec spec = new();
        ClusterSpec copy = new();
        string root = WriteRoot(withKey: false);
        setting.Write(
            spec,
            [$"protocol=cfssl,url=https://ca.test/sign,cacert={root}", "protocol=cfssl,url=https://b.test"]
        );
        File.Delete(root);

        setting.Write(copy, setting.Read(spec));

        Assert.NotEmpty(copy.ExternalCas[0].RootCertificateDer);
        Assert.Equal(spec, copy);
    }

    [Fact]
    public void Every_setting_of_route_config_without_a_secret_is_a_key()
    {
        RouteConfigCommand command = new(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null });
        string[] others =
        [
            "acme-eab-kid",
            "acme-eab-key-file",
            "trusted-proxies-file",
            "proxy-protocol-from-file",
            "print-root",
            "format",
        ];

        Assert.Equal(
            RoutingSettings.Table.Settings.Select(static setting => setting.Key).Order(StringComparer.Ordinal),
            command.Options.Select(static option => option.Name[2..]).Except(others).Order(StringComparer.Ordinal)
        );
    }

    private async Task ConfigureAsync()
    {
        await OkAsync(
            "node update --cert-expiry 30d --dispatcher-heartbeat 7500ms --task-history-limit -1 --auto-rebalance 2 --volume-copies 3 "
                + "--volume-copies-every 90s --volume-failover-timeout 20s --log-retention 0 --log-retention-size 1234567 "
                + "--problem-disk-percent 80 --problem-overdue-after 1h10m --problem-maintenance-timeout 10m --problem-event-duration 2h"
        );
        await OkAsync(
            $"route config --acme https://127.0.0.1:1/dir --acme-email a@b.test --acme-ca {WriteRoot(withKey: false)} --acme-challenge http "
                + "--acme-profile short --acme-eab-kid me --acme-eab-key-file - --access-log off --traefik-labels "
                + "--trusted-proxies 10.0.0.0/8,fd00::/8 --proxy-protocol-from 10.0.0.9 --health-port 8099",
            "c2VjcmV0"
        );
        await OkAsync(
            $"registry login --no-check -u ann --password-stdin --insecure --mirror m.test/hub --ca-cert {WriteRoot(withKey: true)} r.test",
            "hunter2"
        );
    }

    private string WriteRoot(bool withKey)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=root", key, HashAlgorithmName.SHA256);
        using X509Certificate2 root = request.CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(79)
        );
        string path = Path.Combine(_directory, "root.pem");
        File.WriteAllText(path, $"{(withKey ? key.ExportPkcs8PrivateKeyPem() : "")}\n{root.ExportCertificatePem()}");
        return path;
    }

    private async Task<string> OkAsync(string line, string input = "")
    {
        CliResult result = await RunAsync(line, input);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }

    private Task<CliResult> RunAsync(string line, string input = "", NodeDaemon? node = null) =>
        CliResult.OfAsync(
            static _ => null,
            secret: null,
            ["--socket", (node ?? _node).Socket, .. line.Split(' ')],
            input
        );
}
