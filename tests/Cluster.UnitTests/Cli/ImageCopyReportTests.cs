using Cluster.Api.V1;
using Cluster.Model;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Containers;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class ImageCopyReportTests : IAsyncLifetime
{
    private const string OnlyCopy = "image app:1 is only on node m1, and would be lost with it: ";

    private static readonly string Digest = "sha256:" + new string('a', 64);

    private readonly Cluster.Api.V1.Node _manager = Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true);
    private readonly Cluster.Api.V1.Node _worker = Records.Node(Records.W1, "w1");

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Time = new FastTime();
        _manager.Manager.FeatureLevel = FeatureLevels.Third;
        _manager.Description.Images.Add(Digest);
        _daemon.Control.Nodes.AddRange([_manager, _worker]);
        Cluster.Api.V1.Task task = Records.Task(1, 1, TaskState.Running);
        task.NodeId = Records.M1;
        _daemon.Control.OnService = _ => _daemon.Control.Tasks.Add(task);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Waits_for_the_second_copy()
    {
        _daemon.Control.OnListNodes = earlier =>
        {
            if (earlier == 2)
            {
                _worker.Description.Images.Add(Digest);
            }
        };
        Assert.DoesNotContain("warning", await CreateAsync(), StringComparison.Ordinal);
        Assert.Contains(Digest, _worker.Description.Images);
    }

    [Fact]
    public async Task Warns_and_explains_while_no_second_node_is_ready()
    {
        const string Line = OnlyCopy + "no other node of its platform is ready for a copy";
        _worker.Status.State = NodeState.Down;
        Assert.Contains("warning: " + Line, await CreateAsync(), StringComparison.Ordinal);
        Assert.Contains(Line, await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_nothing_in_a_cluster_of_one_node()
    {
        _daemon.Control.Nodes.Remove(_worker);
        Assert.DoesNotContain("warning", await CreateAsync(), StringComparison.Ordinal);
    }

    private async Task<string> CreateAsync()
    {
        CliResult result = await _daemon.RunAsync("service", "create", "--name", "web", $"app:1@{Digest}");
        Assert.Equal(0, result.ExitCode);
        return result.Error;
    }
}
