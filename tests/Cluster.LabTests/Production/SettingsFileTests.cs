using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Production;

/// <summary>An exported file is edited in two sections, which the managers store apart: the cluster's and the routes'.</summary>
[Collection(ProductionLab.Name)]
[Trait("Suite", "data")]
public sealed class SettingsFileTests(OneNodeLabFixture fixture, ITestOutputHelper output)
{
    private const string Export = "node settings export";
    private const string Apply = "node settings apply --yes -";
    private const string HealthPort = "8081";
    private const string NoHealthPort = "health-port: \"off\"";
    private const int CurlCouldNotConnect = 7;

    private const string UndeclaredMount = """
        services:
          web: {image: "lab/web:1", volumes: ["files:/files"]}
        volumes:
          files:
        """;

    [Fact]
    public Task Keeps_the_applied_settings_when_the_manager_reboots_and_a_bad_file_follows() =>
        fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string manager = lab.Managers[0];
        LabStack stack = new(lab, "settings", ct);

        // The health port is open only while the cluster has a route.
        await stack.RunAsync("service create --detach --name settings --route settings.test,tls=off lab/web:1");
        string original = await stack.RunAsync(Export);
        await AssertDefaultsAsync();

        string edited = Edit(original, "production: false", "production: true");
        edited = Edit(edited, NoHealthPort, $"health-port: {HealthPort}");
        (await stack.CallAsync(Apply, edited)).OrThrow();
        await AssertEditsAsync();
        string applied = await stack.RunAsync(Export);

        // The proxy would outlive a restart of the daemon alone, and keep its port.
        await lab.RebootAsync(manager, ct);
        await stack.PrintsAsync(Export, applied);
        await AssertEditsAsync();

        // Both files would also switch production off. The command line refuses the first, and the manager the second.
        await AssertRefusedAsync(Edit(original, "health-port:", "helth-port:"), "unknown key 'route.helth-port'");
        await AssertRefusedAsync(Edit(original, NoHealthPort, "health-port: 443"), "443");
        await AssertEditsAsync();

        (await stack.CallAsync(Apply, original)).OrThrow();
        await AssertDefaultsAsync();
        await stack.RunAsync("service rm --wait settings");

        async Task AssertDefaultsAsync()
        {
            await HealthPortBecomesAsync("closed");
            (await stack.DeployAsync(UndeclaredMount, "--dry-run")).OrThrow();
        }

        async Task AssertEditsAsync()
        {
            await HealthPortBecomesAsync("200");
            AssertFails(await stack.DeployAsync(UndeclaredMount, "--dry-run"), "a production cluster must be told");
        }

        async Task AssertRefusedAsync(string file, string reason)
        {
            AssertFails(await stack.CallAsync(Apply, file), reason);
            Assert.Equal(applied, await stack.RunAsync(Export));
        }

        Task HealthPortBecomesAsync(string expected) =>
            stack.BecomesAsync("the health port", expected, () => ReadHealthPortAsync(lab, manager, ct));
    }

    /// <summary>Returns the HTTP status, or "closed".</summary>
    private static async Task<string> ReadHealthPortAsync(Lab lab, string host, CancellationToken ct)
    {
        string url = $"http://{Lab.AddressOf(host)}:{HealthPort}/";
        string[] curl = ["curl", "-sS", "--max-time", "30", "-o", "/dev/null", "-w", "%{http_code}", url];
        CommandResult result = await lab.ExecuteAsync("lan", curl, ct);
        return result.ExitCode == CurlCouldNotConnect ? "closed" : result.Output + result.Errors;
    }

    private static string Edit(string file, string present, string replacement)
    {
        Assert.Contains(present, file, StringComparison.Ordinal);
        return file.Replace(present, replacement, StringComparison.Ordinal);
    }

    private static void AssertFails(CommandResult result, string reason)
    {
        Assert.Contains(reason, result.Errors, StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
    }
}
