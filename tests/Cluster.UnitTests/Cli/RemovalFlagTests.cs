using System.CommandLine;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>Every <c>--…-rm</c> flag removes what the same text added with <c>--…-add</c>.</summary>
public sealed class RemovalFlagTests : IAsyncLifetime
{
    private static readonly (string Flag, string Text)[] Samples =
    [
        ("--config", "site"),
        ("--config", "source=site,target=/etc/site.conf,mode=0400"),
        ("--constraint", "node.labels.disk == ssd"),
        ("--container-label", "tier=front"),
        ("--depends-on", "db=healthy"),
        ("--device", "/dev/sda:/dev/disk:r"),
        ("--dns", "192.0.2.53"),
        ("--dns-option", "ndots:1"),
        ("--dns-search", "example.org"),
        ("--env", "MODE=a=b"),
        ("--generic-resource", "gpu=2,fpga=1"),
        ("--group", "audio"),
        ("--host", "db:192.0.2.5"),
        ("--label", "owner=shop"),
        ("--mount", "type=volume,source=cache,target=/cache,readonly"),
        ("--network", "name=back,alias=api"),
        ("--placement-pref", "spread=node.labels.rack"),
        ("--publish", "published=9090,target=90"),
        ("--publish", "target=53,published=5353,protocol=udp,mode=host"),
        ("--publish", "target=91"),
        ("--publish", "9000-9002:7000-7002"),
        ("--publish", "127.0.0.1:5432:5432"),
        ("--route", "example.org/api,port=8080,strip"),
        ("--scale-at", "0 8 * * 1-5=3"),
        ("--secret", "source=key,target=tls.key,uid=1000"),
        ("--sysctl", "net.core.somaxconn=1024"),
        ("--ulimit", "nofile=1024:2048"),
    ];

    private FakeDaemon _daemon = null!;

    private ServiceSpec Spec => _daemon.Control.Services[0].Spec;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web(1));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public void Every_removal_flag_has_a_sample()
    {
        RootCommand root = CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null });
        Command service = root.Subcommands.Single(static command => command.Name == "service");
        IEnumerable<string> flags = service
            .Subcommands.Single(static command => command.Name == "update")
            .Options.Select(static option => option.Name)
            .Where(static name => name.EndsWith("-rm", StringComparison.Ordinal));
        Assert.Empty(flags.Except(Samples.Select(static sample => $"{sample.Flag}-rm")));
    }

    [Fact]
    public async Task Removes_what_the_same_text_added()
    {
        await UpdateAsync("--replicas", "1..5", "--scale-on", "cpu=60%");
        ServiceSpec original = Spec.Clone();
        foreach ((string flag, string text) in Samples)
        {
            await UpdateAsync($"{flag}-add", text);
            Assert.NotEqual(original, Spec);
            await UpdateAsync($"{flag}-rm", text);
            Assert.Equal(original, Spec);
        }
    }

    [Fact]
    public async Task The_long_form_removes_only_the_port_that_it_names()
    {
        await UpdateAsync("--publish-add", "9090:90", "--publish-add", "9091:90", "--publish-add", "9090:90/udp");
        await UpdateAsync("--publish-rm", "published=9090,target=90");
        Assert.Equal(
            [(9091, PortProtocol.Tcp), (9090, PortProtocol.Udp)],
            Spec.Ports.Where(static port => port.TargetPort == 90)
                .Select(static port => ((int)port.PublishedPort, port.Protocol))
        );

        CliResult absent = await _daemon.RunAsync(
            "service",
            "update",
            "-d",
            "--publish-rm",
            "published=9099,target=90",
            "web"
        );
        Assert.Contains("the service has no such published port", absent.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("9090:90", "eth7:9090:90", false)]
    [InlineData("published=9090,target=90,allow=10.0.0.2", "10.0.0.2:9090:90", false)]
    [InlineData("eth1:9090:90", "127.0.0.1:9090:90", false)]
    [InlineData("eth1:9090:90", "eth1:9090:90", true)]
    [InlineData("eth1:9090:90", "9090:90", true)]
    [InlineData("9090:90", "127.0.0.1:9090:90", true)]
    public async Task An_address_removes_only_the_port_on_it(string added, string named, bool isRemoved)
    {
        await UpdateAsync("--publish-add", added);

        CliResult result = await _daemon.RunAsync("service", "update", "-d", "--publish-rm", named, "web");

        Assert.Equal(isRemoved, Spec.Ports.All(static port => port.TargetPort != 90));
        Assert.Equal(!isRemoved, result.Error.Contains("no such published port", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(
        "eth1:9090:90 eth2:9090:90 127.0.0.1:9090:90",
        "9090:91",
        "eth1:9090:91 eth2:9090:91 127.0.0.1:9090:91"
    )]
    [InlineData(
        "published=9090,target=90,allow=10.0.0.2",
        "eth1:9090:90",
        "published=9090,target=90,address=eth1,allow=10.0.0.2"
    )]
    [InlineData(
        "eth1:9090:90",
        "published=9090,target=90,allow=10.0.0.2",
        "published=9090,target=90,address=eth1,allow=10.0.0.2"
    )]
    [InlineData("eth1:9090:90", "eth2:9090:90", "eth1:9090:90 eth2:9090:90")]
    public async Task Only_a_removal_drops_the_restriction_of_a_port(string before, string added, string expected)
    {
        await UpdateAsync([.. before.Split(' ').SelectMany(static port => (string[])["--publish-add", port])]);

        await UpdateAsync("--publish-add", added);

        Assert.Equal(
            Exposure.PrivatePortTests.SpecOf(expected).Ports,
            Spec.ToModel().Ports.Where(static port => port.PublishedPort == 9090)
        );
    }

    [Fact]
    public async Task Removes_a_constraint_that_was_written_with_spaces()
    {
        await UpdateAsync("--constraint-add", "node.labels.disk == ssd", "--constraint-add", "node.labels.disk != ssd");
        await UpdateAsync("--constraint-rm", "node.labels.disk==ssd");
        Assert.DoesNotContain("node.labels.disk == ssd", Spec.Placement.Constraints);
        Assert.Contains("node.labels.disk != ssd", Spec.Placement.Constraints);
    }

    private Task<string> UpdateAsync(params string[] flags) =>
        _daemon.OkAsync(["service", "update", "-d", .. flags, "web"]);
}
