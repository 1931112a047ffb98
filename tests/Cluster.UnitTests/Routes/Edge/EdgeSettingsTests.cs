using System.CommandLine;
using System.Text;
using Cluster.Cli.Routes;
using Cluster.Cli.Settings;
using Cluster.Client.CommandLine;
using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Xunit;
using RouteCommands = Cluster.Control.Routes.RouteCommands;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Routes.Edge;

/// <summary>What the command line and the managers accept as settings for load balancers.</summary>
public sealed class EdgeSettingsTests
{
    [Fact]
    public async Task Lists_come_from_flags_and_from_files_as_people_save_them()
    {
        V1.RouteConfig change = await ReadAsync(
            "--trusted-proxies 10.0.0.1,10.0.0.2 --trusted-proxies-file - --proxy-protocol-from off",
            "\uFEFF# CDN\r\n192.0.2.0/24 # east\r\n\r\n10.0.0.1\r\n2001:db8::/32"
        );
        Assert.Equal("10.0.0.1 10.0.0.2 192.0.2.0/24 2001:db8::/32", string.Join(' ', change.TrustedProxies.Subnets));
        Assert.Empty(change.ProxyProtocolPeers.Subnets);
        EdgeFlags.CheckApplied(change, new() { TrustedProxies = change.TrustedProxies });
        Assert.Throws<CliException>(() => EdgeFlags.CheckApplied(change, new()));
        Assert.Equal(0, (await ReadAsync("", "")).CalculateSize());
    }

    [Theory]
    [InlineData("--trusted-proxies-file -", "has no addresses")]
    [InlineData("--trusted-proxies lb.example.org", "'lb.example.org' is not an IP address")]
    [InlineData("--trusted-proxies 010.0.0.1", "is not an IP address")]
    [InlineData("--trusted-proxies 10.0.0.0/33", "is not an IP address")]
    [InlineData("--proxy-protocol-from 0.0.0.0/0", "every client")]
    [InlineData("--health-port 65536", "from 1 to 65535")]
    public async Task Refuses_bad_flags(string flags, string reason) =>
        Assert.Contains(
            reason,
            (await Assert.ThrowsAsync<CliException>(() => ReadAsync(flags, ""))).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Managers_check_the_lists_and_the_feature_level()
    {
        AssertRefused(new(), new() { ProxyProtocolPeers = ["::/0"] }, "every client");
        AssertRefused(new(), new() { TrustedProxies = [.. Enumerable.Repeat("::1", 1001)] }, "limit of 1000");
        AssertRefused(new(featureLevel: FeatureLevels.Second), new() { HealthPort = 8081 }, "until all managers");
    }

    [Fact]
    public void The_health_port_has_no_other_use()
    {
        ControlScene scene = new();
        scene.AddService("db", 0, static spec => spec with { Routes = [RouteSyntax.Parse("tcp:5432").Value] });
        AssertRefused(scene, new() { HealthPort = 5432 }, "service db");
        AssertRefused(scene, new() { HealthPort = 443 }, "sites");
        AssertRefused(scene, new() { HealthPort = 2377 }, "is needed for");
        scene.Do(static t =>
            RouteCommands.Configure(t, static settings => settings with { Proxy = new() { HealthPort = 8081 } })
        );
        ServiceSpec rival = new()
        {
            Name = "rival",
            Container = new() { Image = "web" },
            Routes = [RouteSyntax.Parse("tcp:8081").Value],
        };
        Assert.Contains(
            "health checks",
            scene.Refuses(t => ServiceCommands.Create(t, rival, scene.Ids)).Message,
            StringComparison.Ordinal
        );
    }

    private static void AssertRefused(ControlScene scene, ProxySettings wanted, string reason)
    {
        ClusterError error = scene.Refuses(t =>
            RouteCommands.Configure(t, settings => settings with { Proxy = wanted })
        );
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static async Task<V1.RouteConfig> ReadAsync(string arguments, string input)
    {
        CliContext context = new()
        {
            RawOutput = TextWriter.Null,
            RawError = TextWriter.Null,
            OpenInput = () => new MemoryStream(Encoding.UTF8.GetBytes(input)),
        };
        Command command = new("config");
        EdgeFlags flags = new(command, context);
        V1.RouteConfig change = new();
        SettingFlags<V1.RouteConfig> settings = new(command, RoutingSettings.Table);
        await flags.ReadAsync(command.Parse(arguments), change, CancellationToken.None);
        settings.ApplyTo(change, command.Parse(arguments));
        return change;
    }
}
