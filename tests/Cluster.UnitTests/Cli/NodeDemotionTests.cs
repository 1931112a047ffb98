using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class NodeDemotionTests : IAsyncLifetime
{
    private readonly Cluster.Api.V1.Node _manager = Records.Node(Records.W1, "m3", NodeRole.Manager);
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(_manager);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("node demote m3", "Manager m3 demoted in the cluster.\n")]
    [InlineData("node update --role worker m3", "m3\n")]
    public async Task Waits_until_the_quorum_no_longer_counts_the_node_also_through_an_election(
        string command,
        string output
    )
    {
        int polls = 0;
        _daemon.Control.GettingNode = () =>
        {
            polls += _daemon.Control.Changes.Count;
            if (polls == 2)
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "no manager leads the cluster"));
            }

            if (polls == 4)
            {
                _manager.Manager = null;
            }
        };

        CliResult result = await _daemon.RunAsync(command.Split(' '));

        Assert.Equal((0, output, ""), (result.ExitCode, result.Output, result.Error));
        Assert.Null(_manager.Manager);
    }

    [Fact]
    public async Task Succeeds_on_the_demoted_node_itself()
    {
        _daemon.Control.GettingNode = () =>
        {
            if (_daemon.Control.Changes.Count > 0)
            {
                throw new RpcException(new Status(StatusCode.FailedPrecondition, "this node is not a manager"));
            }
        };

        Assert.Equal("Manager m3 demoted in the cluster.\n", await _daemon.OkAsync("node", "demote", "m3"));
    }
}
