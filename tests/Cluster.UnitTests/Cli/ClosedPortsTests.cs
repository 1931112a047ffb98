using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Containers;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class ClosedPortsTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.AddRange([Records.Node(Records.W1, "w1"), Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true)]);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Names_the_nodes_where_a_program_has_a_published_port()
    {
        Service web = Records.Web();
        web.Spec.Ports[0].Mode = PublishMode.Ingress;
        _daemon.Control.Services.Add(web);
        _daemon.Control.Nodes[0].Description.TcpPorts.Add(8080);
        string closed = await _daemon.OkAsync("service", "inspect", "--format", "{{json .Endpoint.ClosedOn}}", "web");
        Assert.Equal("[{\"Protocol\":\"tcp\",\"PublishedPort\":8080,\"Nodes\":[\"w1\"]}]\n", closed);
        Assert.Contains(" Taken by a program on:\tw1\n", await _daemon.OkAsync("service", "inspect", "--pretty", "web"), StringComparison.Ordinal);
    }

    /// <summary>One that has ended is in what its node said last, for a while.</summary>
    [Theory]
    [InlineData(true, "create", "--publish", "8080:80", "--name", "web", "lab/web:1")]
    [InlineData(false, "create", "--publish", "8080:80", "--name", "web", "lab/web:1")]
    [InlineData(true, "update", "--publish-add", "8080:80", "web")]
    public async Task Warns_once_when_a_program_keeps_a_port_that_was_published(bool isKept, params string[] arguments)
    {
        _daemon.Time = new FastTime();
        if (arguments[0] == "update") _daemon.Control.Services.Add(Records.Web(1));
        _daemon.Control.OnService = _ => _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        NodeDescription w1 = _daemon.Control.Nodes.Single(node => node.Id == Records.W1).Description;
        w1.TcpPorts.Add(8080);
        _daemon.Control.OnListNodes = earlier =>
        {
            if (earlier == 3 && !isKept) w1.TcpPorts.Clear();
        };
        CliResult result = await _daemon.RunAsync(["service", .. arguments]);
        string warning = isKept ? "warning: port 8080 on w1 is served by another program: stop that program, or publish another port\n" : "";
        Assert.Equal(0, result.ExitCode);
        Assert.EndsWith("verify: service web converged\n" + warning, result.Error, StringComparison.Ordinal);
    }
}
