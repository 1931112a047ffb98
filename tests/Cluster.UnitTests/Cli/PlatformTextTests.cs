using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class PlatformTextTests
{
    private const string Hint = "tasks may go to nodes that cannot run it (the cluster has amd64 and arm64)";

    [Theory]
    [InlineData("arm64", false, TaskState.Failed, true)]
    [InlineData("amd64", false, TaskState.Failed, false)]
    [InlineData("arm64", true, TaskState.Failed, false)]
    [InlineData("arm64", false, TaskState.Running, false)]
    public async Task Explain_names_the_architectures_when_tasks_of_an_unknown_image_fail(
        string architecture,
        bool hasPlatforms,
        TaskState state,
        bool isHinted
    )
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        Cluster.Api.V1.Node worker = Records.Node(Records.W1, "w1");
        worker.Description.Architecture = architecture;
        daemon.Control.Nodes.AddRange([Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true), worker]);
        await daemon.OkAsync("service", "create", "--detach", "--no-resolve-image", "--name", "web", "app:1");
        if (hasPlatforms)
        {
            daemon.Control.Services[0].Spec.Placement.Platforms.Add(new ImagePlatform { Architecture = "amd64" });
        }

        daemon.Control.Tasks.Add(Records.Task(1, 1, state));

        string explained = await daemon.OkAsync("explain", "web");

        Assert.Equal(isHinted, explained.Contains(Hint, StringComparison.Ordinal));
    }
}
