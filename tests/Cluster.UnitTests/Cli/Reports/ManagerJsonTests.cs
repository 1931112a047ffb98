using System.Text.Json.Nodes;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Login;
using Xunit;
using static Cluster.UnitTests.Cli.Reports.JsonOutput;

namespace Cluster.UnitTests.Cli.Reports;

/// <summary><c>--format json</c> against a real manager.</summary>
public sealed class ManagerJsonTests : LoginScene
{
    private const string Stack = """
        services: {web: {image: 'lab/web:1', secrets: [key], deploy: {replicas: 2}}}
        secrets: {key: {file: KEY}}
        """;

    [Fact]
    public async Task A_stack_is_planned_exported_and_cloned_without_showing_its_secret()
    {
        string key = Path.Combine(Daemon.State, "key.txt");
        string stack = Stack.Replace("KEY", key, StringComparison.Ordinal);
        await File.WriteAllTextAsync(key, "first-s3cret");
        AssertHas("""{"Revision": 1, "Outcome": "deploying"}""", await JsonAsync("stack deploy -d -c - shop", stack));
        await File.WriteAllTextAsync(key, "second-s3cret");

        JsonObject plan = await JsonAsync("stack deploy --dry-run -c - shop", stack);
        JsonObject exported = await JsonAsync("stack export shop");

        AssertHas(
            """{"Name": "shop_key", "Fields": [{"Path": "Data", "Before": "*** (revision 1)", "After": "*** (revision 2)"}]}""",
            plan["Changes"]!.AsArray().Single(static change => (string?)change!["Kind"] == "secret")
        );
        AssertHas(
            """{"services": {"web": {"deploy": {"replicas": 2}}}, "secrets": {"key": {"external": true}}}""",
            exported
        );
        Assert.DoesNotContain("s3cret", $"{plan}{exported}", StringComparison.Ordinal);
        AssertHas(
            """{"Name": "try", "Source": "shop", "DryRun": true, "Services": ["try_web"], "Volumes": [], "ExpiresAt": ""}""",
            await JsonAsync("stack clone --dry-run shop try")
        );
    }

    [Fact]
    public async Task The_settings_of_routes_have_no_key()
    {
        JsonObject config = await JsonAsync(
            "route config --acme-eab-kid me --acme-eab-key-file - --trusted-proxies 192.0.2.0/24 --access-log errors",
            "c2VjcmV0"
        );

        AssertHas(
            """
            {"ACME": {"Server": "", "Challenge": "auto", "EABKeyID": "me", "DNSResolvers": []},
             "TraefikLabels": false, "AccessLog": "errors", "TrustedProxies": ["192.0.2.0/24"], "HealthPort": null}
            """,
            config
        );
        Assert.DoesNotContain("c2Vj", config.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Public_keys_are_those_of_the_text()
    {
        await AddPeopleAsync();

        AssertHas($$"""{"Providers": ["corp"], "CAFingerprint": "{{Login[^1]}}"}""", await JsonAsync("auth info"));
        AssertHas(
            $$"""{"Recipient": "{{await AdminAsync("secret recipient")}}", "Current": true}""",
            await JsonAsync("secret recipient")
        );
        Assert.Equal(await AdminAsync("node ca"), (string?)(await JsonAsync("node ca"))["Certificate"]);
    }

    private async Task<JsonObject> JsonAsync(string line, string input = "")
    {
        CliResult result = await RootAsync([.. line.Split(' '), "--format", "json"], input);
        return Assert.Single(result.Objects());
    }
}
