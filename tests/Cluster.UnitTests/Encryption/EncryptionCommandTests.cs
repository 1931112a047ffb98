using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Encryption;

public sealed class EncryptionCommandTests : IAsyncLifetime
{
    private readonly Cluster.Api.V1.Node _manager = Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true);
    private readonly Cluster.Api.V1.Node _worker = Records.Node(Records.W1, "w1");
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.AddRange([_manager, _worker]);
        _daemon.Node.NodeId = Records.M1;
        _daemon.Node.Role = NodeRole.Manager;
        _daemon.Control.Cluster.FeatureLevel = Cluster.Model.FeatureLevels.Third;
        _daemon.Control.Cluster.Spec.EncryptTraffic = true;
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Waits_for_the_last_node()
    {
        Enter(EncryptionStage.Required);
        _worker.Description.Encryption.Stage = EncryptionStage.Sending;
        _daemon.Control.OnListNodes = earlier =>
        {
            if (earlier == 1)
                _worker.Description.Encryption.Stage = EncryptionStage.Required;
        };
        string output = await _daemon.OkAsync("node", "update", "--encrypt-traffic");
        Assert.EndsWith("Traffic between nodes is encrypted.\n", output, StringComparison.Ordinal);
        Assert.Equal(EncryptionStage.Required, _worker.Description.Encryption.Stage);
    }

    [Fact]
    public async Task Names_the_nodes_that_hold_up_the_change()
    {
        Enter(EncryptionStage.Accepting);
        _manager.Description.Encryption.Unreachable.Add(Records.W1);
        const string problem = "m1 gets no answer through WireGuard from w1";
        CliResult result = await _daemon.RunAsync("node", "update", "--encrypt-traffic", "--timeout", "1ms");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("is NOT encrypted yet", result.Error, StringComparison.Ordinal);
        Assert.Contains(problem, result.Error, StringComparison.Ordinal);
        Assert.EndsWith(
            $"TrafficEncryption:  turning on\nEncryptionWarning:  {problem}\n",
            await _daemon.OkAsync("info"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Says_which_nodes_were_down()
    {
        Enter(EncryptionStage.Required);
        _worker.Description.Encryption.Stage = EncryptionStage.Unspecified;
        _worker.Status.State = NodeState.Down;
        CliResult result = await _daemon.RunAsync("node", "update", "--encrypt-traffic");
        Assert.Equal(0, result.ExitCode);
        Assert.StartsWith("w1 is down", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("init", "is too old")]
    [InlineData("update", "until all managers run this version")]
    public async Task Does_not_let_an_older_daemon_ignore_the_flag(string command, string reason)
    {
        _daemon.Control.Cluster.FeatureLevel = Cluster.Model.FeatureLevels.Second;
        string error = await _daemon.FailAsync("node", command, "--encrypt-traffic");
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.Null(_daemon.Node.Initialised);
    }

    private void Enter(EncryptionStage stage)
    {
        _daemon.Control.Cluster.Encryption = stage;
        _manager.Description.Encryption = new() { Stage = stage };
        _worker.Description.Encryption = new() { Stage = stage };
    }
}
